package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.cluster.internal.directory.DataPlan;
import io.rafty.vertx.sim.Stories;
import io.rafty.vertx.testkit.internal.Network.Weather;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In a merge, nodes discard their shared data if it is empty. In this test, the data gets its first write at the last
 * moment, when one node has already learned of the other data. If that write is acknowledged, some node must keep it,
 * even if the writer has no vote, or its replica lags. In every other seed, the data also has the claim of a periodic
 * job, which must not change the outcome.
 */
@Simulated
@Tag("full")
class FirstWriteDuringMergeTest {

  private static final int LATENCY_MICROS = 10_000;
  private static final long JOB_PERIOD_MILLIS = 3_600_000;

  @Test
  void anAcknowledgedWriteIsKeptHoweverLongItIsOnItsWay() {
    int acknowledged = 0;
    for (int seed : Depth.seeds(Depth.seedCount(24, 500)).toArray()) {
      acknowledged += new Merge(seed).writeAtTheLastMoment() ? 1 : 0;
    }
    assertTrue(acknowledged > 0, "no write was acknowledged");
  }

  private static final class Merge {

    private final Fleet fleet;
    private final Map<SimNode, List<SimNode>> sides = new HashMap<>();

    private Merge(int seed) {
      fleet = new Fleet(seed);
    }

    /** Writes just before the merge, and returns whether the write was acknowledged. */
    private boolean writeAtTheLastMoment() {
      fleet.options.setMaxVoters(fleet.any(List.of(1, 3)));
      List<SimNode> empty = separateCluster(fleet.any(List.of(2, 2, 3, 4)));
      empty.get(0).await(fleet.data::findKeys).await();
      if (fleet.world.seed() % 2 == 1) {
        JobAcrossFork job = new JobAcrossFork(fleet, JOB_PERIOD_MILLIS);
        job.startOn(empty.get(0));
        job.awaitRunOn(empty);
      }
      separateCluster(fleet.any(List.of(1, 1, 4))).get(0).await(fleet.data::count).await();
      fleet.run(NODE_TIMEOUT / 5);
      DataPlan own = planOf(empty.get(0));
      fleet.heal();
      fleet.network.weather(new Weather(0, 0, LATENCY_MICROS, LATENCY_MICROS, 0));
      fleet.runUntil(4 * NODE_TIMEOUT, () -> empty.stream().anyMatch(node -> hasOtherPlan(node, own)));

      SimNode writer = fleet.any(empty.stream().filter(node -> !hasOtherPlan(node, own)).toList());
      Future<Void> put = putWithDelay(writer, fleet.random.nextInt(4) == 0 ? 0 : fleet.random.nextInt(10));
      if (fleet.random.nextInt(4) > 0) {
        delayReplication(empty, writer);
      }
      fleet.run(2 * NODE_TIMEOUT);

      if (fleet.nodes().stream().allMatch(node -> node.manager.valueBytes("map", Buffer.buffer("first")) == 0)) {
        check(!put.succeeded(), "the write of " + writer + " is lost");
        check(fleet.nodes().stream().allMatch(SimNode::ready), "a node has not given up its empty data");
      }
      return put.succeeded();
    }

    private void check(boolean holds, String otherwise) {
      assertTrue(holds, () -> "seed " + fleet.world.seed() + ": " + otherwise + "\n" + Stories.last(30, fleet.world));
    }

    /**
     * Cuts off the writer briefly. It still gets the response to its command, but receives no entries for longer than a
     * leaving replica would wait.
     */
    private void delayReplication(List<SimNode> members, SimNode writer) {
      members.stream().filter(other -> !other.equals(writer)).forEach(other -> fleet.block(other, writer));
      fleet.run(fleet.random.nextLong(NODE_TIMEOUT / 4, NODE_TIMEOUT / 2));
      fleet.network.heal();
    }

    /** Later requests overtake the command, as they do if it is large, or if one of its packets is lost. */
    private Future<Void> putWithDelay(SimNode writer, int latencies) {
      fleet.nodes().forEach(other -> fleet.network.slow(writer.address, other.address, latencies * LATENCY_MICROS));
      Future<Void> put = Future.future(done -> writer.run(() -> writer.manager.sharedData()
        .compose(data -> data.getAsyncMap("map")).compose(map -> map.put("first", Buffer.buffer("value")))
        .onComplete(done)));
      fleet.run(2);
      fleet.network.heal();
      return put;
    }

    private static DataPlan planOf(SimNode node) {
      return node.manager.view().directory().dataPlan();
    }

    private static boolean hasOtherPlan(SimNode node, DataPlan own) {
      return !planOf(node).equals(own) && !planOf(node).equals(DataPlan.NONE);
    }

    private List<SimNode> separateCluster(int size) {
      fleet.dns(1, asker -> Fleet.addresses(sides.get(asker)));
      List<SimNode> nodes = fleet.start(size);
      nodes.forEach(node -> sides.put(node, nodes));
      fleet.awaitJoins();
      return nodes;
    }
  }
}
