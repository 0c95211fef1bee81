package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the version that all members have reached, and results that differ between versions. */
@Simulated
class VersionsTest {

  private final Tallies tallies = new Tallies();
  private final SimCluster cluster = tallies.cluster;

  /** Counts commands. Each result contains the machine's own version, and the version that all members have reached. */
  private static final class Counting implements StateMachine {

    private final int version;
    private int reached;
    private long count;

    Counting(int version) {
      this.version = version;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      count++;
      return query(command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(count + " by " + version + " in " + reached));
    }

    @Override
    public int machineVersion() {
      return version;
    }

    @Override
    public void versionReached(int all) {
      if (all > version) {
        throw new IllegalStateException("too new");
      }
      reached = all;
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(Buffer.buffer().appendLong(count))));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer).onSuccess(done -> count = all.getLong(0));
    }
  }

  VersionsTest() {
    cluster.machines(() -> new Counting(1));
  }

  private void run(String id, int version) {
    cluster.machines(() -> new Counting(version));
    tallies.restart(id);
  }

  private int reached(String id) {
    return cluster.await(cluster.server(id).node().reachedVersion());
  }

  @Test
  void theVeryFirstCommandMeetsTheVersionOfANewCluster() {
    cluster.start("a", "b", "c");
    cluster.runUntil("all run", 5_000, () -> cluster.servers().stream().allMatch(server -> server.state().running()));
    List<Future<Buffer>> first = Stream.of("a", "b", "c").map(id -> cluster.request(id, "x")).toList();
    first.forEach(answer -> assertTrue(cluster.await(answer).toString().endsWith(" in 1")));
  }

  @Test
  void aServerAtTheAddressOfAnotherMemberDoesNotSpeakForItsVersion() {
    tallies.start();
    cluster.await(cluster.request("a", "x"));
    cluster.server("c").kill();
    run("a", 2);
    cluster.server("b").kill();
    cluster.server("b").moveTo("c");
    cluster.server("b").start();
    cluster.run(15_000);

    assertEquals(1, reached("a"), "c still has version 1");
    assertTrue(cluster.await(cluster.server("a").node().inspect("c").map(false).otherwise(true)));
  }

  @Test
  void aWitnessDoesNotBlockTheVersionOfANewCluster() {
    cluster.limits(options -> options.setWitness(options.getNodeId().equals("c"))).start("a", "b", "c");
    cluster.runUntil("a runs", 5_000, () -> cluster.server("a").state().running());
    assertEquals("1 by 1 in 1", cluster.await(cluster.request("a", "x")).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentMemberDoesNotBlockTheVersionOfAClusterWithoutCommands(boolean restoredIntoDatabases) {
    cluster.machines(() -> new Counting(0));
    tallies.start();
    if (restoredIntoDatabases) {
      List.of("a", "b").forEach(tallies::snapshot);
      cluster.onDatabases();
      List.of("a", "b").forEach(tallies::restart);
      List.of("a", "b").forEach(id -> cluster.await(cluster.server(id).stop()));
    }
    cluster.server("c").kill();
    cluster.machines(() -> new Counting(1));
    Stream.of("a", "b").map(cluster::server).forEach(SimServer::kill);
    Stream.of("a", "b").map(cluster::server).forEach(SimServer::start);
    cluster.run(100);
    assertEquals("1 by 1 in 1", cluster.await(cluster.request("a", "x")).toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerThatWasRolledBackReportsThatWithoutACommand(boolean fromSnapshot) {
    tallies.start();
    tallies.add(1);
    if (fromSnapshot) {
      tallies.snapshot("b");
    }
    cluster.server("b").kill();
    cluster.machines(() -> new Counting(0));
    cluster.server("b").start();
    cluster.run(5_000);
    assertTrue(cluster.await(cluster.server("b").node().vitals()).failedAt() > 0);
    Diagnosis diagnosis = cluster.await(Diagnosis.of(cluster.server("a").node()));
    assertEquals(List.of(false, "upgrade"), List.of(diagnosis.isSettled(), diagnosis.toJson().getString("action")));

    run("b", 1);
    cluster.run(5_000);
    assertTrue(cluster.await(Diagnosis.of(cluster.server("a").node())).isSettled());
  }

  @Test
  void theVersionRisesWithTheLastServerAndIsKnownWhileAServerIsDown() {
    tallies.start();
    tallies.add(1);
    run("a", 2);
    run("b", 2);
    cluster.server("c").kill();
    cluster.run(10_000);
    assertEquals(1, reached("b"));

    cluster.server("c").start();
    cluster.run(5_000);
    tallies.add(1);
    tallies.snapshot("b");
    cluster.server("c").kill();
    run("b", 2);
    assertEquals(2, reached("b"));
    assertEquals(2, cluster.await(cluster.server("b").node().lowestVersion()));
    assertEquals("2 by 2 in 2", tallies.read("b"));
  }

  /**
   * The reports of "c" arrive late, so the old server joins before, during or after the leader's last poll of the
   * members' versions.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 300, 600, 900, 1200})
  @Tag("full")
  void theVersionDoesNotRiseAfterAnOldServerHasJoined(int joinAfterMillis) {
    tallies.start();
    tallies.add(1);
    run("a", 2);
    run("b", 2);
    tallies.lead("a");
    SimServer leader = cluster.server("a");
    cluster.network().slow("c", "a", leader.options().getMaxElectionTimeout() * 1000 / 2);
    cluster.server("c").kill();
    cluster.server("c").start();
    cluster.run(joinAfterMillis);

    cluster.machines(() -> new Counting(1)).add("d", List.of("a")).start();
    cluster.runUntil("d is a member", 5_000, () -> leader.state().configuration().member("d").isPresent());
    long joinedAt = leader.state().lastIndex();
    cluster.runUntil("the leader has applied that", 5_000, () -> leader.state().lastApplied() >= joinedAt);
    int before = ((Counting) leader.machine()).reached;
    cluster.run(3_000);
    assertEquals(before, reached("a"));

    run("d", 2);
    assertEquals(2, reached("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void otherResultsOfAnotherVersionRaiseNoAlarmButThoseOfTheSameDo(boolean onDisk) {
    if (onDisk) {
      cluster.onDatabases();
    }
    tallies.start();
    for (String id : List.of("a", "b", "c")) {
      tallies.load(1_500);
      tallies.snapshot(id);
      run(id, 2);
    }
    tallies.load(3_000);
    assertEquals(List.of(), tallies.alarms);
    assertEquals("Works; can lose 1 more", tallies.status().headline());

    ((Counting) cluster.server("b").machine()).count++;
    tallies.load(3_000);
    assertTrue(tallies.status().headline().startsWith("Replicas differ: b,"), tallies.status()::headline);
  }

  @Test
  void aServerThatIsDowngradedAfterwardsStopsUntilItIsUpgraded() {
    cluster.machines(() -> new Counting(2));
    tallies.start();
    run("c", 1);
    tallies.add(1);
    cluster.run(1_000);
    String note = cluster.server("c").state().note();
    assertTrue(note.contains("needs a newer version"), note);

    run("c", 2);
    assertEquals("1 by 2 in 2", tallies.read("c"));
  }
}
