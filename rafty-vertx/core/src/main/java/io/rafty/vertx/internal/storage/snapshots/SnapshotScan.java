package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A scan of a snapshot file, or of a backup, which has the same format. It verifies every byte, and keeps only one
 * block in memory.
 *
 * @param meta describes the snapshot
 * @param size the length of its data in bytes
 */
public record SnapshotScan(SnapshotMeta meta, long size) {

  /**
   * Scans a file, whatever its name.
   *
   * @param data called with the data, block by block
   * @throws io.rafty.vertx.CorruptLogException at the first damaged place
   * @throws io.rafty.vertx.UnknownFormatException if a later version of this library wrote the file
   */
  public static SnapshotScan of(Disk disk, String name, Consumer<Buffer> data) throws IOException {
    try (Disk.DiskFile file = disk.open(name)) {
      SnapshotFile layout = SnapshotFile.read(disk, name, file);
      long size = layout.readLength(disk, name, file);
      ByteBuffer block = ByteBuffer.allocate(SnapshotFile.CRC + SnapshotFile.BLOCK);
      for (long number = 0; number * SnapshotFile.BLOCK < size; number++) {
        int length = (int) Math.min(SnapshotFile.BLOCK, size - number * SnapshotFile.BLOCK);
        file.read(layout.offsetOf(number), block.clear().limit(SnapshotFile.CRC + length));
        layout.checkBlock(disk, name, number, block, 0, length);
        data.accept(Buffer.buffer(length).appendBytes(block.array(), SnapshotFile.CRC, length));
      }
      return new SnapshotScan(layout.meta(), size);
    }
  }
}
