package io.rafty.vertx.log;

import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One record of a {@link Journal}: format (1 byte), kind (1), ticket (8), and what the kind says. A record stays
 * encoded while it waits in memory: the garbage collector then copies one array instead of many entries.
 */
record JournalRecord(Buffer bytes) {

  enum Kind {
    /** The first record of a ticket. Its {@link Backlog#owner} follows. */
    BEGIN,
    /** The first index (8) follows, and for each entry its term (8), type (1), length (4) and data. */
    ENTRIES,
    /** The records of the ticket are no longer needed. */
    END
  }

  private static final byte FORMAT = 1;
  private static final int TICKET_AT = 2;
  private static final int HEADER = 10;
  private static final int TYPE_AT = 8;
  private static final int LENGTH_AT = 9;
  private static final int ENTRY_HEADER = 13;
  /** Covers the objects around the bytes in memory, and the frame around them on the disk. */
  private static final int OVERHEAD = 128;
  private static final List<EntryType> TYPES = List.of(EntryType.values());

  static JournalRecord begin(long ticket, String owner) {
    return new JournalRecord(Buffer.buffer(header(Kind.BEGIN, ticket, 0).array()).appendString(owner));
  }

  static JournalRecord end(long ticket) {
    return new JournalRecord(Buffer.buffer(header(Kind.END, ticket, 0).array()));
  }

  /** Encodes contiguous entries, at least one. */
  static JournalRecord of(long ticket, List<LogEntry> entries) {
    int size = Long.BYTES;
    for (LogEntry entry : entries) {
      size += ENTRY_HEADER + entry.data().length();
    }
    ByteBuffer to = header(Kind.ENTRIES, ticket, size).putLong(entries.get(0).index());
    for (LogEntry entry : entries) {
      int length = entry.data().length();
      to.putLong(entry.term()).put((byte) entry.type().ordinal()).putInt(length);
      entry.data().getBytes(0, length, to.array(), to.position());
      to.position(to.position() + length);
    }
    return new JournalRecord(Buffer.buffer(to.array()));
  }

  private static ByteBuffer header(Kind kind, long ticket, int more) {
    return ByteBuffer.allocate(HEADER + more).put(FORMAT).put((byte) kind.ordinal()).putLong(ticket);
  }

  /** A record from a file whose checksum was right. */
  static JournalRecord read(Buffer bytes, Disk disk, String file) {
    if (bytes.getByte(0) != FORMAT) {
      throw new UnknownFormatException("The file " + file + " in " + disk.describe(), bytes.getUnsignedByte(0), FORMAT);
    }
    return new JournalRecord(bytes);
  }

  Kind kind() {
    return Kind.values()[bytes.getByte(1)];
  }

  long ticket() {
    return bytes.getLong(TICKET_AT);
  }

  /** The bytes that count for the limit of the journal. */
  int weight() {
    return OVERHEAD + bytes.length();
  }

  String owner() {
    return bytes.getString(HEADER, bytes.length());
  }

  long firstIndex() {
    return bytes.getLong(HEADER);
  }

  List<LogEntry> entries() {
    List<LogEntry> entries = new ArrayList<>();
    long index = firstIndex();
    for (int at = HEADER + Long.BYTES; at < bytes.length(); index++) {
      int end = at + ENTRY_HEADER + bytes.getInt(at + LENGTH_AT);
      entries.add(new LogEntry(index, bytes.getLong(at), TYPES.get(bytes.getByte(at + TYPE_AT)),
        bytes.slice(at + ENTRY_HEADER, end)));
      at = end;
    }
    return entries;
  }
}
