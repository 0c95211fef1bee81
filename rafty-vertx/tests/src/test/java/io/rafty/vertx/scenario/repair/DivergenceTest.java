package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.Observer;
import io.rafty.vertx.status.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica whose state differs from the other replicas is reported for as long as the difference lasts. */
@Simulated
class DivergenceTest {

  private static final String WORKS = "Works; can lose 1 more";

  private final Tallies tallies = new Tallies();
  private final SimCluster cluster = tallies.cluster;

  /** Changes the state of one server only. Returns the index of the first entry whose result differs. */
  private long diverge(String id) {
    tallies.add(1);
    cluster.run(100);
    tallies.tally(id).err(100);
    long index = tallies.add(1);
    cluster.run(100);
    return index;
  }

  private void assertNamed(String names) {
    String headline = tallies.status().headline();
    assertTrue(headline.startsWith("Replicas differ: " + names + ", at the latest since entry "), headline);
  }

  @Test
  void everyServerNamesTheFollowerAndTheEntry() {
    tallies.start();
    long index = diverge("c");
    cluster.run(3_000);

    assertEquals(Set.of("a: c since " + index, "b: c since " + index, "c: c since " + index),
      Set.copyOf(tallies.alarms));
    ClusterStatus status = tallies.status();
    assertEquals("Replicas differ: c, at the latest since entry " + index, status.headline());
    assertEquals(ClusterStatus.Health.AT_RISK, status.health());
    assertTrue(status.next().contains("rafty repair c"), status::next);
  }

  @Test
  void bothSidesAreReportedUntilTheThirdServerHasAppliedTheEntry() {
    tallies.start();
    cluster.isolate("b");
    long index = diverge("c");
    cluster.run(3_000);
    assertTrue(tallies.alarms.containsAll(List.of("a: a since " + index, "c: c since " + index)),
      tallies.alarms::toString);

    cluster.heal();
    cluster.run(5_000);

    assertTrue(tallies.alarms.containsAll(List.of("a: a since 0", "c: a since 0")), tallies.alarms::toString);
    assertNamed("c");
  }

  @Test
  void aLeaderThatDiffersIsNamedWithinFiveSecondsOfLoad() {
    tallies.start();
    tallies.load(2_000);
    diverge("a");
    tallies.load(4_500);
    assertEquals(3, tallies.alarms.size(), tallies.alarms::toString);
    assertTrue(tallies.alarms.stream().allMatch(alarm -> alarm.contains(": a since")), tallies.alarms::toString);
    assertNotEquals("a", tallies.leader().id(), "it would pass its state on");
  }

  @Test
  void aSnapshotAndARestartBeforeAnyComparisonDoNotHideADivergence() {
    tallies.start();
    diverge("c");
    tallies.snapshot("c");
    tallies.restart("c");
    assertNamed("c");
  }

  @Test
  void aRestartThatReplaysTheLogCorrectlyEndsTheAlarmIfNoMajorityHasAgreed() {
    cluster.repairing();
    tallies.start();
    cluster.isolate("b");
    diverge("c");
    cluster.run(3_000);
    cluster.server("c").kill();
    cluster.heal();
    cluster.server("c").start();
    cluster.run(10_000);
    assertEquals(WORKS, tallies.status().headline());
    assertTrue(tallies.alarms.containsAll(List.of("a: c since 0", "a: a since 0")), tallies.alarms::toString);
  }

