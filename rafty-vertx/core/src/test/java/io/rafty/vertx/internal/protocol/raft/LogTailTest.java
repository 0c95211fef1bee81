package io.rafty.vertx.internal.protocol.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogTailTest {

  private static LogTail tail(long first, long last) {
    LogTail tail = new LogTail(first);
    for (long index = first; index <= last; index++) {
      tail.append(CoreBench.run(CoreBench.entry(index, 1)));
    }
    return tail;
  }

  private static List<Long> indexes(List<LogEntry> entries) {
    return entries.stream().map(LogEntry::index).toList();
  }

  @Test
  void entriesAreContiguous() {
    LogTail tail = tail(5, 6);
    assertThrows(IllegalStateException.class, () -> tail.append(CoreBench.run(CoreBench.entry(8, 1))));
    assertThrows(IllegalStateException.class, () -> tail.append(CoreBench.run(CoreBench.entry(6, 1))));
  }

  @Test
  void everyEntryIsFoundAfterTheRingHasGrown() {
    LogTail tail = tail(37, 1_036);
    for (long index = 37; index <= 1_036; index++) {
      assertEquals(List.of(index), indexes(tail.slice(index, 1, 1)));
    }
  }

  @Test
  void truncatingRemovesTheLastEntries() {
    long[][] fromAndFirstAndLast = {{10, 5, 9}, {9, 5, 8}, {6, 5, 5}, {5, 5, 4}, {3, 3, 2}};
    for (long[] row : fromAndFirstAndLast) {
      LogTail tail = tail(5, 9);
      tail.truncateFrom(row[0]);
      assertEquals(row[1], tail.firstIndex(), "first after truncating from " + row[0]);
      assertEquals(row[2], tail.lastIndex(), "last after truncating from " + row[0]);
      tail.append(CoreBench.run(CoreBench.entry(row[2] + 1, 2)));
    }
  }

  @Test
  void trimmingRemovesTheOldestEntriesThatAreNotNeeded() {
    int size = CoreBench.entry(5, 1).size();
    long[][] upToAndKeepAndFirst = {{0, 0, 5}, {6, 0, 7}, {9, 0, 10}, {9, 2L * size, 8}, {6, 2L * size, 7}};
    for (long[] row : upToAndKeepAndFirst) {
      LogTail tail = tail(5, 9);
      tail.trim(row[0], row[1]);
      assertEquals(row[2], tail.firstIndex(), "up to " + row[0] + ", keeping " + row[1] + " bytes");
      assertEquals((9 - row[2] + 1) * size, tail.bytes());
    }
  }

  @Test
  void aSliceObeysBothLimitsButHasAtLeastOneEntry() {
    int size = CoreBench.entry(5, 1).size();
    LogTail tail = tail(5, 9);
    assertEquals(List.of(5L, 6L), indexes(tail.slice(5, 2, Long.MAX_VALUE)));
    assertEquals(List.of(7L, 8L, 9L), indexes(tail.slice(7, 10, Long.MAX_VALUE)));
    assertEquals(List.of(5L, 6L, 7L), indexes(tail.slice(5, 10, 3L * size)));
    assertEquals(List.of(5L, 6L), indexes(tail.slice(5, 10, 3L * size - 1)));
    assertEquals(List.of(5L), indexes(tail.slice(5, 10, 1)));
    assertEquals(List.of(), tail.slice(10, 10, Long.MAX_VALUE));
  }

  /** A plain list of entries does the same, one entry at a time. */
  @Test
  void runsAreCutWhereverSingleEntriesWouldBe() {
    Random random = new Random(9);
    LogTail tail = new LogTail(1);
    List<LogEntry> plain = new ArrayList<>();
    for (int step = 0; step < 3_000; step++) {
      List<LogEntry> added = LongStream.rangeClosed(tail.lastIndex() + 1, tail.lastIndex() + 1 + random.nextInt(9))
        .mapToObj(index -> new LogEntry(index, 1, EntryType.COMMAND, Buffer.buffer("x".repeat(random.nextInt(50)))))
        .toList();
      tail.append(EncodedEntryList.of(added).run(0));
      plain.addAll(added);
      if (random.nextInt(10) == 0) {
        long from = tail.firstIndex() + random.nextInt(40);
        tail.truncateFrom(from);
        plain.removeIf(entry -> entry.index() >= from);
      }
      if (random.nextInt(5) == 0) {
        long upTo = tail.lastIndex() - random.nextInt(20);
        int keep = random.nextInt(2_000);
        tail.trim(upTo, keep);
        while (!plain.isEmpty() && plain.get(0).index() <= upTo && bytes(plain) > keep) {
          plain.remove(0);
        }
      }
      assertEquals(plain, tail.slice(tail.firstIndex(), Integer.MAX_VALUE, Long.MAX_VALUE));
      assertEquals(bytes(plain), tail.bytes());
      if (!plain.isEmpty()) {
        int at = random.nextInt(plain.size());
        assertEquals(bytes(plain.subList(at + 1, plain.size())), tail.bytesAfter(plain.get(at).index()));
        int most = 1 + random.nextInt(20);
        int room = random.nextInt(1_000);
        int end = at + 1;
        while (end < Math.min(plain.size(), at + most) && bytes(plain.subList(at, end + 1)) <= room) {
          end++;
        }
        assertEquals(plain.subList(at, end), tail.slice(plain.get(at).index(), most, room));
      }
    }
  }

  private static long bytes(List<LogEntry> entries) {
    return entries.stream().mapToLong(LogEntry::size).sum();
  }

  /** A snapshot may replace a longer log of an earlier leader. */
  @Test
  void noEntryFromBeforeAResetIsFoundAgain() {
    LogTail tail = tail(5, 9);
    tail.resetTo(7);
    tail.append(CoreBench.run(CoreBench.entry(7, 2)));
    assertEquals(List.of(CoreBench.entry(7, 2)), tail.slice(7, 10, Long.MAX_VALUE));
    assertEquals(CoreBench.entry(7, 2).size(), tail.bytes());
  }
}
