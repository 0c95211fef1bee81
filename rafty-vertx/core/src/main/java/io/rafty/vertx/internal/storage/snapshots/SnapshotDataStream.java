package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Streams the data of a snapshot file or a backup. It keeps one block in memory, and verifies each block before
 * returning its bytes.
 */
public final class SnapshotDataStream extends InputStream {

  private final Disk disk;
  private final String name;
  private final Disk.DiskFile file;
  private final SnapshotFile layout;
  private final long size;
  private final ByteBuffer block = ByteBuffer.allocate(SnapshotFile.CRC + SnapshotFile.BLOCK).limit(0);
  private long nextBlock;

  /** Reads the header and the trailer of an open file, which the caller must close. */
  public SnapshotDataStream(Disk disk, String name, Disk.DiskFile file) throws IOException {
    this.disk = disk;
    this.name = name;
    this.file = file;
    this.layout = SnapshotFile.read(disk, name, file);
    this.size = layout.readLength(disk, name, file);
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(block.get()) : -1;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, block.remaining());
    block.get(bytes, from, count);
    return count;
  }

  private boolean fill() throws IOException {
    long left = size - nextBlock * SnapshotFile.BLOCK;
    if (!block.hasRemaining() && left > 0) {
      int length = (int) Math.min(SnapshotFile.BLOCK, left);
      file.read(layout.offsetOf(nextBlock), block.clear().limit(SnapshotFile.CRC + length));
      layout.checkBlock(disk, name, nextBlock++, block, 0, length);
      block.limit(SnapshotFile.CRC + length).position(SnapshotFile.CRC);
    }
    return block.hasRemaining();
  }
}
