package io.rafty.vertx.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.node.loop.Hosting;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WarmUpTest {

  @Test
  void aNodeStartsOnlyAfterItsWarmUp() {
    VirtualClock clock = new VirtualClock();
    Promise<Void> warm = Promise.promise();
    LocalNode node = LocalNode.create(new WarmUpNode(clock, InProcessPeers.create(), "a", 1),
      new RaftOptions().setNodeId("b").setAddress("b"), InMemoryLog.create(), SnapshotStore.none(),
      StateMachines.of((index, command) -> Future.succeededFuture(command)), InProcessPeers.create(),
      Hosting.alone().after(warm.future()));
    Future<Void> started = node.start();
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
