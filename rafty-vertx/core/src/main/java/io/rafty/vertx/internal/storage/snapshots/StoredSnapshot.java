package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A complete snapshot on the disk, with its readers. All methods run within work submitted to the disk. */
final class StoredSnapshot {

  /** The most blocks in one read. */
  private static final int MOST_BLOCKS = 16;

  private final Disk disk;
  private final SnapshotFile layout;
  private final long size;
  private int readers;
  private boolean retired;

  StoredSnapshot(Disk disk, SnapshotFile layout, long size) {
    this.disk = disk;
    this.layout = layout;
    this.size = size;
  }

  /** Opens a snapshot file, whose header and trailer must be intact. */
  static StoredSnapshot open(Disk disk, String name) throws IOException {
    try (Disk.DiskFile file = disk.open(name)) {
      SnapshotFile layout = SnapshotFile.read(disk, name, file).named(disk, name);
      return new StoredSnapshot(disk, layout, layout.readLength(disk, name, file));
    }
  }

  String name() {
    return layout.name();
  }

  SnapshotMeta meta() {
    return layout.meta();
  }

  SnapshotStore.Reader reader(SnapshotFolder store) throws IOException {
    Disk.DiskFile file = disk.open(layout.name());
    readers++;
    return new Reader(store, file);
  }

  /** There is a newer snapshot: deletes this one once nobody reads it. */
  void retire() {
    retired = true;
    deleteIfUnused();
  }

  private void deleteIfUnused() {
    if (retired && readers == 0) {
      deleteQuietly(disk, layout.name());
    }
  }

  /** Deletes a file that is not needed. If it stays or comes back, the next opening of the store deletes it. */
  static void deleteQuietly(Disk disk, String name) {
    try {
      disk.delete(name);
    } catch (IOException e) {
      return;
    }
  }

  /** Reads whole blocks, and returns the requested part. The methods may be called from any thread. */
  private final class Reader implements SnapshotStore.Reader {

    private final SnapshotFolder store;
    private final Disk.DiskFile file;
    private boolean closed;

    Reader(SnapshotFolder store, Disk.DiskFile file) {
      this.store = store;
      this.file = file;
    }

    @Override
    public SnapshotMeta meta() {
      return layout.meta();
    }

    @Override
    public long size() {
      return size;
    }

    @Override
    public Future<Buffer> read(long offset, int maxBytes) {
      if (offset < 0 || offset > size || maxBytes < 1) {
        return Future.failedFuture(new IllegalArgumentException("offset " + offset + " must be between 0 and " + size
          + ", and maxBytes " + maxBytes + " 1 or more"));
      }
      return store.submit(() -> {
        if (closed) {
          throw new IllegalStateException("the reader of snapshot " + layout.name() + " is closed");
        }
        if (offset == 0) {
          // no reader needs the header or the end, but the next start does
          SnapshotFile.read(disk, layout.name(), file).named(disk, layout.name()).readLength(disk, layout.name(), file);
        }
        return readBlocks(offset, Math.min(size, offset + maxBytes));
      });
    }

    private Buffer readBlocks(long from, long upTo) throws IOException {
      long first = from / SnapshotFile.BLOCK;
      long to = Math.min(upTo, (first + MOST_BLOCKS) * SnapshotFile.BLOCK);
      if (from == to) {
        return Buffer.buffer();
      }
      long last = (to - 1) / SnapshotFile.BLOCK;
      long end = Math.min(layout.offsetOf(last + 1), layout.trailerAt(size));
      ByteBuffer raw = ByteBuffer.allocate((int) (end - layout.offsetOf(first)));
      file.read(layout.offsetOf(first), raw);
      Buffer result = Buffer.buffer((int) (to - from));
      for (long block = first; block <= last; block++) {
        int at = (int) (layout.offsetOf(block) - layout.offsetOf(first));
        int length = Math.min(SnapshotFile.BLOCK, raw.capacity() - at - SnapshotFile.CRC);
        layout.checkBlock(disk, layout.name(), block, raw, at, length);
        long start = block * SnapshotFile.BLOCK;
        int skipped = (int) Math.max(0, from - start);
        int taken = (int) Math.min(length, to - start);
        result.appendBytes(raw.array(), at + SnapshotFile.CRC + skipped, taken - skipped);
      }
      return result;
    }

    /** Does nothing after the store was closed, since that has closed the file. */
    @Override
    public Future<Void> close() {
      return store.submit(() -> {
        if (!closed) {
          closed = true;
          file.close();
          readers--;
          deleteIfUnused();
        }
        return true;
      }).transform(ignored -> Future.succeededFuture());
    }
  }
}
