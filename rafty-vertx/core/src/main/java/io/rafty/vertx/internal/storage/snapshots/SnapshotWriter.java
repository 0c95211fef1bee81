package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Writes a snapshot to a temporary file, block by block, and renames it when it is complete and durable. */
final class SnapshotWriter implements SnapshotStore.Writer {

  /** Unwritten data must not pile up: an fsync of the log on the same disk would have to wait for all of it. */
  private static final int BLOCKS_PER_FORCE = 64;

  private final SnapshotFolder store;
  private final Disk disk;
  private final SnapshotFile layout;
  private final Disk.DiskFile file;
  private final ByteBuffer block = ByteBuffer.allocate(SnapshotFile.CRC + SnapshotFile.BLOCK);
  private long blocks;
  private long length;
  private boolean renamed;
  private boolean ended;
  private Optional<Throwable> failure = Optional.empty();

  /** Begins a temporary file. */
  SnapshotWriter(SnapshotFolder store, Disk disk, SnapshotFile layout) throws IOException {
    this.store = store;
    this.disk = disk;
    this.layout = layout;
    this.file = disk.open(layout.temporaryName());
    block.position(SnapshotFile.CRC);
    try {
      file.truncate(0);
      file.write(0, SnapshotFile.encode(layout.meta()));
    } catch (IOException e) {
      discard();
      throw e;
    }
  }

  @Override
  public Future<Void> write(Buffer chunk) {
    Objects.requireNonNull(chunk, "chunk");
    return submit(() -> {
      for (int done = 0; done < chunk.length(); ) {
        int count = Math.min(block.remaining(), chunk.length() - done);
        chunk.getBytes(done, done + count, block.array(), block.position());
        block.position(block.position() + count);
        done += count;
        length += count;
        if (!block.hasRemaining()) {
          writeBlock();
        }
      }
      return true;
    });
  }

  private void writeBlock() throws IOException {
    int size = block.position() - SnapshotFile.CRC;
    block.flip();
    block.putInt(0, layout.crc(blocks, block.slice(SnapshotFile.CRC, size)));
    file.write(layout.offsetOf(blocks), block);
    blocks++;
    block.clear().position(SnapshotFile.CRC);
    if (blocks % BLOCKS_PER_FORCE == 0) {
      file.force();
    }
  }

  /** Makes the content durable before the final name, and the name durable before the older snapshot is deleted. */
  @Override
  public Future<Void> commit() {
    return submit(() -> {
      if (block.position() > SnapshotFile.CRC) {
        writeBlock();
      }
      file.write(layout.trailerAt(length), layout.trailer(length));
      file.force();
      file.close();
      disk.rename(layout.temporaryName(), layout.name());
      renamed = true;
      store.syncFolder();
      ended = true;
      store.written(Optional.of(new StoredSnapshot(disk, layout, length)));
      return true;
    });
  }

  @Override
  public Future<Void> abort() {
    return store.submit(() -> {
      if (!ended) {
        giveUp();
      }
      return true;
    }).transform(ignored -> Future.succeededFuture());
  }

  private void giveUp() {
    ended = true;
    if (renamed && store.isNewest(layout.name())) {
      // the file is complete, and the only one: it has replaced a snapshot of the same name
      store.written(Optional.of(new StoredSnapshot(disk, layout, length)));
      return;
    }
    discard();
    store.written(Optional.empty());
  }

  private void discard() {
    try {
      file.close();
    } catch (IOException e) {
      // It only matters that the file is deleted.
    }
    StoredSnapshot.deleteQuietly(disk, renamed ? layout.name() : layout.temporaryName());
  }

  /** Runs work on the file. The first failure ends the snapshot, since it is unknown how much of it is on the disk. */
  private Future<Void> submit(Callable<Boolean> work) {
    return store.submit(() -> {
      if (failure.isPresent() && failure.get() instanceof Exception before) {
        throw before;
      }
      if (ended) {
        throw new IllegalStateException("snapshot " + layout.name() + " was committed or aborted before");
      }
      try {
        return work.call();
      } catch (Throwable e) {
        failure = Optional.of(e);
        giveUp();
        throw e;
      }
    }).mapEmpty();
  }
}
