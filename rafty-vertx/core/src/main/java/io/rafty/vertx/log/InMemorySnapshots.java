package io.rafty.vertx.log;

import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/**
 * Snapshots in memory, for tests and experiments: they are lost when the process ends. The same object can be opened
 * again after {@link #close()} and still has the newest snapshot.
 *
 * <p>All Futures are complete when they are returned. Not thread-safe.
 */
public final class InMemorySnapshots implements SnapshotStore {

  private record Snapshot(SnapshotMeta meta, Buffer data) {
  }

  private Optional<Snapshot> newest = Optional.empty();
  private Optional<MemoryWriter> writing = Optional.empty();
  private boolean open;

  private InMemorySnapshots() {
  }

  /** Creates an empty store. */
  public static InMemorySnapshots create() {
    return new InMemorySnapshots();
  }

  private static <T> Future<T> refused(String why) {
    return Future.failedFuture(new IllegalStateException(why));
  }

  @Override
  public Future<Optional<SnapshotMeta>> open() {
    if (open) {
      return refused("the snapshots are open already");
    }
    open = true;
    writing = Optional.empty();
    return Future.succeededFuture(newest.map(Snapshot::meta));
  }

  @Override
  public Future<Writer> create(SnapshotMeta meta) {
    return begin(meta, false);
  }

  @Override
  public Future<Writer> replace(SnapshotMeta meta) {
    return begin(meta, true);
  }

  private Future<Writer> begin(SnapshotMeta meta, boolean replaces) {
    long covered = newest.map(snapshot -> snapshot.meta.lastIncludedIndex()).orElse(0L);
    if (!open || writing.isPresent()) {
      return refused(open ? "another snapshot is being written: commit or abort it first" : "the store is not open");
    }
    if (meta.lastIncludedIndex() < covered || meta.lastIncludedIndex() == covered && !replaces) {
      return Future.failedFuture(new IllegalArgumentException("a snapshot of entry " + meta.lastIncludedIndex()
        + " is not needed: there is one of entry " + covered));
    }
    MemoryWriter writer = new MemoryWriter(meta);
    writing = Optional.of(writer);
    return Future.succeededFuture(writer);
  }

  @Override
  public Future<Optional<Reader>> newest() {
    return open ? Future.succeededFuture(newest.map(MemoryReader::new)) : refused("the store is not open");
  }

  @Override
  public Future<Void> close() {
    open = false;
    writing = Optional.empty();
    return Future.succeededFuture();
  }

  private final class MemoryWriter implements Writer {

    private final Snapshot snapshot;

    MemoryWriter(SnapshotMeta meta) {
      this.snapshot = new Snapshot(meta, Buffer.buffer());
    }

    private boolean over() {
      return writing.isEmpty() || writing.get() != this;
    }

    @Override
    public Future<Void> write(Buffer chunk) {
      if (over()) {
        return refused("the snapshot was committed or aborted before, or the store is closed");
      }
      snapshot.data.appendBuffer(chunk);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> commit() {
      if (over()) {
        return refused("the snapshot was committed or aborted before, or the store is closed");
      }
      newest = Optional.of(snapshot);
      return abort();
    }

    @Override
    public Future<Void> abort() {
      writing = writing.filter(other -> other != this);
      return Future.succeededFuture();
    }
  }

  private final class MemoryReader implements Reader {

    private final Snapshot snapshot;
    private boolean closed;

    MemoryReader(Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public SnapshotMeta meta() {
      return snapshot.meta;
    }

    @Override
    public long size() {
      return snapshot.data.length();
    }

    @Override
    public Future<Buffer> read(long offset, int maxBytes) {
      if (closed || !open) {
        return refused("the reader or its store is closed");
      }
      if (offset < 0 || offset > size() || maxBytes < 1) {
        return Future.failedFuture(new IllegalArgumentException("offset " + offset + " must be between 0 and " + size()
          + ", and maxBytes " + maxBytes + " 1 or more"));
      }
      return Future.succeededFuture(snapshot.data.getBuffer((int) offset, (int) Math.min(size(), offset + maxBytes)));
    }

    @Override
    public Future<Void> close() {
      closed = true;
      return Future.succeededFuture();
    }
  }
}
