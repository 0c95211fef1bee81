package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.IndexBuildCluster.has;
import static io.rafty.vertx.scenario.IndexBuildCluster.isBuilding;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.scenario.IndexBuildCluster;
import io.rafty.vertx.scenario.IndexBuildCluster.Code;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server that is still building its indexes does not lead if a voter with complete indexes could lead instead. Server
 * 'a' is the preferred leader.
 */
@Simulated
class IndexBuildLeadershipTest {

  private static final long BUILD_MILLIS = 30_000;

  private final IndexBuildCluster cluster = new IndexBuildCluster(1, List.of("a", "b", "c"), Code.INDEXED,
    options -> options.setPriority(options.getNodeId().equals("a") ? 1 : 0));
  private final SimCluster sim = cluster.sim;
  private final SimServer a = sim.server("a");
  private final SimServer b = sim.server("b");
  private final SimServer c = sim.server("c");

  /** Restarts 'a', and leaves 'b' as the leader. */
  private void restartThePreferredServer() {
    sim.await(a.stop());
    sim.await(cluster.leader().node().transferLeadership("b"));
    cluster.start(a, Code.INDEXED, BUILD_MILLIS);
    sim.run(500);
    assertTrue(isBuilding(a));
  }

  /** Runs for the given time, and returns the leader of each term that begins or continues meanwhile. */
  private List<String> leadersWithin(long millis) {
    List<String> leaders = new ArrayList<>();
    long term = 0;
    for (long end = sim.world().millis() + millis; sim.world().millis() < end; sim.run(10)) {
      SimServer leader = cluster.leader();
      if (leader.state().term() != term) {
        term = leader.state().term();
        leaders.add(leader.id());
      }
    }
    return leaders;
  }

  @Test
  void thePreferredServerLeadsOnlyOnceItHasItsIndexes() {
    restartThePreferredServer();
    assertEquals(List.of("b"), leadersWithin(BUILD_MILLIS - 1_000));
    assertEquals(List.of("b", "a"), leadersWithin(3_000));
  }

  /** Both voters could take over. Without the common ranking, 'b' would be asked first, and would pass it on. */
  @Test
  void aLeaderWithAChangedSchemaHandsOverToTheBestSuccessor() {
    c.options(options -> options.setPriority(1));
    cluster.start(c, Code.INDEXED, 0);
    a.options(options -> options.setPriority(0));
    cluster.start(a, Code.CHANGED_SCHEMA, 0);
    sim.run(10_000);
    sim.await(cluster.leader().node().transferLeadership("a"));
    assertEquals(List.of("a", "c"), leadersWithin(5_000));
  }

