package io.rafty.vertx.scenario.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.testkit.internal.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.Test;

/** Measures the latency of commands in simulated time, with servers that are 2 ms apart, as in three zones. */
@Simulated
class WritesBesideReadsTest {

  record Notes(List<String> all) {
  }

  private static final int COMMANDS = 200;
  private static final Service<Notes, Void> NOTES = Service.create("notes", Notes.class)
    .query(Shops.Items.class, (notes, query, now) -> new ArrayList<>(notes.all))
    .command(Shops.Add.class, (notes, add, step) -> {
      notes.all.add(add.item());
      return null;
    });

  @Test
  void queriesOnTheLeaderDoNotDelayItsCommands() {
    double alone = meanLatencyMicros(false);
    double besideReads = meanLatencyMicros(true);
    assertTrue(alone >= 0.95 * besideReads, alone + " µs alone, and " + besideReads + " µs beside reads");
  }

  /** Sends a command each millisecond, whether or not the earlier commands have ended. */
  private static double meanLatencyMicros(boolean withReads) {
    SimCluster cluster = SimCluster.of(1).unwrapped().machines(NOTES::newMachine).diskLatency(() -> 300);
    cluster.start("a", "b", "c").run(3_000);
    cluster.network().weather(new Network.Weather(0, 0, 1_000, 1_001, 0));
    ServiceNode<Void> leader = NOTES.on(cluster.leader().orElseThrow().node());
    LongSummaryStatistics latencies = new LongSummaryStatistics();
    for (int i = 0; i < COMMANDS; i++) {
      long sent = cluster.world().micros();
      leader.request(new Shops.Add("item")).onSuccess(done -> latencies.accept(cluster.world().micros() - sent));
      cluster.runMicros(500);
      if (withReads) {
        leader.read(new Shops.Items());
      }
      cluster.runMicros(500);
    }
    cluster.run(100);
    assertEquals(COMMANDS, latencies.getCount());
    return latencies.getAverage();
  }
}
