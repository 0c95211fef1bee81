package io.rafty.vertx.log;

import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Snapshots in memory: they are lost when the process ends. The same object can be opened again after {@link #close()}
 * and still has the newest snapshot. A snapshot is kept in pieces, so it needs no more heap than it has bytes, and
 * almost none if its chunks are {@link #reproducible}.
 *
 * <p>All Futures are complete when they are returned. Not thread-safe.
 */
public final class InMemorySnapshots implements SnapshotStore, BuiltInMarker {

  /** No piece is so large that a collector would need a region of the heap for it alone. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final class Snapshot {

    private final SnapshotMeta meta;
    /** The sources of the pieces, by their offsets. */
    private final TreeMap<Long, Supplier<byte[]>> pieces = new TreeMap<>();
    private long size;

    Snapshot(SnapshotMeta meta) {
      this.meta = meta;
    }

    void append(Supplier<byte[]> piece, int length) {
      pieces.put(size, piece);
      size += length;
    }

    void copy(Buffer chunk) {
      for (int from = 0; from < chunk.length(); from += PIECE_BYTES) {
        byte[] piece = chunk.getBytes(from, Math.min(chunk.length(), from + PIECE_BYTES));
        append(() -> piece, piece.length);
      }
    }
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

  /**
   * Makes a chunk for {@link io.rafty.vertx.StateMachine#snapshot()} of which this store keeps no copy: it keeps the
   * source, and asks it again when the snapshot is read. A state machine whose objects never change can so share them
   * with its snapshot. For other stores, it is a chunk like any other.
   *
   * @param source gives the same bytes whenever it is called, on the thread that reads the snapshot
   * @return the bytes, read-only
   */
  public static Buffer reproducible(Supplier<byte[]> source) {
    return RecreatableSnapshotChunk.of(source);
  }

  private static <T> Future<T> refused(String why) {
    return Future.failedFuture(new IllegalStateException(why));
  }

  @Override
  public boolean inMemory() {
    return true;
  }

  @Override
  public Future<Optional<SnapshotMeta>> open() {
    if (open) {
      return refused("the snapshots are open already");
    }
    open = true;
    writing = Optional.empty();
    return Future.succeededFuture(newest.map(snapshot -> snapshot.meta));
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
        + " is not needed: there is already a snapshot of entry " + covered));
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
      this.snapshot = new Snapshot(meta);
    }

    private boolean over() {
      return writing.isEmpty() || writing.get() != this;
    }

    @Override
    public Future<Void> write(Buffer chunk) {
      if (over()) {
        return refused("the snapshot was committed or aborted before, or the store is closed");
      }
      RecreatableSnapshotChunk.sourceOf(chunk).ifPresentOrElse(source -> snapshot.append(source, chunk.length()),
        () -> snapshot.copy(chunk));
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
    /** The piece that was read last, and its offset: the next read usually begins in it. */
    private byte[] piece = new byte[0];
    private long pieceAt;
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
      return snapshot.size;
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
      int length = (int) Math.min(size() - offset, maxBytes);
      Buffer found = Buffer.buffer(length);
      while (found.length() < length) {
        long at = offset + found.length();
        if (at < pieceAt || at >= pieceAt + piece.length) {
          Map.Entry<Long, Supplier<byte[]>> next = snapshot.pieces.floorEntry(at);
          pieceAt = next.getKey();
          piece = next.getValue().get();
        }
        int from = (int) (at - pieceAt);
        found.appendBytes(piece, from, Math.min(piece.length - from, length - found.length()));
      }
      return Future.succeededFuture(found);
    }

    @Override
    public Future<Void> close() {
      closed = true;
      return Future.succeededFuture();
    }
  }
}
