package io.rafty.vertx.internal.storage.segments;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.spi.HardState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The hard state as stored on the disk, with what the log needs to know about itself.
 *
 * @param number       counts the records written
 * @param durableIndex the last entry that was durable when the record was written
 * @param cutIndex     the index from which a tail was replaced last
 * @param cutWrite     the number of the last write before that replacement
 * @param base         the entry after which the log begins
 * @param ticket       under which a {@code Journal} may have entries that continue the log, or {@link #NO_TICKET}
 */
public record StateRecord(long number, HardState hardState, long durableIndex, long cutIndex, long cutWrite, Base base,
                          long ticket) {

  /** The entry after which the log begins; index and term are 0 if the log has its first entry. */
  public record Base(long index, long term) {

    public static final Base NONE = new Base(0, 0);
  }

  /** The log is complete without a journal. */
  public static final long NO_TICKET = 0;

  /** The record of a new log: nothing is durable, and nothing was replaced. */
  public static final StateRecord FIRST = new StateRecord(1, HardState.EMPTY, 0, 1, 0, Base.NONE, NO_TICKET);

  /** The size of a record on the disk, in bytes. */
  public static final int SIZE = 4096;

  private static final int MAGIC = 0x52414601;

  /** Marks a record with a base. A record without one keeps the old format, which any version can read. */
  private static final int MAGIC_WITH_BASE = 0x52414602;

  /** Marks a record with a base and a ticket, which a version that knows no journal must refuse. */
  private static final int MAGIC_WITH_TICKET = 0x52414603;
  /** The last byte of {@link #MAGIC_WITH_TICKET}. */
  private static final int NEWEST_FORMAT = 3;
  private static final int PREFIX = 8;

  StateRecord next(HardState next, long nowDurable) {
    return new StateRecord(number + 1, next, nowDurable, cutIndex, cutWrite, base, ticket);
  }

  /** The next record, which voids entries from {@code index} on that were written up to {@code lastWrite}. */
  StateRecord cut(HardState next, long index, long lastWrite) {
    return new StateRecord(number + 1, next, index - 1, index, lastWrite, base, ticket);
  }

  /** The next record, with a base that is an entry of the log. */
  StateRecord compacted(Base next, long nowDurable) {
    return new StateRecord(number + 1, hardState, nowDurable, cutIndex, cutWrite, next, ticket);
  }

  /** The next record, with a base that the log does not have, which voids everything in the log. */
  StateRecord reset(Base next, long lastWrite) {
    return new StateRecord(number + 1, hardState, next.index, next.index + 1, lastWrite, next, ticket);
  }

  StateRecord withTicket(long next, long nowDurable) {
    return new StateRecord(number + 1, hardState, nowDurable, cutIndex, cutWrite, base, next);
  }

  /** True if the entry was replaced. It may still be on the disk. */
  boolean replaced(long index, long write) {
    return index >= cutIndex && write <= cutWrite;
  }

  /** True if the entry is after the base and was not replaced. */
  boolean needs(long index, long write) {
    return index > base.index && !replaced(index, write);
  }

  /**
   * Encodes the record: CRC (4 bytes), length (4), magic (4), numbers, texts, base and ticket if any, zeros up to the
   * full size. The CRC covers the length, too.
   */
  byte[] encode() {
    boolean ticketed = ticket != NO_TICKET;
    boolean based = ticketed || !base.equals(Base.NONE);
    ServerId votedFor = hardState.votedFor();
    byte[][] texts = {utf8(hardState.server().name()), utf8(hardState.clusterId()), utf8(votedFor.name())};
    int length = 4 + (ticketed ? 10 : based ? 9 : 7) * 8;
    for (byte[] text : texts) {
      length += 4 + text.length;
    }
    if (length > SIZE - PREFIX) {
      throw new IllegalArgumentException("node id, cluster id and candidate id are too long: together " + length
        + " bytes, at most " + (SIZE - PREFIX) + " fit");
    }
    ByteBuffer to = ByteBuffer.allocate(SIZE).putInt(0).putInt(length)
      .putInt(ticketed ? MAGIC_WITH_TICKET : based ? MAGIC_WITH_BASE : MAGIC)
      .putLong(number).putLong(durableIndex).putLong(cutIndex).putLong(cutWrite)
      .putLong(hardState.server().incarnation()).putLong(votedFor.incarnation()).putLong(hardState.term());
    for (byte[] text : texts) {
      to.putInt(text.length).put(text);
    }
    if (based) {
      to.putLong(base.index).putLong(base.term);
    }
    if (ticketed) {
      to.putLong(ticket);
    }
    return to.putInt(0, crc(to, length)).array();
  }

  /**
   * Decodes a record; empty if it is damaged.
   *
   * @param bytes as many as a record has
   * @param file  the file, for messages
   * @throws UnknownFormatException if a later version wrote the record. To use the previous record as the newest would
   *                                mean to forget a term or a vote
   */
  public static Optional<StateRecord> decode(byte[] bytes, String file) {
    ByteBuffer from = ByteBuffer.wrap(bytes);
    int crc = from.getInt();
    int length = from.getInt();
    if (length < 4 || length > SIZE - PREFIX || crc != crc(from, length)) {
      return Optional.empty();
    }
    int magic = from.getInt();
    int format = magic & 0xff;
    if (magic >>> 8 != MAGIC >>> 8 || format < 1) {
      return Optional.empty();
    }
    if (format == LegacyFormatDetector.MIGRATING_FORMAT) {
      throw LegacyFormatDetector.interrupted(file);
    }
    if (format > NEWEST_FORMAT) {
      throw new UnknownFormatException(file, format, NEWEST_FORMAT);
    }
    try {
      long number = from.getLong();
      long durableIndex = from.getLong();
      long cutIndex = from.getLong();
      long cutWrite = from.getLong();
      long incarnation = from.getLong();
      long votedForIncarnation = from.getLong();
      long term = from.getLong();
      HardState state = new HardState(new ServerId(text(from), incarnation), text(from), term,
        new ServerId(text(from), votedForIncarnation));
      Base base = magic == MAGIC ? Base.NONE : new Base(from.getLong(), from.getLong());
      long ticket = magic == MAGIC_WITH_TICKET ? from.getLong() : NO_TICKET;
      return Optional.of(new StateRecord(number, state, durableIndex, cutIndex, cutWrite, base, ticket));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw Damage.unrecognized(file, e);
    }
  }

  private static int crc(ByteBuffer record, int length) {
    return Checksum.of(record.slice(4, 4 + length));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(ByteBuffer from) {
    int length = from.getInt();
    if (length < 0 || length > from.remaining()) {
      throw new IllegalArgumentException("length " + length);
    }
    byte[] bytes = new byte[length];
    from.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
