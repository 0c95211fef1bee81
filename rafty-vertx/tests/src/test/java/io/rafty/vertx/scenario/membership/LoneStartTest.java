package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The first server of a cluster has no peers. When it loses its disk, its next start looks just like its very first
 * start.
 */
@Simulated
public class LoneStartTest extends Story {

  private static SimCluster grown(SimCluster cluster, String... joiners) {
    cluster.add("a", List.of()).start();
    write(cluster, "first");
    for (String id : joiners) {
      cluster.add(id, List.of("a")).start();
    }
    cluster.runUntil("all vote", 10_000, () -> voters(cluster) == 1 + joiners.length);
    cluster.run(1000);
    return cluster;
  }

  private static int voters(SimCluster cluster) {
    return cluster.leader().map(leader -> leader.state().configuration().voters().size()).orElse(0);
  }

  private static void rejoins(SimCluster cluster) {
    cluster.server("a").start();
    cluster.runUntil("a has the data", 10_000, () -> cluster.journal("a").equals(List.of("first")));
    cluster.await(cluster.request("a", "second"));
    cluster.runUntil("all vote, and b has the write", 5000,
      () -> voters(cluster) == 3 && cluster.journal("b").contains("second"));
  }

  @Test
  public void aRealFirstStartTakesHalfASecond() {
    SimCluster cluster = newCluster();
    cluster.add("a", List.of()).start();
    cluster.runUntil("it leads", 650, () -> cluster.leader().isPresent());
  }

  @Test
  public void aRestartDoesNotListen() {
    SimCluster cluster = grown(newCluster());
    cluster.server("a").kill();
    cluster.server("a").start();
    cluster.runUntil("it leads", 100, () -> cluster.leader().isPresent());
  }

  @Test
  public void aServerWithoutPeersJoinsTheClusterThatCallsIt() {
    SimCluster cluster = grown(newCluster(), "b", "c");
    cluster.server("a").wipe();
    cluster.run(5000);
    rejoins(cluster);
  }

  @Test
  public void aServerWithoutPeersWaitsForTheCallOfAnIdleLeader() {
    SimCluster cluster = grown(newCluster().limits(options -> options.setIdleSlowdown(50)), "b", "c");
    cluster.server("a").wipe();
    cluster.run(120_000);
    rejoins(cluster);
  }

  @Test
  public void aServerWithoutPeersDoesNotBootstrapBesideAClusterWithoutALeader() {
    SimCluster cluster = grown(newCluster(), "b");
    cluster.server("a").wipe();
    cluster.run(5000);
    cluster.server("a").start();
    cluster.run(20_000);

    assertEquals("discovered a cluster that has no leader now", cluster.server("a").state().note());
  }

  @Test
  public void aServerWithoutPeersSaysWhatToDoIfItCannotAskTheCaller() {
    SimCluster cluster = grown(newCluster(), "b", "c");
    cluster.server("a").wipe();
    cluster.run(5000);
    cluster.network().cut("a", "b");
    cluster.network().cut("a", "c");
    cluster.server("a").start();
    cluster.run(20_000);

    assertTrue(cluster.server("a").state().note().contains("with the other servers in its peers"));
  }

  @Test
  public void aServerWithAnotherIdIgnoresTheCalls() {
    SimCluster cluster = grown(newCluster(), "b", "c");
    cluster.server("a").crash();
    cluster.run(5000);
    SimCluster other = cluster.addNeighbour();
    SimServer stranger = other.add("z", List.of());
    stranger.moveTo("a");
    stranger.start();
    other.run(5000);

    write(other, "of its own");
  }

  @ParameterizedTest(name = "the caller has led: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("full")
  public void aLoneServerKeepsServingIfTheCallerHasMissedItsRemoval(boolean led) {
    SimCluster cluster = grown(newCluster(), "b", "c", "d", "e");
    cluster.await(cluster.server("a").node().transferLeadership(led ? "e" : "b"));
    cluster.server("e").pause();
    cluster.run(5000);
    cluster.await(cluster.server("a").node().leave(5000));
    cluster.server("a").crash();
    SimCluster second = cluster.addNeighbour();
    SimServer lone = second.add("new", List.of());
    lone.options(options -> options.setNodeId("a").setAddress("a"));
    lone.start();
    write(second, "its own");
    List.of("b", "c", "d").forEach(other -> cluster.network().cut(other, "e"));
    cluster.server("e").resume();
    second.run(20_000);

    write(second, "more");
  }

  @Test
  public void aLoneServerThatIsCalledTooLateJoinsIfItHasAcknowledgedNothing() {
    SimCluster cluster = grown(newCluster(), "b", "c").repairing();
    cluster.server("a").wipe();
    cluster.run(5000);
    List<SimServer> frozen = List.of(cluster.server("b"), cluster.server("c"));
    frozen.forEach(SimServer::pause);
    cluster.server("a").changedCluster();
    cluster.server("a").start();
    cluster.runUntil("it has founded a cluster", 5000, () -> cluster.server("a").state().isLeader());
    frozen.forEach(SimServer::resume);

    cluster.runUntil("a has the data", 20_000, () -> cluster.journal("a").equals(List.of("first")));
  }

  @Test
  public void aLoneServerThatIsCalledTooLateStopsServingAndKeepsWhatItAcknowledged() {
    stopsServingAndKeepsWhatItAcknowledged(SimCluster::addNeighbour);
  }

  @Test
  public void noRepairSetsAsideWhatALoneServerAcknowledged() {
    stopsServingAndKeepsWhatItAcknowledged(cluster -> cluster.addNeighbour().repairing());
  }

  private void stopsServingAndKeepsWhatItAcknowledged(UnaryOperator<SimCluster> neighbourOf) {
    SimCluster cluster = grown(newCluster(), "b", "c");
    cluster.server("a").crash();
    cluster.run(5000);
    List<SimServer> frozen = List.of(cluster.server("b"), cluster.server("c"));
    frozen.forEach(SimServer::pause);
    SimCluster second = neighbourOf.apply(cluster);
    SimServer lone = second.add("new", List.of());
    lone.options(options -> options.setNodeId("a").setAddress("a"));
    lone.start();
    write(second, "meanwhile");
    frozen.forEach(SimServer::resume);
    second.run(2000);
    frozen.forEach(SimServer::pause);
    second.run(60_000);

    Future<Buffer> refused = second.request("new", "too late");
    second.run(1);
    assertTrue(refused.cause() instanceof RejectedException why && why.getMessage().contains("a second cluster"));
    assertFalse(lone.state().isLeader());
    assertEquals("meanwhile", second.await(lone.node().readLocal(Buffer.buffer())).toString());
    ClusterStatus status = second.await(ClusterStatus.of(lone.node()));
    assertEquals("Stopped: a has founded a second cluster", status.headline());

    lone.kill();
    lone.start();
    write(second, "chosen");
    assertEquals(List.of("meanwhile", "chosen"), second.journal("new"));
  }
}
