package io.rafty.vertx.internal.storage.snapshots;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.segments.Checksum;
import io.rafty.vertx.internal.storage.segments.Damage;
import io.rafty.vertx.internal.storage.segments.LegacyFormatDetector;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The name and the format of a snapshot file. Header: magic (8 bytes), version (4), length of the JSON (4), last
 * included index (8), its term (8), configuration index (8), configuration as JSON, CRC of all these (4). Then the data
 * in blocks of {@link #BLOCK} bytes, the last one shorter, each preceded by its CRC (4). Then the length of the data
 * (8) and a CRC (4). The CRCs after the header also cover the CRC of the header and the number of their block, so that
 * no block can be taken for another.
 */
public record SnapshotFile(SnapshotMeta meta, int headerSize, int headerCrc) {

  public static final int BLOCK = 64 << 10;
  public static final int CRC = 4;

  private static final int TRAILER = 12;
  private static final long TRAILER_NUMBER = -1;
  private static final long MAGIC = 0x5241465459_534E50L;
  private static final int VERSION = 1;
  private static final int FIXED = 40;
  private static final int JSON_LENGTH_AT = 12;
  private static final int LARGEST_JSON = 16 << 20;
  private static final String TEMPORARY = ".part";
  private static final Pattern NAME = Pattern.compile("[0-9]{19}-[0-9]{19}\\.snapshot");

  public static SnapshotFile of(SnapshotMeta meta) {
    ByteBuffer header = encode(meta);
    return new SnapshotFile(meta, header.limit(), header.getInt(header.limit() - CRC));
  }

  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  public static boolean isTemporaryName(String name) {
    return name.endsWith(TEMPORARY) && isName(name.substring(0, name.length() - TEMPORARY.length()));
  }

  /** The name of the file. Names sort in the order of their indexes. */
  public String name() {
    return String.format(Locale.ROOT, "%019d-%019d.snapshot", meta.lastIncludedIndex(), meta.lastIncludedTerm());
  }

  String temporaryName() {
    return name() + TEMPORARY;
  }

  public static ByteBuffer encode(SnapshotMeta meta) {
    byte[] json = meta.configuration().toBuffer().getBytes();
    if (json.length > LARGEST_JSON) {
      throw new IllegalArgumentException("the configuration is too large for a snapshot: " + json.length + " bytes, at"
        + " most " + LARGEST_JSON);
    }
    ByteBuffer header = ByteBuffer.allocate(FIXED + json.length + CRC).putLong(MAGIC).putInt(VERSION)
      .putInt(json.length).putLong(meta.lastIncludedIndex()).putLong(meta.lastIncludedTerm())
      .putLong(meta.configurationIndex()).put(json);
    return header.putInt(Checksum.of(header.duplicate().flip())).flip();
  }

  /** Reads the header of a file. */
  public static SnapshotFile read(Disk disk, String name, Disk.DiskFile file) throws IOException {
    ByteBuffer fixed = ByteBuffer.allocate(FIXED);
    file.read(0, fixed);
    int length = fixed.getInt(JSON_LENGTH_AT);
    if (fixed.hasRemaining() || fixed.getLong(0) != MAGIC || length < 0 || length > LARGEST_JSON) {
      throw Damage.ofSnapshot(disk, name, 0, "the header is damaged");
    }
    ByteBuffer header = ByteBuffer.allocate(FIXED + length + CRC);
    file.read(0, header);
    int end = FIXED + length;
    if (header.hasRemaining() || header.getInt(end) != Checksum.of(header.slice(0, end))) {
      throw Damage.ofSnapshot(disk, name, 0, "the header is damaged");
    }
    int version = header.getInt(8);
    if (version != VERSION) {
      throw new UnknownFormatException("The snapshot " + name + " in " + disk.describe(), version, VERSION);
    }
    Buffer json = Buffer.buffer(length).appendBytes(header.array(), FIXED, length);
    LegacyFormatDetector.refuseSnapshot(disk, name, file, json, (long) end + CRC + CRC);
    try {
      SnapshotMeta meta = new SnapshotMeta(header.getLong(16), header.getLong(24), Configuration.fromBuffer(json),
        header.getLong(32));
      return new SnapshotFile(meta, end + CRC, header.getInt(end));
    } catch (IllegalArgumentException e) {
      // a CRC proves that nothing has changed since the header was written, but not who wrote it
      throw Damage.unrecognized("The snapshot " + name + " in " + disk.describe(), e);
    }
  }

  /** Checks the name of the file, because a store goes by names: the one with the highest index is the newest. */
  public SnapshotFile named(Disk disk, String name) {
    if (!name().equals(name)) {
      throw Damage.ofSnapshot(disk, name, 0, "it is the snapshot " + name() + ", but was renamed");
    }
    return this;
  }

  /** The offset at which a block begins, with its CRC. */
  public long offsetOf(long block) {
    return headerSize + block * (CRC + BLOCK);
  }

  public ByteBuffer trailer(long length) {
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER).putLong(length);
    return trailer.putInt(crc(TRAILER_NUMBER, trailer.slice(0, 8))).flip();
  }

  /** The offset of the trailer after {@code length} bytes of data. */
  public long trailerAt(long length) {
    long blocks = (length + BLOCK - 1) / BLOCK;
    return headerSize + length + blocks * CRC;
  }

  /** Reads the trailer and returns the length of the data. */
  public long readLength(Disk disk, String name, Disk.DiskFile file) throws IOException {
    long at = Math.max(headerSize, file.size() - TRAILER);
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER);
    file.read(at, trailer);
    long length = trailer.getLong(0);
    if (trailer.hasRemaining() || trailer.getInt(8) != crc(TRAILER_NUMBER, trailer.slice(0, 8))
      || trailerAt(length) != at) {
      throw Damage.ofSnapshot(disk, name, at, "the end is damaged or missing");
    }
    return length;
  }

  /**
   * Refuses a block that has changed since it was written.
   *
   * @param raw what was read from the file
   * @param at  where the block begins in it, with its CRC
   */
  public void checkBlock(Disk disk, String name, long block, ByteBuffer raw, int at, int length) {
    boolean whole = raw.position() >= at + CRC + length && raw.getInt(at) == crc(block, raw.slice(at + CRC, length));
    if (!whole) {
      throw Damage.ofSnapshot(disk, name, offsetOf(block), "durable data is corrupted here");
    }
  }

  /** The CRC for the data of a block. */
  public int crc(long block, ByteBuffer data) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(12).putInt(headerCrc).putLong(block).flip());
    crc.update(data);
    return (int) crc.getValue();
  }
}
