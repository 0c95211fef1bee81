package io.rafty.vertx.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LullTest {

  private final VirtualClock clock = new VirtualClock();
  private final WarmUpNode server = new WarmUpNode(clock, InProcessPeers.create(), "a", 1);
  private final List<Long> lulls = new ArrayList<>();

  @BeforeEach
  void await() {
    Lull.await(server, server.node(), () -> lulls.add(clock.now()));
  }

  @Test
  void aNodeWithoutALeaderHasNone() {
    clock.runFor(2 * Lull.PATIENCE);
    assertEquals(List.of(), lulls);
  }

  @Test
  void anIdleNodeHasOneSoonAfterItsElection() {
    long elected = elect();
    clock.runFor(2 * Lull.PATIENCE);
    assertEquals(List.of(elected + Lull.QUIET), lulls);
  }

  @Test
  void itFollowsTheFirstCommands() {
    elect();
    sendFor(Lull.PATIENCE / 2);
    assertEquals(List.of(), lulls);
    clock.runFor(2 * Lull.QUIET);
    assertEquals(1, lulls.size());
  }

  @Test
  void aNodeThatAlwaysHasALittleWorkDoesNotWaitForEver() {
    long elected = elect();
    sendFor(2 * Lull.PATIENCE);
    assertEquals(List.of(elected + Lull.PATIENCE), lulls);
  }

  @Test
  void heavyLoadHasNoneUntilItIsOver() {
    elect();
    for (long step = 0; step < 2 * Lull.PATIENCE / Lull.STEP; step++) {
      for (int i = 0; i < 2 * Lull.MANY; i++) {
        server.node().request(Buffer.buffer("a command"));
      }
      clock.runFor(Lull.STEP);
    }
    assertEquals(List.of(), lulls);
    clock.runFor(2 * Lull.QUIET);
    assertEquals(1, lulls.size());
  }

  @Test
  void aNodeThatHasStoppedHasNone() {
    elect();
    server.node().stop();
    clock.runFor(2 * Lull.PATIENCE);
    assertEquals(List.of(), lulls);
  }

  private long elect() {
    server.node().start();
    clock.runUntil(() -> server.node().state().isLeader());
    assertTrue(server.node().state().isLeader());
    return clock.now();
  }

  private void sendFor(long millis) {
    long end = clock.now() + millis;
    while (clock.now() < end) {
      server.node().request(Buffer.buffer("a command"));
      clock.runFor(Lull.QUIET / 2);
    }
  }
}
