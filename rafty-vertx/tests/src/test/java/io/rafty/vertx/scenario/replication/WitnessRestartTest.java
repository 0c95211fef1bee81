package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A witness that the members list as a full voter is asked to lead, and never will. */
@Simulated
class WitnessRestartTest {

  private final SimCluster cluster = SimCluster.of(7);

  private void begin(List<String> ids, String... witnesses) {
    ids.forEach(id -> cluster.add(id, ids));
    List.of(witnesses).forEach(id -> cluster.server(id).options(options -> options.setWitness(true)));
    cluster.servers().forEach(SimServer::start);
    cluster.run(10_000);
    awaitFullLeader();
  }

  private void awaitFullLeader() {
    cluster.runUntil("a leader with a state", 300_000,
      () -> cluster.leader().filter(leader -> !leader.witness()).isPresent());
  }

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  @Test
  void aRestartDoesNotChangeTheMembers() {
    begin(List.of("1", "2", "3"), "3");
    List<Configuration> seen = new ArrayList<>();
    leader().node().onChange(state -> seen.add(state.configuration()));
    cluster.server("3").kill();
    cluster.server("3").start();
    cluster.run(5_000);
    assertEquals(List.of(), seen.stream().map(members -> members.member("3").orElseThrow().role()).toList());
  }

  /** No option changes here, and at the end all servers run. */
  @Test
  void aWitnessRestartsWhileAnotherOneLeads() {
    begin(List.of("1", "2", "3"), "1", "2");
    cluster.server("3").kill();
    cluster.runUntil("a witness leads", 30_000, () -> cluster.leader().isPresent());
    cluster.run(2_000);
    SimServer other = cluster.server(leader().id().equals("1") ? "2" : "1");
    other.kill();
    other.start();
    cluster.run(2_000);
    cluster.server("3").start();
    awaitFullLeader();
  }

  /** The manual allows to change the option at a restart. */
  @Test
  void aServerReturnsAsAWitnessAndElectsTheOtherWitness() {
    begin(List.of("1", "2", "3"), "3");
    cluster.await(leader().node().transferLeadership("2"));
    cluster.server("1").kill();
    cluster.await(cluster.request("2", "a"));
    cluster.server("2").kill();
    cluster.server("1").options(options -> options.setWitness(true));
    cluster.network().slow("3", "1", 30_000);
    cluster.server("1").start();
    cluster.run(10_000);
    cluster.heal();
    cluster.server("2").start();
    awaitFullLeader();
  }
}
