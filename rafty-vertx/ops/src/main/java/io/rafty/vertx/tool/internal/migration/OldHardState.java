package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.spi.HardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The hard state of af37554: one file with two slots that are written alternately. Each slot has two copies of a
 * record. A record is a CRC (4 bytes), a length (4), a magic with the format (4), and these fields. Only format 2 has
 * the base.
 *
 * @param number       counts the records written
 * @param durableIndex entries up to here were durable
 * @param cutIndex     entries from here on are invalid if they were written up to {@code cutWrite}
 * @param joinIndex    the configuration entry that admitted the server
 * @param baseIndex    the entry after which the log begins
 */
record OldHardState(long number, long durableIndex, long cutIndex, long cutWrite, long joinIndex, long term,
                    String nodeId, String clusterId, String votedFor, long baseIndex, long baseTerm) {

  static final String NAME = "hard-state";

  private static final int RECORD_BYTES = 4096;
  private static final int FILE_BYTES = 4 * RECORD_BYTES;
  private static final int PREFIX_BYTES = 8;
  private static final int MAGIC = 0x52414601;
  private static final int MAGIC_WITH_BASE = 0x52414602;
  private static final int MAGIC_OF_MARKER = 0x524146ff;

  static boolean isIn(Disk disk) throws IOException {
    List<String> names = disk.list();
    return names.contains(NAME) && !names.contains(NAME + "-copy") && content(disk).length == FILE_BYTES;
  }

  /**
   * Returns the marker that replaces the hard state while files are exchanged: a record in a format that every release
   * rejects.
   */
  static byte[] marker() {
    ByteBuffer marker = ByteBuffer.allocate(3 * RECORD_BYTES).putInt(0).putInt(Integer.BYTES).putInt(MAGIC_OF_MARKER);
    return marker.putInt(0, crc(marker, Integer.BYTES)).array();
  }

  static boolean isMarked(Disk disk) throws IOException {
    return disk.list().contains(NAME) && Arrays.equals(content(disk), marker());
  }

  /** The newest record. */
  static OldHardState read(Disk disk) throws IOException {
    ByteBuffer content = ByteBuffer.wrap(Arrays.copyOf(content(disk), FILE_BYTES));
    List<OldHardState> slots = IntStream.range(0, 2).mapToObj(slot -> newest(content, slot)).flatMap(Optional::stream)
      .sorted(Comparator.comparingLong(OldHardState::number).reversed()).toList();
    if (slots.isEmpty()) {
      throw LegacyDamageMessage.at(disk, NAME, 0, "no copy of the hard state is intact, so term and vote are unknown");
    }
    if (slots.size() == 2 && slots.get(0).number != slots.get(1).number + 1) {
      throw LegacyDamageMessage.at(disk, NAME, 0, "records " + slots.get(1).number + " and " + slots.get(0).number
        + " do not follow one another, so the latest one may be missing");
    }
    return slots.get(0);
  }

  /**
   * Reads the file. At most one byte beyond its expected size is read, which is enough to detect a file that is too
   * long.
   */
  private static byte[] content(Disk disk) throws IOException {
    try (Disk.DiskFile file = disk.open(NAME)) {
      ByteBuffer content = ByteBuffer.allocate((int) Math.min(file.size(), FILE_BYTES + 1));
      file.read(0, content);
      return content.array();
    }
  }

  private static Optional<OldHardState> newest(ByteBuffer content, int slot) {
    return IntStream.range(0, 2).mapToObj(copy -> decode(content.slice((2 * slot + copy) * RECORD_BYTES, RECORD_BYTES)))
      .flatMap(Optional::stream).filter(found -> found.number % 2 == slot)
      .max(Comparator.comparingLong(OldHardState::number));
  }

  private static Optional<OldHardState> decode(ByteBuffer from) {
    int crc = from.getInt();
    int length = from.getInt();
    int magic = from.getInt();
    if (length < Integer.BYTES || length > RECORD_BYTES - PREFIX_BYTES || crc != crc(from, length)
      || (magic != MAGIC && magic != MAGIC_WITH_BASE)) {
      return Optional.empty();
    }
    return Optional.of(new OldHardState(from.getLong(), from.getLong(), from.getLong(), from.getLong(), from.getLong(),
      from.getLong(), text(from), text(from), text(from), magic == MAGIC ? 0 : from.getLong(),
      magic == MAGIC ? 0 : from.getLong()));
  }

  private static int crc(ByteBuffer record, int length) {
    CRC32C crc = new CRC32C();
    crc.update(record.slice(Integer.BYTES, Integer.BYTES + length));
    return (int) crc.getValue();
  }

  private static String text(ByteBuffer from) {
    byte[] bytes = new byte[from.getInt()];
    from.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  boolean fresh() {
    return clusterId.isEmpty();
  }

  /** True if an entry is after the base, and was not replaced. */
  boolean needs(long index, long write) {
    return index > baseIndex && (index < cutIndex || write > cutWrite);
  }

  /**
   * Returns the hard state in the current format. A server that lacks the entry which admitted it may have lost a disk
   * earlier, so it must not vote as the member that older entries list. It gets another incarnation, and must be
   * admitted again.
   *
   * @param configurationIndex the latest configuration in the log or the snapshot
   * @param lastTerm           the term of the last entry, which a crash may have left ahead of the hard state's term
   */
  HardState convert(long configurationIndex, long lastTerm) {
    long incarnation = OldMembers.INCARNATION + (configurationIndex < joinIndex ? joinIndex : 0);
    return new HardState(nodeId.isEmpty() ? ServerId.NONE : new ServerId(nodeId, incarnation), clusterId,
      Math.max(term, lastTerm),
      votedFor.isEmpty() || lastTerm > term ? ServerId.NONE : new ServerId(votedFor, OldMembers.INCARNATION));
  }
}
