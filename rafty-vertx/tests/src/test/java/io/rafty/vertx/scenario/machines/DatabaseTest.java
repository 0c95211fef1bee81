package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimDatabase;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A state machine on disk receives batches, and is synced so that the log can be shortened. Its database is copied only
 * when a copy is needed.
 */
@Simulated
class DatabaseTest {

  private final Tallies tallies = new Tallies();
  private final SimCluster cluster = tallies.cluster;

  @BeforeEach
  void start() {
    cluster.onDatabases().limits(options -> options.setSessionTimeout(60_000)
      .setWitness(options.getNodeId().equals("w")).setSnapshots(options.getSnapshots().setLogBytes(2_000)));
    tallies.start();
  }

  private SimDatabase database(String id) {
    return cluster.server(id).disks().database();
  }

  @Test
  void commandsThatWaitShareABatchAndEachGetsItsOwnResult() {
    List<Future<Buffer>> results = Stream.of(1, 2, 3, 4).map(tallies::send).toList();
    assertEquals(List.of("1", "3", "6", "10"), results.stream().map(each -> cluster.await(each).toString()).toList());
    assertTrue(cluster.coverage().of("batches of several commands") > 0);
  }

  @Test
  void aKeyThatComesTwiceInOneBatchIsAppliedOnce() {
    List<Future<Buffer>> results = Stream.of("a", "a", "b")
      .map(id -> cluster.server(id).node().request("key", Buffer.buffer("5"))).toList();
    assertEquals(List.of("5", "5", "5"), results.stream().map(each -> cluster.await(each).toString()).toList());
    assertEquals("5", cluster.await(cluster.server("c").node().request("key", Buffer.buffer("5"))).toString());
  }

  @Test
  @Tag("full")
  void theLogIsShortenedWithoutACopyAndARestartRestoresNothing() {
    tallies.load(2_000);
    cluster.server("b").crash();
    tallies.restart("b");
    assertEquals("400", tallies.read("b"));
    for (String id : List.of("a", "b", "c")) {
      assertTrue(database(id).syncs() > 3);
      assertEquals(0, database(id).copies() + database(id).restores());
    }
  }

  @Test
  @Tag("full")
  void aFollowerThatIsDownCostsNoCopyUntilItReturns() {
    cluster.server("c").kill();
    cluster.run(2_000);
    tallies.load(2_000);
    cluster.run(30_000);
    assertEquals(0, database("a").copies());

    tallies.restart("c");
    assertEquals("400", tallies.read("c"));
    assertEquals(List.of(1, 1), List.of(database("a").copies(), database("c").restores()));
    assertEquals(List.of(), tallies.alarms);
  }

  @Test
  @Tag("full")
  void aRestartedServerCopiesItsDatabaseForTheFollowerWithoutWhichNothingCommits() {
    cluster.server("c").kill();
    cluster.run(2_000);
    tallies.load(2_000);
    cluster.run(100);
    cluster.server("b").kill();
    tallies.restart("a");
    tallies.restart("c");
    assertEquals("400", tallies.read("c"));
  }

  @Test
  void aBackupIsWholeWheneverTheClusterBecomesIdle() {
    while (database("b").syncs() == 0) {
      tallies.add(1);
      cluster.run(200);
    }
    tallies.restart("b");
    tallies.snapshot("b");
    assertEquals(1, database("b").copies());

    String sum = tallies.read("a");
    cluster.server("b").kill();
    database("b").lose();
    tallies.restart("b");
    assertEquals(sum, tallies.read("b"));
  }

  @Test
  @Tag("full")
  void aWitnessGetsWholeSnapshots() {
    cluster.add("w", List.of("a", "b", "c")).start();
    cluster.run(5_000);
    tallies.load(2_000);
    assertTrue(cluster.server("w").disks().hasSnapshots());
    assertEquals(0, database("b").copies());
  }

  @Test
  void aServerWhoseDatabaseIsGoneRefusesToStart() {
    tallies.load(1_000);
    cluster.server("b").kill();
    database("b").lose();
    Violation refused = Assertions.assertThrows(Violation.class, () -> tallies.restart("b"));
    assertTrue(refused.getMessage().contains("put back the database"), refused::getMessage);
  }

