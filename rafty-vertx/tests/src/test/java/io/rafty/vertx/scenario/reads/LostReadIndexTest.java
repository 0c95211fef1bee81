package io.rafty.vertx.scenario.reads;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The first entry of a leader's term can be lost, and the next leader's log may never reach its index. */
@Simulated
public class LostReadIndexTest extends Story {

  @Test
  public void readsAreAnsweredOnceTheClusterIsWholeAgain() {
    SimCluster cluster = newCluster();
    cluster.add("1", List.of("1", "2", "3")).options(options -> options.setMinElectionTimeout(200)
      .setMaxElectionTimeout(300).setHeartbeatInterval(50));
    SimServer first = cluster.server("1");
    cluster.add("2", List.of("1", "2", "3")).start();
    cluster.add("3", List.of("1", "2", "3")).start();
    first.start();
    cluster.network().weather(new Network.Weather(0, 0, 500, 500, 0));
    do {
      cluster.run(1000);
      cluster.await(leader(cluster).node().transferLeadership("1"));
      cluster.run(1000);
      cluster.isolate("1");
      for (int i = 0; i < 10; i++) {
        cluster.request("1", "lost " + i);
      }
      cluster.run(10);
      first.crash();
      cluster.heal();
      first.start();
    } while (leader(cluster) != first);
    Future<Buffer> early = first.node().readStale(Buffer.buffer(), 60_000);
    cluster.runMicros(1200);
    cluster.isolate("1");
    cluster.runUntil("another leader", 5000, () -> cluster.leader().filter(next -> next != first).isPresent());
    cluster.heal();

    cluster.await(early);
    cluster.await(first.node().readStale(Buffer.buffer(), 60_000));
  }
}
