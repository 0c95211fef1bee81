package io.rafty.vertx.internal.node.checks;

import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Wraps the snapshot store of an application, so that each failure and each overdue call names its method. */
public final class MonitoredSnapshotStore implements SnapshotStore, BuiltInMarker {

  private static final String READ = "SnapshotStore.Reader.read()";

  private final SnapshotStore store;
  private final CustomStorageInvoker calls;

  private MonitoredSnapshotStore(NodeContext context, SnapshotStore store) {
    this.store = store;
    this.calls = new CustomStorageInvoker(context);
  }

  /** Wraps an application's store. Returns a built-in store unchanged. */
  public static SnapshotStore of(NodeContext context, SnapshotStore store) {
    return store instanceof BuiltInMarker ? store : new MonitoredSnapshotStore(context, store);
  }

  @Override
  public Future<Optional<SnapshotMeta>> open() {
    return calls.get("SnapshotStore.open()", store::open);
  }

  @Override
  public Future<Writer> create(SnapshotMeta meta) {
    return calls.get("SnapshotStore.create()", () -> store.create(meta))
      .map(writer -> new CheckedWriter(calls, writer));
  }

  @Override
  public Future<Writer> replace(SnapshotMeta meta) {
    return calls.get("SnapshotStore.replace()", () -> store.replace(meta))
      .map(writer -> new CheckedWriter(calls, writer));
  }

  @Override
  public Future<Optional<Reader>> newest() {
    return calls.get("SnapshotStore.newest()", store::newest)
      .compose(found -> found.map(this::checked).orElseGet(() -> Future.succeededFuture(Optional.empty())));
  }

  private Future<Optional<Reader>> checked(Reader reader) {
    return calls.get("SnapshotStore.Reader.meta()", () -> Future.succeededFuture(reader.meta()))
      .compose(meta -> calls.get("SnapshotStore.Reader.size()", () -> Future.succeededFuture(reader.size()))
        .map(size -> Optional.<Reader>of(new CheckedReader(calls, reader, meta, size))))
      .onFailure(unusable -> ExceptionSafeCalls.call(reader::close));
  }

  @Override
  public Future<Void> close() {
    return calls.run("SnapshotStore.close()", store::close);
  }

  @Override
  public boolean inMemory() {
    return calls.flag("SnapshotStore.inMemory()", store::inMemory);
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return calls.get("SnapshotStore.usage()", store::usage);
  }

  private record CheckedWriter(CustomStorageInvoker calls, Writer writer) implements Writer {

    @Override
    public Future<Void> write(Buffer chunk) {
      return calls.run("SnapshotStore.Writer.write()", () -> writer.write(chunk));
    }

    @Override
    public Future<Void> commit() {
      return calls.run("SnapshotStore.Writer.commit()", writer::commit);
    }

    @Override
    public Future<Void> abort() {
      return calls.run("SnapshotStore.Writer.abort()", writer::abort);
    }
  }

  private record CheckedReader(CustomStorageInvoker calls, Reader reader, SnapshotMeta meta, long size)
      implements Reader {

    /**
     * Fails if the store returns an empty chunk before the end, because the caller would read the same offset forever.
     */
    @Override
    public Future<Buffer> read(long offset, int maxBytes) {
      return calls.get(READ, () -> ExceptionSafeCalls.callForResult(READ, () -> reader.read(offset, maxBytes))
        .map(chunk -> {
          if ((chunk.length() == 0 && offset < size) || chunk.length() > size - offset) {
            throw new IllegalStateException(READ + " has returned " + chunk.length() + " bytes at offset " + offset
              + " of a snapshot of " + size + " bytes: fix the SnapshotStore, and test it with "
              + "SnapshotStoreConformance");
          }
          return chunk;
        }));
    }

    @Override
    public Future<Void> close() {
      return calls.run("SnapshotStore.Reader.close()", reader::close);
    }
  }
}
