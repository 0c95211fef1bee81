package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.transport.Host;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A firewall drops what arrives at the leader's port, while the leader's own connections work. */
@Simulated
class UncallableLeaderTest extends Story {

  private final SimCluster cluster = newCluster().overHttp(Host.Tuning.PLAIN);

  @AfterEach
  void close() {
    cluster.close();
  }

  private SimServer start(String... ids) {
    cluster.start(ids);
    leader(cluster);
    cluster.run(10_000);
    return leader(cluster);
  }

  private void shutOut(List<SimServer> callers, SimServer called) {
    callers.forEach(caller -> cluster.network().dropCalls(caller.id(), called.id()));
  }

  private void awaitSuccessorOf(SimServer old) {
    cluster.runUntil("another leader", 30_000, () -> cluster.leader().filter(now -> now != old).isPresent());
  }

  private void assertLeadershipStays() {
    SimServer leader = leader(cluster);
    long term = leader.state().term();
    cluster.run(90_000);
    assertEquals(List.of(true, term), List.of(leader.state().isLeader(), leader.state().term()), cluster::describe);
  }

  @Test
  void theLeaderHandsOverAndItsFollowersCanWriteAgain() {
    SimServer old = start("1", "2", "3");
    List<SimServer> others = followers(cluster);
    shutOut(others, old);
    cluster.request(others.get(0).id(), "lost");
    awaitSuccessorOf(old);
    others.forEach(each -> cluster.await(cluster.request(each.id(), "through " + each.id())));
    assertLeadershipStays();
  }

  @Test
  @Tag("full")
  void anIdleLeaderDoesNotWaitForARequestToFail() {
    cluster.limits(options -> options.setIdleSlowdown(5));
    SimServer old = start("1", "2", "3");
    shutOut(followers(cluster), old);
    cluster.run(60_000);
    assertNotEquals(old, leader(cluster));
  }

  @Test
  @Tag("full")
  void oneFollowerWithABrokenRouteMovesNothing() {
    SimServer leader = start("1", "2", "3");
    shutOut(followers(cluster).subList(0, 1), leader);
    assertLeadershipStays();
  }

  @Test
  @Tag("full")
  void priorityBringsALeaderBackOnlyWhenItCanBeCalledAgain() {
    cluster.limits(options -> options.setPriority(options.getNodeId().equals("1") ? 9
      : options.getNodeId().equals("2") ? 5 : 1));
    SimServer preferred = start("1", "2", "3", "4", "5");
    assertEquals("1", preferred.id());
    shutOut(List.of(cluster.server("3"), cluster.server("4"), cluster.server("5")), preferred);
    awaitSuccessorOf(preferred);
    assertEquals("2", leader(cluster).id());
    assertLeadershipStays();
    cluster.heal();
    cluster.runUntil("it leads again", 30_000, () -> preferred.state().isLeader());
  }
}
