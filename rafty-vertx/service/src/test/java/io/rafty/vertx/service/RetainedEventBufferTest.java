package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetainedEventBufferTest {
  @Test
  void behavesLikeAListWhileItGrowsWrapsAndShrinks() {
    SplittableRandom random = new SplittableRandom(1);
    RetainedEventBuffer ring = new RetainedEventBuffer();
    List<String> expected = new ArrayList<>();
    for (int step = 0; step < 20_000; step++) {
      if (expected.isEmpty() || random.nextInt(10) < (step / 1_000 % 2 == 0 ? 7 : 3)) {
        String event = step + "x".repeat(random.nextInt(10));
        ring.add(event, 2 * event.length());
        expected.add(event);
      } else {
        assertEquals(expected.get(0).length(), ring.oldestLength());
        assertEquals(2 * expected.get(0).length(), ring.heapSize(0));
        assertEquals(expected.remove(0), ring.removeOldest());
      }
      assertEquals(expected, IntStream.range(0, ring.size()).mapToObj(ring::get).toList());
    }
  }

  @Test
  void aCopyKeepsItsEvents() {
    RetainedEventBuffer ring = new RetainedEventBuffer();
    ring.add("old", 0);
    RetainedEventBuffer copy = ring.copy();
    ring.removeOldest();
    ring.add("new", 0);
    assertEquals(1, copy.size());
    assertEquals("old", copy.get(0));
    assertThrows(IndexOutOfBoundsException.class, () -> copy.get(1));
  }
}