  @Test
  void aDatabaseStaysNamedAfterARestartUntilItsDiskIsReplaced() {
    cluster.onDatabases();
    tallies.start();
    diverge("c");
    cluster.run(3_000);
    tallies.add(1);
    cluster.run(100);
    tallies.restart("c");
    assertNamed("c");

    tallies.replaceDisk("c");
    assertEquals(WORKS, tallies.status().headline());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aRepairEndsTheAlarm(boolean databases) {
    if (databases) {
      cluster.onDatabases();
    }
    cluster.repairing();
    tallies.start();
    diverge("c");
    cluster.run(3_000);
    assertNamed("c");

    cluster.await(tallies.leader().node().repair("c"));
    cluster.run(10_000);
    tallies.add(1);
    cluster.run(10_000);
    assertEquals(WORKS, tallies.status().headline());
    assertEquals("3", tallies.read("c"));
    assertEquals(List.of("repaired"),
      cluster.server("c").node().conditions().stream().map(NodeCondition::kind).toList());
  }

  @Test
  void threeDifferentStatesAreCuredByCopyingOne() {
    tallies.start();
    tallies.add(1);
    cluster.run(100);
    tallies.tally("b").err(50);
    diverge("c");
    cluster.run(3_000);
    assertNamed("a, b and c");
    assertTrue(tallies.status().next().contains("No majority agrees"), tallies.status()::next);

    tallies.snapshot("a");
    tallies.add(1);
    tallies.snapshot("a");
    tallies.replaceDisk("b");
    assertNamed("c");
    tallies.replaceDisk("c");
    assertEquals(WORKS, tallies.status().headline());
  }

  @Test
  @Tag("full")
  void aHigherPriorityDoesNotOverrideTheOperatorsChoiceAmongDifferentStates() {
    cluster.repairing();
    tallies.start();
    cluster.server("c").options(options -> options.setPriority(5));
    tallies.restart("c");
    assertEquals("c", tallies.leader().id());
    tallies.add(1);
    cluster.run(100);
    tallies.tally("b").err(50);
    diverge("c");

    tallies.lead("b");
    for (String id : List.of("a", "c")) {
      cluster.run(30_000);
      assertEquals("b", tallies.leader().id());
      cluster.await(tallies.leader().node().repair(id));
    }
    cluster.run(60_000);

    assertEquals(List.of("53", "53", "53"), List.of(tallies.read("a"), tallies.read("b"), tallies.read("c")));
    assertEquals("c", tallies.leader().id(), "the priority applies again");
  }

  @Test
  @Tag("full")
  void aDigestShowsWhatNoResultDoesUnderLoad() {
    cluster.machines(() -> new Tally(2).withDigestOnly());
    tallies.start();
    tallies.load(3_000);
    assertEquals(List.of(), tallies.alarms);
    diverge("b");
    tallies.load(4_500);
    assertNamed("b");
  }

  @Test
  void aDigestShowsADifferenceAfterTheLastCommand() {
    cluster.machines(() -> new Tally(2).withDigestOnly());
    tallies.start();
    diverge("b");
    cluster.run(5_000);
    assertTrue(tallies.alarms.stream().anyMatch(alarm -> alarm.startsWith("a: b")), tallies.alarms::toString);
  }

  @Test
  @Tag("full")
  void aServerThatComparesNothingIsLeftOutAndItsSnapshotsRaiseNoAlarm() {
    tallies.start();
    cluster.server("a").options(options -> options.setCompareReplicas(false));
    tallies.restart("a");
    tallies.lead("a");
    tallies.load(500);
    tallies.snapshot("a");
    tallies.add(1);
    tallies.snapshot("a");
    tallies.replaceDisk("c");
    tallies.lead("b");
    tallies.tally("a").err(100);
    tallies.load(3_000);
    assertEquals(List.of(), tallies.alarms);

    diverge("c");
    assertNamed("b and c");
  }

  @Test
  void anIdleClusterIsNotAskedAgain() {
    cluster.machines(() -> new Tally(2).withDigestOnly());
    tallies.start();
    tallies.add(1);
    cluster.run(10_000);
    List<Object> questions = new ArrayList<>();
    cluster.watch(new Observer() {
      @Override
      public void request(SimServer from, SimServer to, Object message) {
        if (message instanceof CommandRequest) {
          questions.add(message);
        }
      }
    });
    cluster.run(60_000);
    assertEquals(List.of(), questions);
  }
}
