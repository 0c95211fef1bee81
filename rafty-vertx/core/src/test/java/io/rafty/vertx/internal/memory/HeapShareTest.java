package io.rafty.vertx.internal.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.node.loop.HeapLimits;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The shares of the heap add up, and the defaults keep within them. */
class HeapShareTest {

  private static final long HEAP = 256 << 20;

  private static long allBut(HeapShare first, HeapShare... others) {
    Set<HeapShare> shares = EnumSet.complementOf(EnumSet.of(first, others));
    // these shares belong to the part of the heap that holds the state
    shares.removeAll(EnumSet.of(HeapShare.EVENTS, HeapShare.QUEUED_ANSWERS, HeapShare.KEY_DIGESTS));
    return shares.stream().mapToLong(share -> share.of(HEAP)).sum();
  }

  @Test
  void aServerLeavesMoreThanAQuarterOfItsHeap() {
    assertEquals(HEAP / 64 * 47, allBut(HeapShare.SHARED_DATA, HeapShare.CLUSTER_CALLS, HeapShare.CLUSTER_ANSWERS));
  }

  @Test
  void sharedDataFitsBesideAllOtherShares() {
    assertEquals(HEAP / 64 * 63, allBut(HeapShare.CLUSTER_CALLS, HeapShare.CLUSTER_ANSWERS));
  }

  @Test
  void theStateWithItsEventsAndQueuedAnswersLeavesAnEighthOfAnyHeap() {
    assertTrue(HeapShare.KEY_DIGESTS.of(HEAP) < HEAP / 8, "the digests of keys must fit into that eighth");
    for (long heap = 64 << 20; heap <= 8L << 30; heap *= 2) {
      assertTrue(StateQuotaSizes.byDefault(heap) + 2 * HeapShare.EVENTS.of(heap) + HeapShare.QUEUED_ANSWERS.of(heap)
        <= heap / 8 * 7, "a heap of " + heap);
    }
  }

  /**
   * The cluster manager needs fewer shares: it serves no clients, has no journal and no batches, and queues its own
   * calls before they reach the node's inbox.
   */
  @Test
  void theClusterManagerLeavesMoreThanAnEighth() {
    assertEquals(HEAP * 27 / 32, allBut(HeapShare.BODIES, HeapShare.ANSWERS, HeapShare.WAITING_CONNECTIONS,
      HeapShare.CONNECTIONS, HeapShare.JOURNAL, HeapShare.RESULTS, HeapShare.INBOX, HeapShare.EVENT_STREAMS));
  }

  @Test
  void theDefaultsKeepWithinTheirShares() {
    for (long heap = 64 << 20; heap <= 8L << 30; heap *= 2) {
      RaftOptions limits = HeapLimits.of(new RaftOptions(), heap);
      for (HeapShare share : EnumSet.of(HeapShare.REQUESTS, HeapShare.INBOX, HeapShare.UNCOMMITTED)) {
        assertTrue(limits.getMaxPendingBytes() <= share.of(heap), share + " of " + heap);
      }
      assertTrue(limits.getTailBytes() <= HeapShare.TAIL.of(heap), "the tail of " + heap);
      assertTrue(2L * limits.getMaxAppendsInFlight() * limits.getMaxBytesPerAppend() <= HeapShare.IN_FLIGHT.of(heap),
        "messages of " + heap);
    }
  }

  @Test
  void aHeapOfOneGibibyteHasRoomForTheDefaults() {
    assertEquals(new RaftOptions().toJson(), HeapLimits.of(new RaftOptions(), 1 << 30).toJson());
  }

  @Test
  void aLimitThatWasChosenHoldsInAnyHeap() {
    RaftOptions chosen = new RaftOptions().setMaxPendingBytes(100 << 20).setTailBytes(20 << 20)
      .setMaxAppendsInFlight(9);
    assertEquals(chosen.toJson(), HeapLimits.of(chosen, 64 << 20).toJson());
  }
}
