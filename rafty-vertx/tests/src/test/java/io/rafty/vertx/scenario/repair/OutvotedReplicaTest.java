package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.scenario.IndexBuildCluster;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A replica that differs from a majority of the voters serves nothing until it is repaired, and no other replica stops.
 * The public tests also catch planted bugs.
 */
@Simulated
public class OutvotedReplicaTest {

  private static final List<String> NONE = List.of();

  private final Tallies tallies = new Tallies();
  private final SimCluster cluster = tallies.cluster;

  /** Returns a test whose servers have that bug. */
  public static OutvotedReplicaTest with(Plant plant) {
    OutvotedReplicaTest test = new OutvotedReplicaTest();
    test.cluster.plant(plant);
    return test;
  }

  private static String[] words(String text) {
    return text.isEmpty() ? new String[0] : text.split(" ");
  }

  /** Gives these servers the same wrong state, and lets the next result show it. */
  private void diverge(String... ids) {
    Stream.of(ids).forEach(id -> tallies.tally(id).err(100));
    tallies.add(1);
  }

  private void compactTheLogOf(String id) {
    for (int i = 0; i < 2; i++) {
      tallies.load(500);
      tallies.snapshot(id);
    }
  }

  private void delay(CommandRequest.Kind kind, long millis) {
    cluster.delayResponses(request ->
      request instanceof CommandRequest asked && asked.kind() == kind ? 1000 * millis : 0);
  }

