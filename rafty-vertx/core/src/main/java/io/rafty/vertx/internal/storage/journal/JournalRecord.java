package io.rafty.vertx.internal.storage.journal;

import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.entries.ArrayBackedBuffer;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.log.Disk;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;

/**
 * One record of a {@code Journal}: format (1 byte), kind (1), ticket (8), and what the kind says. A record stays
 * encoded while it waits in memory: the garbage collector then copies one array instead of many entries.
 */
public record JournalRecord(Buffer bytes) {

  /** What a record says of its ticket. The ordinal is stored. */
  public enum Kind {
    /** The first record of a ticket. Its {@link Backlog#owner} follows. */
    BEGIN,
    /** The first index (8) follows, and for each entry its term (8), type (1), length (4) and data. */
    ENTRIES,
    /** The records of the ticket are no longer needed. */
    END
  }

  private static final Kind[] KINDS = Kind.values();
  private static final byte FORMAT = 1;
  private static final int TICKET_AT = 2;
  private static final int HEADER = 10;
  private static final int LENGTH_AT = EncodedEntryRange.LENGTH_OFFSET - Long.BYTES;
  private static final int ENTRY_HEADER = EncodedEntryRange.HEADER_BYTES - Long.BYTES;
  /** Covers the objects around the bytes in memory, and the frame around them on the disk. */
  private static final int OVERHEAD = 128;

  public static JournalRecord begin(long ticket, String owner) {
    return new JournalRecord(Buffer.buffer(header(Kind.BEGIN, ticket).array()).appendString(owner));
  }

  public static JournalRecord end(long ticket) {
    return new JournalRecord(Buffer.buffer(header(Kind.END, ticket).array()));
  }

  /** Encodes contiguous entries, at least one. An entry is as in its run, but without its index. */
  public static JournalRecord of(long ticket, EncodedEntryList entries) {
    ArrayBackedBuffer to =
      ArrayBackedBuffer.allocate((int) (HEADER + entries.encodedBytes() - (entries.size() - 1L) * Long.BYTES));
    byte[] array = to.array();
    array[0] = FORMAT;
    array[1] = (byte) Kind.ENTRIES.ordinal();
    ArrayBackedBuffer.putLong(array, TICKET_AT, ticket);
    ArrayBackedBuffer.putLong(array, HEADER, entries.firstIndex());
    int at = HEADER + Long.BYTES;
    for (int i = 0; i < entries.runCount(); i++) {
      EncodedEntryRange run = entries.run(i);
      for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
        int length = ENTRY_HEADER + run.length(index);
        System.arraycopy(run.memory().array(), run.start(index) + Long.BYTES, array, at, length);
        at += length;
      }
    }
    return new JournalRecord(to.buffer());
  }

  private static ByteBuffer header(Kind kind, long ticket) {
    return ByteBuffer.allocate(HEADER).put(FORMAT).put((byte) kind.ordinal()).putLong(ticket);
  }

  /** A record from a file whose checksum was right. */
  static JournalRecord read(Buffer bytes, Disk disk, String file) {
    if (bytes.getByte(0) != FORMAT) {
      throw new UnknownFormatException("The file " + file + " in " + disk.describe(), bytes.getUnsignedByte(0), FORMAT);
    }
    return new JournalRecord(bytes);
  }

  public Kind kind() {
    return KINDS[bytes.getByte(1)];
  }

  public long ticket() {
    return bytes.getLong(TICKET_AT);
  }

  /** The bytes that count for the limit of the journal. */
  public int weight() {
    return OVERHEAD + bytes.length();
  }

  String owner() {
    return bytes.getString(HEADER, bytes.length());
  }

  long firstIndex() {
    return bytes.getLong(HEADER);
  }

  EncodedEntryList entries() {
    ArrayBackedBuffer from = ArrayBackedBuffer.of(bytes);
    int first = from.start() + HEADER + Long.BYTES;
    int count = 0;
    for (int at = first; at < from.end(); count++) {
      at += ENTRY_HEADER + ArrayBackedBuffer.intAt(from.array(), at + LENGTH_AT);
    }
    ArrayBackedBuffer to = ArrayBackedBuffer.allocate(from.end() - first + count * Long.BYTES);
    long index = firstIndex();
    for (int at = first, end = 0; at < from.end(); index++) {
      int length = ENTRY_HEADER + ArrayBackedBuffer.intAt(from.array(), at + LENGTH_AT);
      ArrayBackedBuffer.putLong(to.array(), end, index);
      System.arraycopy(from.array(), at, to.array(), end + Long.BYTES, length);
      at += length;
      end += Long.BYTES + length;
    }
    return EncodedEntryList.read(to, 0, count);
  }
}
