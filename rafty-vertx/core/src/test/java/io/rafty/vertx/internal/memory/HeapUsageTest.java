package io.rafty.vertx.internal.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Answers get the heap that is really free, and a heap that is really low is distinguished from a heap full of garbage.
 */
class HeapUsageTest {

  private static final long MIB = 1 << 20;

  private final Meter meter = new Meter();
  private HeapUsage heap = new HeapUsage(256 * MIB, meter);
  private long now;

  private static final class Meter implements HeapMeter {

    private long survived;
    private long afterMajor;

    @Override
    public long used() {
      return Long.MAX_VALUE;
    }

    @Override
    public long survived() {
      return survived;
    }

    @Override
    public long survivedMajorCollection() {
      return afterMajor;
    }
  }

  /** Simulates one young collection per second, and returns whether the heap was ever reported as low. */
  private boolean collect(int seconds, int survivingPercent) {
    boolean wasLow = false;
    for (int i = 0; i < seconds; i++) {
      now += 1000;
      meter.survived = heap.heap() / 100 * survivingPercent + now % 7;
      wasLow |= heap.isLow(now);
    }
    return wasLow;
  }

  @Test
  void theLimitOfAnAnswerFollowsTheState() {
    heap.addState(76 * MIB);
    assertEquals(60 * MIB, heap.defaultAnswerLimit());

    heap.addState(500 * MIB);
    assertEquals(16 * MIB, heap.defaultAnswerLimit());
  }

  @Test
  void largeAnswersAreBoundedTogetherWhileSmallAnswersGoOn() {
    heap.addState(106 * MIB);
    HeapUsage.Answer first = heap.newAnswer();
    assertTrue(first.resize(50 * MIB));
    assertTrue(heap.newAnswer().resize(50 * MIB));

    try (HeapUsage.Answer third = heap.newAnswer()) {
      assertFalse(third.resize(5 * MIB));
      assertTrue(heap.newAnswer().resize(2000));
    }
    assertTrue(heap.takeRejectionToLog(0));
    assertFalse(heap.takeRejectionToLog(1));

    first.close();
    assertTrue(heap.newAnswer().resize(40 * MIB));
  }

  @Test
  void anAnswerLeavesRoomForTheOtherDataOfTheApplication() {
    meter.survived = 200 * MIB;
    HeapUsage.Answer answer = heap.newAnswer();

    // no garbage collection runs while the answer grows
    assertEquals(35, IntStream.iterate(1, size -> answer.resize(size * MIB), size -> size + 1).count());
  }

  @Test
  void aHeapThatStaysFullIsLowUntilDataIsDeleted() {
    heap.addState(50 * MIB);
    assertTrue(collect(12, 88));
    assertEquals(heap.events().share(), heap.events().limit(0));

    heap.addState(-30 * MIB);
    assertFalse(heap.isLow(now + 1000));
  }

  @Test
  void garbageThatACycleOfTheCollectorRemovesIsNotReported() {
    for (int cycle = 0; cycle < 20; cycle++) {
      assertFalse(collect(6, 92) || collect(1, 50));
    }
  }

  @Test
  void garbageThatNoCollectionHasLookedAtIsNotReported() {
    collect(1, 92);

    assertFalse(heap.isLow(now + 3_600_000));
  }

  @Test
  void aFullCollectionIsEnoughEvidenceOnAnIdleServer() {
    meter.afterMajor = 230 * MIB;
    collect(1, 92);

    assertTrue(heap.isLow(now + 10_000));
  }

  @Test
  void oneMeasurementNeverDropsEvents() {
    EventMemory.Part events = heap.events().join();
    events.set(60 * MIB, 0);
    meter.afterMajor = 230 * MIB;
    collect(1, 92);

    now += 3_600_000;
    assertTrue(heap.isLow(now));
    assertEquals(60 * MIB, events.bytesToKeep());

    collect(4, 92);
    assertEquals(heap.events().share(), events.bytesToKeep());
  }

  @Test
  void theLastMeasurementOfAShortBurstNeverDropsEvents() {
    EventMemory.Part events = heap.events().join();
    events.set(60 * MIB, 0);
    collect(6, 92);

    now += 3_600_000;
    assertTrue(heap.isLow(now));
    assertEquals(60 * MIB, events.bytesToKeep());

    collect(1, 50);
    assertEquals(60 * MIB, events.bytesToKeep());
  }

  @Test
  void eventsBorrowAgainOnlyWhenTheHeapIsNoLongerLow() {
    collect(12, 88);
    now += 3_600_000;
    assertTrue(heap.isLow(now));
    assertEquals(heap.events().share(), heap.events().limit(0));

    collect(1, 50);
    assertTrue(heap.events().limit(0) > heap.events().share());
  }

  @Test
  void aLargeStateWithinItsQuotaIsNotReportedForItsFragmentedRegions() {
    heap = new HeapUsage(8192 * MIB, meter);
    heap.addState(StateQuotaSizes.byDefault(heap.heap()));

    assertFalse(collect(600, 90));
    assertTrue(collect(60, 97));
  }

  @Test
  void aStateThatFillsTheHeapIsReportedAtOnce() {
    heap.addState(220 * MIB);

    assertTrue(heap.isLow(0));
  }
}