  @Test
  void aRestartFindsTheCommandThatFailsABatchWhichCanThenBeSkipped() {
    long before = tallies.add(1);
    List.of(1, 666, 1).forEach(tallies::send);
    cluster.run(5_000);
    assertEquals("Stopped: the state machine has failed at one of the entries " + (before + 1) + " to " + (before + 3),
      tallies.status().headline());

    List.of("a", "b", "c").forEach(id -> cluster.server(id).kill());
    List.of("a", "b", "c").forEach(id -> cluster.server(id).start());
    cluster.run(8_000);
    assertEquals("Stopped: the state machine has failed at entry " + (before + 2), tallies.status().headline());

    cluster.await(tallies.leader().node().skip(before + 2));
    cluster.run(2_000);
    List.of("a", "b", "c").forEach(id -> cluster.server(id).kill());
    List.of("a", "b", "c").forEach(tallies::restart);
    assertEquals("3", tallies.read("a"));
  }

  @Test
  void aWrongGuessInABatchCostsOnlyACommandThatWasNotAcknowledged() {
    long before = tallies.add(10);
    List.of(1, 666, 1).forEach(tallies::send);
    cluster.run(5_000);
    for (long index : List.of(before + 1, before + 2)) {
      cluster.await(tallies.leader().node().skip(index));
      cluster.run(2_000);
      List.of("a", "b", "c").forEach(id -> cluster.server(id).kill());
      List.of("a", "b", "c").forEach(id -> cluster.server(id).start());
      cluster.run(8_000);
    }
    assertEquals("11", tallies.read("a"));
  }

  @Test
  void aCommandThatFailsAfterItWasStoredIsNotSkippedAndARestartHeals() {
    long before = tallies.add(1);
    cluster.run(1_000);
    List.of("a", "b", "c").forEach(id -> database(id).failAfterNextWrite());
    tallies.send(2);
    cluster.run(5_000);
    Future<?> skip = tallies.leader().node().skip(before + 1);
    cluster.runUntil("an answer", 5_000, skip::isComplete);
    assertTrue(skip.cause().getMessage().contains("Restart the servers, and they continue"), skip::toString);

    List.of("a", "b", "c").forEach(id -> cluster.server(id).kill());
    List.of("a", "b", "c").forEach(tallies::restart);
    assertEquals("3", tallies.read("a"));
  }

  @Test
  @Tag("full")
  void aDatabaseThatWasDownDuringASkipNeverAppliesTheCommand() {
    while (database("c").syncs() == 0) {
      tallies.add(1);
      cluster.run(200);
    }
    String sum = tallies.read("a");
    long bad = tallies.leader().state().lastIndex() + 1;
    tallies.send(666);
    cluster.run(5_000);
    cluster.server("c").kill();
    cluster.run(3_000);
    cluster.await(tallies.leader().node().skip(bad));
    cluster.run(2_000);
    cluster.machines(() -> new Tally(3));
    List.of("c", "a", "b").forEach(tallies::restart);
    assertEquals(sum, tallies.read("c"));
  }

  @Test
  void aDatabaseThatHasTheSkippedCommandIsNamedAndAnswersNothing() {
    cluster.machines(() -> new Tally(3));
    tallies.restart("c");
    long bad = tallies.leader().state().lastIndex() + 1;
    tallies.send(666);
    cluster.runUntil("c has applied it", 5_000, () -> database("c").index() == bad);
    cluster.server("c").kill();
    cluster.run(10_000);
    cluster.await(tallies.leader().node().skip(bad));
    cluster.run(2_000);
    List.of("a", "b", "c", "c").forEach(tallies::restart);
    assertTrue(tallies.ask("c").failed());
    assertTrue(cluster.server("c").state().note().contains("a restart does not help"));
    assertEquals("Run rafty repair c. A restart does not fix this.", tallies.status().next());
    assertEquals("0", tallies.read("a"));
  }

  @Test
  void stoppingClosesTheDatabaseAfterItsOpenCalls() {
    tallies.load(100);
    cluster.server("b").node().readLocal(Buffer.buffer());
    cluster.runMicros(10);
    cluster.await(cluster.server("b").stop());
    assertEquals(1, cluster.coverage().of("databases closed"));
  }
}
