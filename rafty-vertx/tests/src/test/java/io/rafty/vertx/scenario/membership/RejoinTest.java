package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests servers that must join their cluster a second time. */
@Simulated
class RejoinTest {

  private static final String GROUP = "/groups/g";

  private static boolean isVoter(SimCluster cluster, SimServer server) {
    return cluster.leader().flatMap(leader -> leader.state().configuration().member(server.serverId()))
      .filter(member -> member.role().votes()).isPresent();
  }

  @Test
  void aGroupMemberWhoseAdmissionWasLostWithTheLeaderIsAdmittedAgain() {
    SimCluster cluster = SimCluster.of(12)
      .limits(options -> options.setAddress(options.getNodeId() + GROUP).setIdleSlowdown(10));
    List<String> ids = List.of("a", "b", "c", "d", "e");
    List<String> addresses = ids.stream().map(id -> id + GROUP).toList();
    ids.forEach(id -> cluster.add(id, addresses).start());
    cluster.run(2_000);
    SimServer leader = cluster.leader().orElseThrow();
    List<String> minority = List.of(leader.id(), leader.id().equals("a") ? "b" : "a", "new");
    SimServer joining = cluster.add("new", addresses);
    cluster.partition(minority, ids.stream().filter(id -> !minority.contains(id)).toList());
    joining.start();
    cluster.runUntil("it has entries", 15_000, () -> joining.durableIndex() > 0);
    leader.crash();
    // meanwhile, the joining server backs off between its requests
    cluster.run(60_000);

    cluster.heal();
    cluster.runUntil("it is admitted", 60_000, () -> cluster.leader()
      .filter(next -> next.state().configuration().member("new").isPresent()).isPresent());
  }

  @Test
  void aVolumeThatIsMountedLateIsSetAsideAsOutdated() {
    SimCluster cluster = SimCluster.of(5).repairing().start("a", "b", "c");
    cluster.run(3_000);
    cluster.await(cluster.request("a", "first"));
    cluster.run(20_000);
    SimServer server = cluster.server("c");
    Runnable mountVolume = server.image();
    server.wipe();
    server.start();
    cluster.runUntil("it votes with the empty folder", 30_000, () -> isVoter(cluster, server));
    cluster.await(cluster.request("a", "second"));

    mountVolume.run();
    server.start();
    cluster.runUntil("it votes again", 60_000, () -> isVoter(cluster, server));
    cluster.run(1_000);
    assertEquals(List.of("first", "second"), cluster.journal("c"));
    assertEquals(List.of("outdated-copy"), server.node().conditions().stream().map(NodeCondition::subject).toList());
  }

  @Test
  @Tag("full")
  void aReplacedServerAtAnotherAddressKeepsItsData() {
    SimCluster cluster = SimCluster.of(5).repairing().start("a", "b", "c");
    cluster.run(3_000);
    SimServer server = cluster.server("c");
    Runnable mountVolume = server.image();
    ServerId first = server.serverId();
    server.wipe();
    server.start();
    cluster.runUntil("it votes with the empty folder", 30_000, () -> isVoter(cluster, server));

    mountVolume.run();
    server.moveTo("elsewhere");
    server.start();
    cluster.run(60_000);
    assertEquals(first, server.serverId());
  }
}
