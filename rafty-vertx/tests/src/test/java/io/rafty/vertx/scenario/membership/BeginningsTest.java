package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.storage.verify.FolderReport;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clusters that are founded, or restarted, at a bad moment. */
@Simulated
class BeginningsTest {

  private final SimCluster cluster = SimCluster.of(11);

  private void add(String... ids) {
    List.of(ids).forEach(id -> cluster.add(id, List.of(ids)));
  }

  private void start(String... ids) {
    List.of(ids).forEach(id -> cluster.server(id).start());
  }

  private void awaitLeader() {
    cluster.runUntil("a leader", 60_000, () -> cluster.leader().isPresent());
  }

  @Test
  void theStateNoteIsUpdatedWhenTheLeaderDies() {
    cluster.start("1");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer second = cluster.add("2", List.of("1"));
    second.start();
    cluster.runUntil("the leader is about to add it", 5_000,
      () -> second.state().note().contains("is adding this server"));
    cluster.server("1").kill();
    cluster.run(10_000);
    assertEquals("waiting for a response from 1", second.state().note());
  }

  /** The first entry must not contain their old incarnations. */
  @Test
  void serversWipedBeforeTheLastOneStartsStillFoundACluster() {
    add("1", "2", "3", "4");
    start("1", "2", "3");
    cluster.run(1_000);
    List.of("2", "3").forEach(id -> cluster.server(id).wipe());
    cluster.run(60_000);
    start("4");
    cluster.run(1_000);
    start("2", "3");
    awaitLeader();
  }

  /** Its disk names a cluster that no other server knows, but has no entry of it. */
  @Test
  void aServerThatLostPowerWhileFoundingJoinsTheClusterOfTheOthers() throws IOException {
    int torn = 0;
    for (int seed = 1; seed < 100 && torn < 3; seed++) {
      torn += joinsAfterATornFounding(seed) ? 1 : 0;
    }
    assertEquals(3, torn);
  }

  private static boolean joinsAfterATornFounding(int seed) throws IOException {
    SimCluster cluster = SimCluster.of(seed);
    List.of("1", "2", "3").forEach(id -> cluster.add(id, List.of("1", "2", "3")));
    SimServer founder = cluster.server("1");
    founder.start();
    cluster.run(500);
    founder.disk().stall(true);
    List.of("2", "3").forEach(id -> cluster.server(id).start());
    cluster.run(200);
    founder.crash();
    founder.disk().stall(false);
    FolderReport left = Verifier.verify(founder.disk(), Optional.empty(), "");
    if (left.hardState().fresh() || left.lastIndex() > 0) {
      return false;
    }
    List.of("2", "3").forEach(id -> cluster.server(id).seeds(List.of("2", "3")));
    cluster.runUntil("the others have founded", 60_000, () -> cluster.leader().isPresent());
    founder.start();
    cluster.runUntil("it has joined them", 60_000, () -> cluster.leader().filter(leader ->
      leader.state().configuration().voters().size() == 3).isPresent());
    return true;
  }

  /** A witness leads only to hand over, but here no server is left that could take over. */
  @Test
  void witnessesRestoreTheOnlyServerWithAState() {
    add("1", "2", "3");
    List.of("2", "3").forEach(id -> cluster.server(id).options(options -> options.setWitness(true)));
    start("1", "2", "3");
    awaitLeader();
    cluster.run(10_000);
    cluster.await(cluster.request("1", "precious"));
    cluster.run(1_000);
    cluster.server("1").wipe();
    start("1");
    cluster.runUntil("it leads again", 60_000, () -> cluster.server("1").state().isLeader());
    assertEquals(List.of("precious"), cluster.journal("1"));
  }

  /** Requests to that address reach the other server. */
  @Test
  void aLeaderConfiguredWithTheAddressOfALiveMemberDoesNotTakeIt() {
    cluster.start("1", "2", "3");
    awaitLeader();
    cluster.run(1_000);
    cluster.servers().forEach(SimServer::kill);
    SimServer mistaken = cluster.server("3");
    mistaken.options(options -> options.setAddress("2").setMinElectionTimeout(100).setMaxElectionTimeout(150)
      .setHeartbeatInterval(50));
    start("3", "1", "2");
    cluster.run(30_000);
    assertEquals("2", cluster.server("1").state().configuration().member("2").orElseThrow().address(),
      cluster::describe);
  }
}
