package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.log.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The name and header of a segment: magic (8 bytes), version (4), first index (8), CRC of these (4), zeros (8). */
public final class SegmentHeader {

  /** What follows the entries of a segment, as its version says. */
  enum Rest {
    /** Zeros. */
    ZEROS,
    /** Remains of another segment, whose entries the log no longer needed. */
    LEFT_OVER
  }

  public static final int SIZE = 32;

  private static final long MAGIC = 0x5241465459_4C4F47L;
  private static final int VERSION = 2;
  private static final int CRC_AT = 20;
  private static final Pattern NAME = Pattern.compile("[0-9]{19}\\.log");

  private SegmentHeader() {
  }

  /** The name of the segment that begins with an index. Names sort in the order of their indexes. */
  public static String name(long first) {
    return String.format(Locale.ROOT, "%019d.log", first);
  }

  public static long first(String name) {
    return Long.parseLong(name.substring(0, name.length() - ".log".length()));
  }

  /** The names of all segments in a folder, in order. Other files are ignored. */
  public static List<String> names(Disk disk) throws IOException {
    return disk.list().stream().filter(name -> NAME.matcher(name).matches()).sorted().toList();
  }

  /** Of the sorted names, the last segment that begins no later than a log with this base, and all after it. */
  static List<String> needed(List<String> names, long base) {
    int start = 0;
    while (start + 1 < names.size() && first(names.get(start + 1)) <= base + 1) {
      start++;
    }
    return names.subList(start, names.size());
  }

  static ByteBuffer encode(long first, Rest rest) {
    ByteBuffer header = ByteBuffer.allocate(SIZE).putLong(MAGIC).putInt(rest.ordinal() + 1).putLong(first);
    header.putInt(crc(header));
    return header.clear();
  }

  /** What follows the entries, if the file begins with an intact header for that index; otherwise empty. */
  static Optional<Rest> read(Disk disk, Disk.DiskFile file, long first) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(SIZE);
    file.read(0, header);
    if (header.position() < SIZE || header.getInt(CRC_AT) != crc(header) || header.getLong(0) != MAGIC) {
      return Optional.empty();
    }
    int version = header.getInt(8);
    if (version < 1 || version > VERSION) {
      throw new UnknownFormatException("The segment " + name(first) + " in " + disk.describe(), version, VERSION);
    }
    return header.getLong(12) == first ? Optional.of(Rest.values()[version - 1]) : Optional.empty();
  }

  private static int crc(ByteBuffer header) {
    return Checksum.of(header.slice(0, CRC_AT));
  }
}
