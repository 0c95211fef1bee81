package io.rafty.vertx.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.node.LocalNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarmUpTest {

  @Test
  void aNodeStartsOnlyAfterItsWarmUp() {
    VirtualClock clock = new VirtualClock();
    Promise<Void> warm = Promise.promise();
    LocalNode node = (LocalNode) new WarmUpNode(clock, InProcessPeers.create(), "a", 1).node();
    Future<Void> started = node.startingAfter(warm.future()).start();
    clock.runUntil(started::isComplete);
    assertFalse(started.isComplete() || node.state().running());
    warm.complete();
    clock.runUntil(started::isComplete);
    assertTrue(started.succeeded());
  }

  @Test
  void twoLeadersAreElectedInTurnAndBothServeRequests() {
    assertEquals(Optional.of(8), WarmUp.run(), "a command and a read, at leader and follower, under each leader");
  }

  @Test
  void everyRunHasTheSameResult() {
    assertEquals(WarmUp.run(), WarmUp.run());
  }
}
