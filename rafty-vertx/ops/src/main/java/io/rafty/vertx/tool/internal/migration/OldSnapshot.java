package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The data of a snapshot or backup of af37554, checked as it is read. Header: magic (8 bytes), version (4), length of
 * the JSON (4), last index, its term and the index of the configuration (8 each), the configuration as JSON, CRC (4).
 * Then blocks of 64 KiB, each after its CRC (4); then the length of the data (8) and its CRC (4).
 */
final class OldSnapshot extends InputStream {

  private static final long MAGIC = 0x5241465459_534E50L;
  private static final int FIXED_HEADER_BYTES = 40;
  private static final int MAX_JSON_BYTES = 16 << 20;
  private static final int CRC_BYTES = 4;
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int TRAILER_BYTES = 12;
  private static final int EMPTY_SESSIONS_BYTES = 25;

  private final Disk disk;
  private final String name;
  private final Disk.DiskFile file;
  private final ByteBuffer header;
  private final ByteBuffer block = ByteBuffer.allocate(CRC_BYTES + BLOCK_BYTES).limit(0);
  private final long length;
  private long blocks;

  private OldSnapshot(Disk disk, String name, Disk.DiskFile file, ByteBuffer header) throws IOException {
    this.disk = disk;
    this.name = name;
    this.file = file;
    this.header = header;
    long at = Math.max(header.limit(), file.size() - TRAILER_BYTES);
    ByteBuffer trailer = bytes(file, at, TRAILER_BYTES);
    this.length = trailer.getLong(0);
    if (trailer.getInt(Long.BYTES) != crc(-1, trailer.slice(0, Long.BYTES))
      || at != header.limit() + length + (length + BLOCK_BYTES - 1) / BLOCK_BYTES * CRC_BYTES) {
      throw LegacyDamageMessage.at(disk, name, at, "the end is damaged or missing");
    }
  }

  static boolean isName(String name) {
    return name.matches("[0-9]{19}-[0-9]{19}\\.snapshot");
  }

  static boolean is(Disk disk, String name) throws IOException {
    try (Disk.DiskFile file = disk.open(name)) {
      Optional<ByteBuffer> header = header(file);
      return header.isPresent() && !hasIncarnations(header.get()) && beginsWithLength(file, header.get());
    }
  }

  static OldSnapshot open(Disk disk, String name) throws IOException {
    Disk.DiskFile file = disk.open(name);
    ByteBuffer header = header(file).orElseThrow(() -> LegacyDamageMessage.at(disk, name, 0, "the header is damaged"));
    if (hasIncarnations(header)) {
      throw new MigrationException(MigrationException.Reason.NO_DATA, "the log was written by release af37554, but the"
        + " snapshot " + name + " in " + disk.describe() + " was written by a later release: put the snapshots of"
        + " af37554 in its place");
    }
    return new OldSnapshot(disk, name, file, header);
  }

  /** The header, if it is intact. */
  private static Optional<ByteBuffer> header(Disk.DiskFile file) throws IOException {
    ByteBuffer fixed = bytes(file, 0, FIXED_HEADER_BYTES);
    int json = fixed.getInt(12);
    if (fixed.getLong(0) != MAGIC || fixed.getInt(8) != 1 || json < 0 || json > MAX_JSON_BYTES) {
      return Optional.empty();
    }
    ByteBuffer header = bytes(file, 0, FIXED_HEADER_BYTES + json + CRC_BYTES);
    CRC32C crc = new CRC32C();
    crc.update(header.slice(0, FIXED_HEADER_BYTES + json));
    return header.getInt(FIXED_HEADER_BYTES + json) == (int) crc.getValue() ? Optional.of(header) : Optional.empty();
  }

  private static boolean hasIncarnations(ByteBuffer header) {
    return members(header).toString().contains("\"incarnation\":");
  }

  /** True if the data begins like the sessions of af37554: with their length, followed by their format number. */
  private static boolean beginsWithLength(Disk.DiskFile file, ByteBuffer header) throws IOException {
    long dataAt = (long) header.limit() + CRC_BYTES;
    ByteBuffer data = bytes(file, dataAt, Integer.BYTES + 1);
    return data.getInt(0) >= EMPTY_SESSIONS_BYTES && data.getInt(0) < file.size() - dataAt
      && data.get(Integer.BYTES) == 1;
  }

  private static Buffer members(ByteBuffer header) {
    byte[] json = new byte[header.limit() - FIXED_HEADER_BYTES - CRC_BYTES];
    header.get(FIXED_HEADER_BYTES, json);
    return Buffer.buffer(json);
  }

  /** Reads bytes from a file. Any bytes beyond its end are returned as zeros. */
  private static ByteBuffer bytes(Disk.DiskFile file, long offset, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    file.read(offset, bytes);
    return bytes.clear();
  }

  SnapshotMeta meta() {
    return new SnapshotMeta(header.getLong(16), header.getLong(24), OldMembers.convert(members(header)),
      header.getLong(32));
  }

  @Override
  public int read() throws IOException {
    return more() ? Byte.toUnsignedInt(block.get()) : -1;
  }

  @Override
  public int read(byte[] into, int at, int most) throws IOException {
    if (most > 0 && !more()) {
      return -1;
    }
    int count = Math.min(most, block.remaining());
    block.get(into, at, count);
    return count;
  }

  private boolean more() throws IOException {
    if (!block.hasRemaining() && blocks * BLOCK_BYTES < length) {
      int size = (int) Math.min(BLOCK_BYTES, length - blocks * BLOCK_BYTES);
      long offset = header.limit() + blocks * (CRC_BYTES + BLOCK_BYTES);
      file.read(offset, block.clear().limit(CRC_BYTES + size));
      if (block.hasRemaining() || block.getInt(0) != crc(blocks, block.slice(CRC_BYTES, size))) {
        throw LegacyDamageMessage.at(disk, name, offset, "durable data is corrupted here");
      }
      block.position(CRC_BYTES);
      blocks++;
    }
    return block.hasRemaining();
  }

  private int crc(long number, ByteBuffer data) {
    CRC32C crc = new CRC32C();
    int headerCrc = header.getInt(header.limit() - CRC_BYTES);
    crc.update(ByteBuffer.allocate(CRC_BYTES + Long.BYTES).putInt(headerCrc).putLong(number).flip());
    crc.update(data);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
