package io.rafty.vertx.internal.transport.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Event streams stay within one limit, at the cost of the slowest readers. */
class StreamMemoryTest {

  private static final int LIMIT = 4 << 20;
  private static final int PIECE = 1000;

  private final StreamMemory memory = new StreamMemory(LIMIT);
  private final List<Integer> evicted = new ArrayList<>();

  private static SharedMessage message(int bytes) {
    return SharedMessage.event("", "", Buffer.buffer(new byte[bytes]));
  }

  private StreamMemory.Reader writing(int name, SharedMessage message) {
    StreamMemory.Reader reader = memory.open(() -> evicted.add(name));
    reader.add(message);
    reader.beginWrite(PIECE);
    return reader;
  }

  @Test
  void aMessageCountsOnceUntilItsLastReaderHasSentIt() {
    SharedMessage shared = message(700_000);
    List<StreamMemory.Reader> readers = IntStream.range(0, 100).mapToObj(each -> writing(each, shared)).toList();
    assertEquals(memory.weight(shared) + 100 * PIECE, memory.held());
    for (StreamMemory.Reader reader : readers) {
      assertTrue(memory.held() > 700_000);
      assertTrue(reader.endWrite(PIECE));
      reader.removeFirst();
    }
    assertEquals(0, memory.held());
    assertEquals(List.of(), evicted);
  }

  @Test
  void theReaderWhoseWriteHasWaitedLongestIsEvicted() {
    List<StreamMemory.Reader> readers = IntStream.range(0, 4).mapToObj(each -> writing(each, message(1_000_000)))
      .toList();
    assertTrue(readers.get(0).endWrite(PIECE));
    readers.get(0).beginWrite(PIECE);

    writing(4, message(1_000_000));

    assertEquals(List.of(1), evicted);
    assertTrue(memory.held() <= LIMIT);
    assertFalse(readers.get(1).endWrite(PIECE));
    assertEquals(0, readers.get(1).size());
  }

  @Test
  void theReadersOfAMessageAboveTheLimitDoNotEvictEachOther() {
    SharedMessage huge = message(2 * LIMIT);
    IntStream.range(0, 10).forEach(each -> writing(each, huge));
    assertEquals(List.of(), evicted);
  }

  @Test
  void piecesStaySmallUntilTheConnectionsOfEvictedReadersHaveClosed() {
    int atFirst = memory.pieceBytes();
    SharedMessage shared = message(100);
    List<StreamMemory.Reader> readers = IntStream.range(0, 10_000).mapToObj(each -> writing(each, shared)).toList();
    assertTrue(memory.held() <= LIMIT);
    assertEquals(IntStream.range(0, evicted.size()).boxed().toList(), evicted);

    readers.forEach(StreamMemory.Reader::close);
    assertEquals(0, memory.held());
    assertEquals(StreamMemory.MIN_PIECE_BYTES, memory.pieceBytes());
    readers.forEach(reader -> reader.endWrite(PIECE));
    assertEquals(atFirst, memory.pieceBytes());
    assertTrue(atFirst > StreamMemory.MIN_PIECE_BYTES);
  }

  @Test
  void allFeedsShareTheRoomForRecentEventsAndReturnIt() {
    StreamMemory shared = StreamMemory.SHARED;
    RecentEvents idle = new RecentEvents();
    RecentEvents busy = new RecentEvents();
    idle.put(1, message(100));
    long events = shared.limit() / 100_000;
    for (long number = 1; number <= events; number++) {
      busy.put(number, message(100_000));
    }
    assertTrue(idle.get(1).isEmpty() && busy.get(1).isEmpty() && busy.get(events).isPresent());
    long full = shared.held();
    assertTrue(full <= shared.limit() / 2);

    busy.close();
    busy.put(events + 1, message(100));
    assertTrue(busy.get(events).isEmpty() && busy.get(events + 1).isEmpty());
    assertTrue(shared.held() < full - shared.limit() / 4);
  }
}