  @Test
  void balancingMovesNoLeadershipToABuildingServer() {
    restartThePreferredServer();
    cluster.start(c, Code.INDEXED, 5_000);
    sim.run(2_000);
    ((LocalNode) b.node()).lessBusy("c");
    assertEquals(List.of("b"), leadersWithin(5_000));
    ((LocalNode) b.node()).lessBusy("c");
    assertEquals(List.of("b", "c"), leadersWithin(1_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "leave", "kill", "crash"})
  void theSuccessorOfALeaderIsTheVoterThatHasItsIndexes(String end) {
    restartThePreferredServer();
    switch (end) {
      case "stop" -> sim.await(b.stop());
      case "leave" -> sim.await(b.leave(5_000));
      case "kill" -> b.kill();
      default -> b.crash();
    }
    assertEquals(List.of("c"), leadersWithin(5_000));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aLeaderThatStopsOrLeavesHandsOverAtOnceEvenIfAllOthersAreBuilding(boolean leaves) {
    restartThePreferredServer();
    cluster.start(c, Code.INDEXED, BUILD_MILLIS);
    sim.run(2_000);
    long began = sim.world().millis();
    sim.await(leaves ? b.leave(5_000) : b.stop());
    assertTrue(isBuilding(cluster.leader()));
    assertTrue(sim.world().millis() - began < RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT);
    assertEquals(1, leadersWithin(10_000).size());
  }

  @Test
  void aGracefulStopPrefersABuildingServerToAChangedSchema() {
    restartThePreferredServer();
    cluster.start(a, Code.CHANGED_SCHEMA, 0);
    cluster.start(c, Code.INDEXED, BUILD_MILLIS);
    sim.run(3_000);
    sim.await(b.stop());
    assertEquals(List.of("c"), leadersWithin(10_000));
  }

  @Test
  void anOperatorMayChooseABuildingServerWhichThenHandsOver() {
    restartThePreferredServer();
    assertEquals("a", sim.await(b.node().transferLeadership("a")));
    List<String> leaders = leadersWithin(15_000);
    assertEquals(2, leaders.size(), leaders::toString);
    assertFalse(isBuilding(cluster.leader()));
  }

  @Test
  void ifAllServersBuildTheLeaderStaysUntilAnotherHasFinished() {
    sim.servers().forEach(server -> cluster.start(server, Code.INDEXED, server == c ? 15_000 : BUILD_MILLIS));
    sim.run(1_000);
    sim.await(cluster.leader().node().transferLeadership("b"));
    sim.await(cluster.write());
    assertEquals(List.of("b"), leadersWithin(10_000));
    assertEquals(List.of("b", "c"), leadersWithin(10_000));
  }

  @Test
  void aBuildingServerThatAloneHasTheWholeLogIsElectedAndHandsOver() {
    restartThePreferredServer();
    sim.network().cut("b", "c");
    sim.await(cluster.write());
    b.crash();
    assertEquals(a, cluster.leader());
    assertEquals(List.of("a", "c"), leadersWithin(2_000));
    assertEquals(List.of("c"), leadersWithin(10_000));
  }

  @ParameterizedTest
  @EnumSource(names = {"DIVERGED", "CHANGED_SCHEMA"})
  @Tag("full")
  void aBuildingLeaderDoesNotHandOverToAVoterThatWouldHandBack(Code code) {
    restartThePreferredServer();
    cluster.start(c, code, 0);
    sim.run(1_000);
    sim.await(cluster.write());
    sim.runUntil("the flaw is known", 10_000, () -> has(c, "diverged") || has(c, "schema-changed"));
    cluster.start(b, Code.INDEXED, BUILD_MILLIS);
    sim.run(4_000);
    assertTrue(isBuilding(cluster.leader()));
    assertEquals(1, leadersWithin(10_000).size());
  }

  /**
   * The leader hands over as soon as it finds that it has diverged, so its successor does not know about the divergence
   * yet.
   */
  @Test
  @Tag("full")
  void aBuildingServerDoesNotReturnTheLeadershipToADivergedLeader() {
    sim.servers().forEach(server -> cluster.start(server, server == a ? Code.DIVERGED : Code.INDEXED,
      server == a ? 0 : BUILD_MILLIS));
    assertEquals(a, cluster.leader());
    sim.await(cluster.write());
    assertEquals(2, leadersWithin(15_000).size());
    assertTrue(isBuilding(cluster.leader()));
  }

  @Test
  void aLeaderWithAChangedSchemaHandsOverToTheVoterThatHasItsIndexes() {
    restartThePreferredServer();
    cluster.start(c, Code.CHANGED_SCHEMA, 0);
    sim.run(2_000);
    b.node().transferLeadership("c");
    assertEquals(List.of("b", "b"), leadersWithin(5_000).stream().filter(id -> !id.equals("c")).toList());
  }

  @Test
  @Tag("full")
  void aDeployThatAddsAnIndexWithoutWaitingIsLedByAServerThatIsNotBuilding() {
    sim.servers().forEach(server -> cluster.start(server, Code.WITHOUT_INDEX, 0));
    sim.run(5_000);
    for (SimServer server : List.of(a, b)) {
      sim.await(server.stop());
      cluster.start(server, Code.INDEXED, 10_000);
      sim.run(1_000);
      assertTrue(isBuilding(server));
      assertFalse(isBuilding(cluster.leader()));
      sim.await(cluster.write());
    }
    assertEquals(List.of("c", "a"), leadersWithin(15_000));
  }
}
