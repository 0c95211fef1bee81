package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.AppliedMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file with the {@link AppliedMark}: a CRC32C of the rest, the format version, index, term, and the cluster id in
 * UTF-8. It is overwritten in place without a sync, so a crash may tear it. All methods block.
 */
public final class AppliedIndexFile {

  /** The name of the file in the folder of a log. */
  public static final String NAME = "rafty-applied";

  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = Integer.BYTES + 1 + 2 * Long.BYTES;
  private static final int MAX_BYTES = 1 << 16;

  private AppliedIndexFile() {
  }

  /** Replaces the mark. */
  public static void write(Disk disk, AppliedMark mark) throws IOException {
    byte[] clusterId = mark.clusterId().getBytes(StandardCharsets.UTF_8);
    ByteBuffer content = ByteBuffer.allocate(HEADER_BYTES + clusterId.length).putInt(0).put(VERSION)
      .putLong(mark.index()).putLong(mark.term()).put(clusterId).flip();
    content.putInt(0, checksum(content.array()));
    try (Disk.DiskFile file = disk.open(NAME)) {
      if (file.size() > content.limit()) {
        file.truncate(content.limit());
      }
      file.write(0, content);
    }
  }

  /** Reads the mark. Returns empty if the file is missing, is damaged, or has another format version. */
  public static Optional<AppliedMark> read(Disk disk) throws IOException {
    if (!disk.list().contains(NAME)) {
      return Optional.empty();
    }
    try (Disk.DiskFile file = disk.open(NAME)) {
      ByteBuffer content = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
      file.read(0, content);
      content.clear();
      if (content.limit() < HEADER_BYTES || content.getInt() != checksum(content.array()) || content.get() != VERSION) {
        return Optional.empty();
      }
      long index = content.getLong();
      long term = content.getLong();
      return Optional.of(new AppliedMark(StandardCharsets.UTF_8.decode(content).toString(), index, term));
    }
  }

  private static int checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content, Integer.BYTES, content.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
