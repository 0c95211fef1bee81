package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.scenario.TimedMachine;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A restarted server has the whole log at once, but needs ten seconds to apply it. If it led during that time, it could
 * not respond to any request.
 */
@Simulated
public class ReplayTest extends Story {

  private SimCluster withALongLog(int priorityOfA) {
    SimCluster cluster = newCluster();
    cluster.machines(() -> new TimedMachine(cluster, command -> 50))
      .limits(options -> options.setPriority(options.getNodeId().equals("a") ? priorityOfA : 0)).start("a", "b", "c");
    for (int i = 0; i < 200; i++) {
      write(cluster, "command " + i);
    }
    return cluster;
  }

  private static SimServer replaying(SimCluster cluster, SimServer server) {
    cluster.await(server.stop());
    leader(cluster);
    server.start();
    cluster.run(1000);
    return server;
  }

  /** Checks for five seconds that each write is answered at once, and that the replaying server does not lead. */
  private static void staysOut(SimCluster cluster, SimServer replaying) {
    for (int i = 0; i < 10; i++) {
      assertFalse(leader(cluster) == replaying, "it leads");
      cluster.runUntil("a write", 200, cluster.request(leader(cluster).id(), "meanwhile " + i)::succeeded);
      cluster.run(450);
    }
  }

  @Test
  @Tag("full")
  public void thePreferredServerLeadsOnlyOnceItHasApplied() {
    SimCluster cluster = withALongLog(10);
    SimServer preferred = replaying(cluster, cluster.server("a"));

    staysOut(cluster, preferred);
    cluster.runUntil("it leads", 10_000, () -> preferred.state().isLeader());
  }

  @Test
  public void aLeaderThatChoosesASuccessorSkipsAReplayingServer() {
    SimCluster cluster = withALongLog(10);
    SimServer preferred = replaying(cluster, cluster.server("a"));

    cluster.await(leader(cluster).node().transferLeadership());
    staysOut(cluster, preferred);
  }

  @Test
  @Tag("full")
  public void aLeaderThatLeavesSkipsAReplayingServerAmongEquals() {
    for (int which = 0; which < 2; which++) {
      SimCluster cluster = withALongLog(0);
      SimServer follower = replaying(cluster, followers(cluster).get(which));

      cluster.await(leader(cluster).node().leave(5000));
      staysOut(cluster, follower);
    }
  }

  @Test
  public void anOperatorIsToldWhyAReplayingServerCannotLead() {
    SimCluster cluster = withALongLog(0);
    SimServer follower = replaying(cluster, followers(cluster).get(0));

    Future<String> transfer = leader(cluster).node().transferLeadership(follower.id());
    cluster.run(100);
    assertTrue(transfer.cause() instanceof RejectedException why && why.getMessage().contains("to apply its log"));
  }

  @Test
  @Tag("full")
  public void aReplayingServerLetsTheOtherCampaignWhenTheLeaderDies() {
    for (boolean connectionsClose : List.of(true, false)) {
      SimCluster cluster = withALongLog(10);
      SimServer preferred = replaying(cluster, cluster.server("a"));

      SimServer leader = leader(cluster);
      if (connectionsClose) {
        leader.kill();
      } else {
        leader.crash();
      }
      staysOut(cluster, preferred);
    }
  }

  @Test
  public void aReplayingServerThatIsElectedBeforeItKnowsItsSpeedHandsOver() {
    SimCluster cluster = withALongLog(0);
    SimServer first = leader(cluster);
    SimServer well = followers(cluster).get(0);
    followers(cluster).get(1).crash();
    cluster.network().cut(first.id(), well.id());
    cluster.request(first.id(), "only in its own log");
    cluster.run(10);
    first.crash();
    cluster.heal();
    first.start();
    assertEquals(first, leader(cluster), "no other can win");

    cluster.runUntil("the other leads", 1500, () -> well.state().isLeader());
    staysOut(cluster, first);
  }

  @Test
  @Tag("full")
  public void ifAllAreBehindOneLeadsAndStays() {
    SimCluster cluster = withALongLog(0);
    cluster.servers().forEach(SimServer::crash);
    cluster.servers().forEach(SimServer::start);
    cluster.run(2000);
    leader(cluster).crash();
    cluster.runUntil("another leads", 3000, () -> cluster.leader().isPresent());
    long term = leader(cluster).state().term();
    cluster.run(10_000);

    write(cluster, "afterwards");
    assertEquals(term, leader(cluster).state().term());
  }
}
