package io.rafty.vertx.internal.storage.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** To an application's log or peer, an {@code EncodedEntryList} behaves like any other list of entries. */
class EncodedEntryListTest {

  private final Random random = new Random(4);

  /** Returns random entries. Most are commands that continue the index and the term of the previous entry. */
  private List<LogEntry> plain(int count) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = 1, term = 1; entries.size() < count; index += random.nextInt(30) == 0 ? 3 : 1) {
      term += random.nextInt(10) == 0 ? 1 : 0;
      byte[] data = new byte[random.nextInt(40)];
      random.nextBytes(data);
      EntryType type = random.nextInt(8) == 0 ? EntryType.values()[random.nextInt(3)] : EntryType.COMMAND;
      entries.add(new LogEntry(index, term, type, Buffer.buffer(data)));
    }
    return entries;
  }

  private static Buffer encoded(List<LogEntry> entries) {
    Buffer bytes = Buffer.buffer();
    entries.forEach(entry -> bytes.appendLong(entry.index()).appendLong(entry.term())
      .appendByte((byte) entry.type().ordinal()).appendInt(entry.data().length()).appendBuffer(entry.data()));
    return bytes;
  }

  private static EncodedEntryList read(Buffer encoded, int count) {
    Buffer among = Buffer.buffer("before").appendBuffer(encoded).appendString("after");
    ArrayBackedBuffer bytes = ArrayBackedBuffer.of(among.slice(6, 6 + encoded.length()));
    return EncodedEntryList.read(bytes, bytes.start(), count);
  }

  @Test
  void everyPartEqualsThatOfAPlainList() {
    for (int round = 0; round < 300; round++) {
      List<LogEntry> plain = plain(random.nextInt(50));
      for (EncodedEntryList entries : List.of(EncodedEntryList.of(plain), read(encoded(plain), plain.size()))) {
        int from = random.nextInt(plain.size() + 1);
        int to = from + random.nextInt(plain.size() + 1 - from);
        List<LogEntry> part = plain.subList(from, to);
        assertEquals(plain, entries);
        assertEquals(plain.hashCode(), entries.hashCode());
        assertEquals(part, entries.subList(from, to));
        assertEquals(part.stream().mapToLong(LogEntry::size).sum(), entries.subList(from, to).bytes());
        assertEquals(encoded(part).length(), entries.subList(from, to).encodedBytes());
        assertEquals(plain, entries.subList(0, from).then(entries.subList(from, plain.size())));
      }
    }
  }

  @Test
  void onlyCommandsShareARun() {
    List<LogEntry> plain = plain(2_000);
    for (EncodedEntryList entries : List.of(EncodedEntryList.of(plain), read(encoded(plain), plain.size()))) {
      assertTrue(entries.runCount() < plain.size() / 2);
      for (int i = 0; i < entries.runCount(); i++) {
        assertTrue(entries.run(i).count() == 1 || entries.run(i).type() == EntryType.COMMAND, entries.run(i)
          .toString());
      }
    }
  }

  @Test
  void entriesAreCopiedOnceAndCannotChange() {
    List<LogEntry> plain = new ArrayList<>(plain(5));
    EncodedEntryList entries = EncodedEntryList.of(plain);
    plain.clear();
    assertEquals(5, entries.size());
    assertSame(entries, EncodedEntryList.of(entries));
    assertThrows(UnsupportedOperationException.class, () -> entries.remove(0));
    assertThrows(IndexOutOfBoundsException.class, () -> entries.get(5));
  }

  @Test
  void noArrayIsHugeUnlessOneCommandIs() {
    List<EntryPayload> commands = new ArrayList<>(Collections.nCopies(30_000, EntryPayload.of(Buffer.buffer())));
    commands.add(100, EntryPayload.of(Buffer.buffer(new byte[1 << 20])));
    EncodedEntryList entries = LogEntryEncoder.commands(7, 2, commands);
    assertEquals(30_007, entries.lastIndex());
    assertEquals(1 << 20, entries.get(100).data().length());
    for (int i = 0; i < entries.runCount(); i++) {
      assertTrue(entries.run(i).count() == 1 || entries.run(i).memory().array().length <= 256 << 10);
    }
  }

  @Test
  void bytesThatEndEarlyAreRefusedAndChangedOnesNeverReachBeyondTheirEnd() {
    List<LogEntry> plain = plain(6);
    Buffer whole = encoded(plain);
    for (int length = 0; length < whole.length(); length++) {
      Buffer cut = whole.getBuffer(0, length);
      assertThrows(IllegalArgumentException.class, () -> read(cut, plain.size()), length + " bytes");
    }
    for (int bit = 0; bit < 8 * whole.length(); bit++) {
      Buffer changed = whole.copy().setByte(bit / 8, (byte) (whole.getByte(bit / 8) ^ (1 << (bit % 8))));
      EncodedEntryList entries;
      try {
        entries = read(changed, plain.size());
      } catch (IllegalArgumentException refused) {
        continue;
      }
      assertEquals(changed.getBuffer(0, (int) entries.encodedBytes()), encoded(entries), "bit " + bit);
    }
  }
}
