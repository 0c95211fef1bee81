package io.rafty.vertx.scenario.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.SpreadVotes;
import io.rafty.vertx.status.ClusterStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Votes are spread over zones. The first letter of a server's id is its zone. */
@Simulated
public class ZonesTest extends Story {

  private static final List<String> FOUNDERS = List.of("x1", "y1", "z1");

  private SimCluster grown(int maxVoters, String... joining) {
    SimCluster cluster = newCluster().limits(options -> options.setZone(options.getNodeId().substring(0, 1))
      .setMaxVoters(maxVoters).setPriority(options.getNodeId().endsWith("9") ? 1 : 0))
      .start(FOUNDERS.toArray(String[]::new));
    leader(cluster);
    for (String id : joining) {
      cluster.add(id, FOUNDERS).start();
      cluster.run(1_500);
    }
    return cluster;
  }

  private static List<String> voters(SimCluster cluster) {
    return leader(cluster).state().configuration().voters();
  }

  private static Stream<SimServer> zone(SimCluster cluster, String name) {
    return cluster.servers().stream().filter(server -> server.options().getZone().equals(name));
  }

  private static String aboutZones(SimCluster cluster) {
    return cluster.await(ClusterStatus.of(leader(cluster).node())).zones();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  @Tag("full")
  public void aClusterThatGrowsZoneByZoneSurvivesTheLossOfEach(int maxVoters) {
    SimCluster cluster = grown(maxVoters, "x2", "x3", "y2", "y3", "z2", "z3");
    SpreadVotes.check(cluster);
    assertEquals(List.of("x1", "x2", "y1", "y2", "z1"), voters(cluster));

    for (String lost : List.of("x", "y", "z")) {
      assertEquals("The cluster would survive the loss of any one zone.", aboutZones(cluster));
      zone(cluster, lost).forEach(SimServer::crash);
      write(cluster, "without " + lost);
      cluster.run(25_000);
      assertEquals(List.of(), voters(cluster).stream().filter(id -> id.startsWith(lost)).toList());

      zone(cluster, lost).forEach(SimServer::start);
      cluster.run(4_000);
      assertEquals(5, voters(cluster).size());
      SpreadVotes.check(cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void fewerVoteIfOnlyThatSurvivesAZone(int maxVoters) {
    SimCluster cluster = grown(maxVoters, "x2", "x3");

    assertEquals(FOUNDERS, voters(cluster));
    assertEquals(true, leader(cluster).state().configuration().enoughVoters(maxVoters));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void withinAZoneTheHigherPriorityGetsAFreeVote(int maxVoters) {
    assertEquals(List.of("x1", "x9", "y1", "y2", "z1"), voters(grown(maxVoters, "x2", "x9", "y2")));
  }

  private SimCluster withWitnesses(int maxVoters, String... joining) {
    SimCluster cluster = newCluster().limits(options -> options.setZone(options.getNodeId().substring(0, 1))
      .setMaxVoters(maxVoters).setWitness(List.of("y1", "z1").contains(options.getNodeId())))
      .start("x1", "x2", "y1");
    leader(cluster);
    for (String id : joining) {
      cluster.add(id, List.of("x1", "x2", "y1")).start();
      cluster.run(3_000);
    }
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void zonesNeverLeaveTheStateToOneVoterBesideWitnesses(int maxVoters) {
    SimCluster cluster = withWitnesses(maxVoters, "z1", "x3");

    assertEquals(List.of("x1", "x2", "x3", "y1", "z1"), voters(cluster));
    assertEquals(
      "The loss of zone x would stop the cluster: that zone has 3 of 5 votes, and the other voters are witnesses.",
      aboutZones(cluster));
  }

  @Test
  void aWitnessGivesWayIfThatSpreadsTheState() {
    SimCluster cluster = withWitnesses(3, "z1", "y2");

    assertEquals(List.of("y2", "z1"), voters(cluster).subList(1, 3));
    assertEquals("The cluster would survive the loss of any one zone.", aboutZones(cluster));
  }

  @Test
  void aRestartMovesNoVote() {
    SimCluster cluster = grown(0, "x2", "y2", "z2");
    List<String> before = voters(cluster);
    SimServer restarted = followers(cluster).get(0);

    restarted.kill();
    cluster.run(10_000);
    restarted.start();
    cluster.run(2_000);

    assertEquals(before, voters(cluster));
  }

  @Test
  void theStatusSaysWhyAZoneIsCritical() {
    SimCluster cluster = grown(0);
    SimServer other = followers(cluster).get(0);
    other.kill();
    cluster.run(2_000);
    String critical = other.id().equals("x1") ? "y" : "x";
    assertEquals("The loss of zone " + critical + " would stop the cluster: that zone has 1 of 3 votes, and "
      + other.id() + " cannot be counted on now.", aboutZones(cluster));

    other.options(options -> options.setZone(critical));
    other.start();
    cluster.run(2_000);
    assertEquals("The loss of zone " + critical + " would stop the cluster: that zone has 2 of 3 votes, and the servers"
      + " must be in three zones, not in 2.", aboutZones(cluster));

    other.kill();
    other.options(options -> options.setZone(""));
    other.start();
    cluster.run(2_000);
    assertEquals("The cluster may not survive the loss of a zone: set the zone of " + other.id() + ".",
      aboutZones(cluster));
  }
}