  private void awaitOutvoted(String... ids) {
    cluster.runUntil("the stop of " + List.of(ids), 10_000, () -> tallies.outvoted().equals(List.of(ids)));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    a b c         | c       | ''  | c
    a b c         | a       | ''  | a
    a b c r       | r       | ''  | r
    a r           | r       | ''  | r
    a b w r       | r       | ''  | r
    a b c w1 w2   | a       | ''  | a
    a b c r1 r2   | c r1 r2 | ''  | c r1 r2
    a b c d e     | a e     | ''  | a e
    a b c d e     | a       | e   | a e
    a b           | b       | ''  | ''
    a b w         | b       | ''  | ''
    a b w r       | b       | ''  | ''
    a b c         | b       | c   | ''
    a b c d       | c d     | ''  | ''
    a b c d w     | c d     | ''  | ''
    a b c d e     | b c     | d e | ''
    """)
  void onlyAMajorityForOneStateStopsTheOthers(String servers, String wrong, String otherwiseWrong, String stopped) {
    tallies.start(words(servers));
    Stream.of(words(otherwiseWrong)).forEach(id -> tallies.tally(id).err(50));
    diverge(words(wrong));
    tallies.load(200);
    cluster.run(10_000);

    assertEquals(List.of(words(stopped)), tallies.outvoted());
    for (String id : words(servers)) {
      if (tallies.outvoted().contains(id)) {
        assertEquals(NONE, tallies.served(id));
      } else if (!id.startsWith("w")) {
        assertEquals(Long.toString(tallies.tally(id).sum()), tallies.read(id));
      }
    }
    assertFalse(tallies.outvoted().contains(tallies.leader().id()));
  }

  @Test
  public void aStoppedServerRejectsEveryRequestButItsVoteCounts() {
    tallies.start();
    diverge("c");
    awaitOutvoted("c");
    assertEquals(NONE, tallies.served("c"));

    cluster.server("a").kill();
    cluster.run(10_000);

    assertEquals("b", tallies.leader().id());
    assertEquals("2", cluster.await(tallies.send(1)).toString());
  }

  @Test
  public void aReadThatIsWaitingAtTheStopIsRejected() {
    tallies.start();
    diverge("c");
    delay(CommandRequest.Kind.READ_INDEX, 2_000);
    Future<Buffer> read = cluster.server("c").node().read(Buffer.buffer());
    awaitOutvoted("c");
    cluster.runUntil("an answer", 20_000, read::isComplete);
    assertTrue(read.failed() && read.cause().getMessage().contains("its state differs"), read::toString);
  }

  /** A follower takes a large result from its own state machine if the leader no longer has it. */
  @Test
  public void aStoppedFollowerGivesNoResultOfItsOwn() {
    cluster.machines(() -> new Tally(2).withPadding(500_000));
    tallies.start();
    tallies.tally("c").err(1_000);
    tallies.add(1);
    cluster.runUntil("the leader has noticed", 10_000, () -> !tallies.alarms.isEmpty());
    delay(CommandRequest.Kind.COMMAND, 60_000);
    List<Future<Buffer>> answers = Stream.generate(() -> cluster.request("c", "1")).limit(40).toList();
    assertTrue(answers.stream().noneMatch(Future::isComplete));
    cluster.run(10_000);

    assertEquals(NONE, answers.stream().filter(Future::succeeded).map(answer -> answer.result().toString().strip())
      .filter(sum -> Long.parseLong(sum) > 1_000).toList());
  }

  @Test
  void theLeaderOfAServiceStopsUnderLoad() {
    IndexBuildCluster service =
      new IndexBuildCluster(1, List.of("a", "b", "c"), IndexBuildCluster.Code.INDEXED, options -> options);
    SimServer a = service.sim.server("a");
    service.start(a, IndexBuildCluster.Code.DIVERGED, 0);
    service.sim.runUntil("a has started", 5_000, () -> a.state().leaderId().isPresent());
    service.sim.await(a.node().transferLeadership("a"));
    for (int i = 0; i < 2_000 && !IndexBuildCluster.has(a, "outvoted"); i++) {
      service.write();
      service.sim.run(5);
    }
    service.sim.run(3_000);

    assertTrue(IndexBuildCluster.has(a, "outvoted"));
    assertNotEquals(a, service.leader());
    service.sim.await(service.write());
  }

  /** Only "a" and the witnesses have the last entries, so "a" must keep leading. */
  @Test
  public void aStoppedLeaderWithoutASuccessorGivesNoResultAndNoSnapshot() {
    tallies.start("a", "b", "c", "w1", "w2", "r");
    List<String> sentTo = new ArrayList<>();
    cluster.server("r").wipe();
    compactTheLogOf("a");
    diverge("a");
    awaitOutvoted("a");
    cluster.server("b").kill();
    cluster.server("c").kill();
    cluster.watch(new Observer() {
      @Override
      public void request(SimServer from, SimServer to, Object message) {
        if (message instanceof InstallSnapshot) {
          sentTo.add(to.id());
        }
      }
    });
    cluster.runUntil("a leads", 30_000, () -> cluster.server("a").state().isLeader());
    cluster.server("r").start();
    cluster.run(10_000);

    Future<Buffer> forwarded = cluster.request("w1", "1");
    cluster.runUntil("an answer", 20_000, forwarded::isComplete);
    assertTrue(forwarded.failed(), forwarded::toString);
    assertEquals(NONE, sentTo);
  }

  @ParameterizedTest
  @CsvSource({"false, 2", "false, 3", "true, 2", "true, 3"})
  void theStopSurvivesACrashAndANewVersionUntilTheRepair(boolean databases, int version) {
    if (databases) {
      cluster.onDatabases();
    }
    cluster.repairing();
    tallies.start();
    diverge("c");
    awaitOutvoted("c");
    cluster.run(100);

    cluster.server("c").crash();
    cluster.isolate("c");
    cluster.machines(() -> new Tally(version));
    cluster.await(cluster.server("c").start());
    assertEquals(NONE, tallies.served("c"));
    cluster.heal();
    cluster.run(10_000);
    assertEquals(NONE, tallies.served("c"));
    ClusterStatus status = tallies.status();
    assertTrue(status.headline().startsWith("Replicas differ: c, "), status::headline);
    assertTrue(status.next().contains("rafty repair c"), status::next);

    tallies.repair("c");
    tallies.restart("c");
    assertEquals(NONE, tallies.outvoted());
    assertEquals("1", tallies.read("c"));
    assertEquals("Works; can lose 1 more", tallies.status().headline());
  }

  @Test
  void aStoppedServerIsNoReserveInTheStatus() {
    tallies.start("a", "b", "c", "w1", "w2");
    diverge("c");
    awaitOutvoted("c");
    assertEquals(1, tallies.status().margin().orElseThrow());
  }

  @Test
  void theStatusBlamesOnlyTheStoppedServerWhileAnotherIsDown() {
    tallies.start();
    diverge("c");
    awaitOutvoted("c");
    cluster.server("b").kill();
    cluster.run(5_000);

    ClusterStatus status = tallies.status();
    assertTrue(status.headline().startsWith("Replicas differ: c, "), status::headline);
    assertTrue(status.next().contains("rafty repair c"), status::next);
  }

  /** "b" needs a snapshot, which only "c" could send. */
  @Test
  void theStatusSaysHowToGoOnIfOnlyAStoppedServerCanLead() {
    cluster.repairing();
    tallies.start();
    diverge("c");
    awaitOutvoted("c");
    cluster.server("b").kill();
    tallies.load(500);
    cluster.server("c").options(options -> options.setSnapshots(options.getSnapshots().setLogBytes(1_000)));
    tallies.restart("c");
    tallies.load(3_000);
    cluster.server("a").kill();
    tallies.restart("b");
    cluster.run(20_000);

    ClusterStatus status = tallies.status();
    assertEquals("Stopped: c leads, but its state differs, and no other voter can take over", status.headline());
    assertTrue(status.next().contains("restart c with compareReplicas off"), status::next);

    cluster.server("c").options(options -> options.setCompareReplicas(false));
    tallies.restart("c");
    cluster.run(10_000);
    assertEquals(tallies.read("c"), tallies.read("b"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callersOfOtherServersGetTheirResultsInOrderWhileTheLeaderStops(boolean isAlreadyStopped) {
    tallies.start();
    if (isAlreadyStopped) {
      // only "a" can win the next election
      diverge("a");
      awaitOutvoted("a");
      tallies.lead("c");
      cluster.isolate("b");
      tallies.add(1);
      cluster.server("c").kill();
      cluster.heal();
    } else {
      tallies.tally("a").err(1_000_000);
    }
    List<Future<Buffer>> answers = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      answers.add(cluster.request("b", "1"));
      cluster.run(1);
    }
    cluster.run(10_000);

    assertEquals(List.of("a"), tallies.outvoted());
    assertEquals(NONE, answers.stream().filter(each -> !each.succeeded()).map(Future::toString).distinct().toList());
    List<Long> sums = answers.stream().map(answer -> Long.parseLong(answer.result().toString()) % 1_000_000).toList();
    assertEquals(LongStream.range(sums.get(0), sums.get(0) + sums.size()).boxed().toList(), sums);
  }

  @Test
  void anOperatorCanKeepTheStateOfTheMinority() {
    cluster.repairing();
    tallies.start();
    diverge("a", "b");
    awaitOutvoted("c");
    cluster.run(100);

    cluster.server("c").options(options -> options.setCompareReplicas(false));
    tallies.restart("c");
    tallies.lead("c");
    List.of("a", "b").forEach(tallies::repair);
    cluster.server("c").options(options -> options.setCompareReplicas(true));
    tallies.restart("c");
    tallies.repair("c");

    assertEquals(List.of("1", "1", "1"), Stream.of("a", "b", "c").map(tallies::read).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repairsAfterTwoAgainstTwoNeverStopTheSideThatIsKept(boolean databases) {
    if (databases) {
      cluster.onDatabases();
    }
    cluster.repairing();
    tallies.start("a", "b", "c", "d");
    diverge("c", "d");
    cluster.run(5_000);
    tallies.add(1);
    tallies.restart("b");
    tallies.lead("a");

    List.of("c", "d").forEach(tallies::repair);
    tallies.load(3_000);

    assertEquals(NONE, tallies.outvoted());
  }

  /** The leader still has the fingerprint of "b", whose wrong state is gone by the time that "c" shows the same. */
  @Test
  public void theLastReportOfASilentServerOutvotesNobody() {
    tallies.start();
    cluster.isolate("c");
    tallies.tally("c").err(100);
    diverge("b");
    cluster.run(3_000);
    cluster.server("b").kill();
    cluster.heal();
    cluster.run(10_000);
    assertEquals(tallies.tally("a").sum() + 100, tallies.tally("c").sum());

    assertEquals(NONE, tallies.outvoted());
  }

  @Test
  public void stoppedServersOutvoteNobodyWhenTheOthersAreRemoved() {
    tallies.start("a", "b", "c", "d", "e");
    diverge("d", "e");
    awaitOutvoted("d", "e");

    cluster.await(tallies.leader().node().changeMembers(MembershipChange.NONE.removing("b").removing("c")));
    tallies.load(3_000);

    assertEquals(List.of("d", "e"), tallies.outvoted());
  }

  @Test
  public void theDigestsOfAReplacedStateAreNotCompared() {
    cluster.machines(() -> new Tally(2).withDigestOnly());
    aStateThatASnapshotReplacesIsNotOutvoted();
  }

  /** The servers are first compared during the restore. */
  @Test
  public void aStateThatASnapshotReplacesIsNotOutvoted() {
    tallies.start();
    Promise<Void> restore = Promise.promise();
    tallies.tally("c").holdRestoreUntil(restore.future());
    delay(CommandRequest.Kind.INSPECT, 60_000);
    tallies.tally("c").err(100);
    tallies.load(1_500);
    cluster.isolate("c");
    compactTheLogOf("a");
    cluster.heal();
    cluster.run(5_000);
    delay(CommandRequest.Kind.INSPECT, 0);
    cluster.run(10_000);
    restore.complete();
    cluster.run(10_000);

    assertEquals(tallies.tally("a").sum(), tallies.tally("c").sum());
    assertEquals(NONE, tallies.outvoted());
  }

  @Test
  void aChangeWithoutANewVersionStopsTheFirstServerOfADeployment() {
    tallies.start();
    tallies.add(1);
    cluster.server("c").kill();
    cluster.server("c").start();
    tallies.tally("c").err(100);
    awaitOutvoted("c");
    assertNotEquals("c", tallies.leader().id());
  }
}
