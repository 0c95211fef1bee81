package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A slow commit alone is not an overload. The node must not reject a request that it can answer in time. */
@Simulated
class SlowCommitsTest extends Story {

  private final SimCluster cluster = newCluster().start("1", "2", "3");
  private final List<Future<Buffer>> requests = new ArrayList<>();

  private void send(int count, long millisApart) {
    for (int i = 0; i < count; i++) {
      requests.add(cluster.request(leader(cluster).id(), "command " + requests.size()));
      cluster.run(millisApart);
    }
  }

  private void assertAllAnswered() {
    cluster.run(5_000);
    assertEquals(List.of(), requests.stream().filter(each -> !each.succeeded()).map(Future::cause).limit(1).toList());
  }

  @Test
  void disksThatPauseTwiceCostNoCommand() {
    for (long pause : List.of(700L, 2_000L)) {
      followers(cluster).forEach(follower -> follower.disk().stall(true));
      send((int) pause / 10, 10);
      followers(cluster).forEach(follower -> follower.disk().stall(false));
      send(1, 10);
    }
    assertAllAnswered();
  }

  @Test
  void aBurstIsAnsweredWhereEachCommitIsSlow() {
    followers(cluster).forEach(follower -> follower.disk().latency(() -> 600_000));
    send(5, 1_000);
    send(300, 1);
    assertAllAnswered();
  }
}
