package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.session.FormatSwitch;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster turns on the formats of this release with one entry, and only when all members can read it. */
@Simulated
class FormatSwitchTest {

  private final SimCluster cluster = SimCluster.of(1).limits(options ->
    options.setWitness(options.getNodeId().equals("w")).setReadReplica(options.getNodeId().equals("r")));

  private SimServer leader() {
    cluster.runUntil("a leader", 30_000, () -> cluster.leader().isPresent());
    return cluster.leader().orElseThrow();
  }

  private List<Long> switches() {
    return leader().durableEntries().stream()
      .filter(entry -> entry.type() == EntryType.COMMAND && FormatSwitch.noteIn(entry).isPresent())
      .map(LogEntry::index).toList();
  }

  private void assertAllAreSwitched() {
    assertTrue(cluster.servers().stream().filter(SimServer::running).allMatch(SimServer::hasFormatSwitch));
  }

  @Test
  void aLoneServerOpensItsFirstTermWithTheSwitch() {
    cluster.start("1").run(5_000);
    assertEquals(List.of(2L), switches());
    assertAllAreSwitched();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2", "3"})
  void currentFoundersHaveTheSwitchEvenIfOneDiesBeforeTheFirstElection(String dead) {
    cluster.start("1", "2", "3");
    cluster.runUntil("the first entry", 5_000, () ->
      cluster.servers().stream().allMatch(server -> server.state().durableIndex() > 0));
    cluster.server(dead).kill();
    cluster.run(10_000);

    assertEquals(List.of(2L), switches());
    assertAllAreSwitched();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2", "w", "r"})
  void theSwitchWaitsForEachKindOfMemberAlsoWhileItIsDown(String old) {
    cluster.previousRelease().add(old);
    cluster.start("1", "2", "3", "w", "r").run(30_000);
    assertEquals(List.of(), switches());

    cluster.server(old).kill();
    cluster.previousRelease().upgrade(old);
    cluster.run(30_000);
    assertEquals(List.of(), switches(), "a silent member may come back with the previous release");

    cluster.server(old).start();
    cluster.run(5_000);
    assertEquals(1, switches().size());
    assertAllAreSwitched();
  }

  @Test
  void laterLeadersKnowTheSwitchFromTheLogOrFromASnapshot() {
    cluster.previousRelease().add("3");
    cluster.start("1", "2", "3").run(5_000);
    cluster.previousRelease().upgradeAll();
    cluster.run(5_000);
    cluster.await(cluster.server("1").node().snapshot().compose(SnapshotStore.Reader::close));

    for (SimServer server : cluster.servers()) {
      server.kill();
      server.start();
      cluster.run(5_000);
      cluster.await(server.node().transferLeadership(server.id()));
      cluster.run(5_000);
    }

    assertEquals(1, switches().size());
    assertAllAreSwitched();
  }
}
