package io.rafty.vertx.scenario.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Tallies;
import io.rafty.vertx.scenario.Tally;
import io.rafty.vertx.sim.SimCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that only the newer version of an application can decode, in the middle of a rolling upgrade. */
@Simulated
class NewCommandTest {

  private final Tallies tallies = new Tallies();
  private final SimCluster cluster = tallies.cluster;

  private void run(String id, Tally version) {
    cluster.machines(() -> version);
    tallies.restart(id);
  }

  private Throwable failure(Future<?> request) {
    cluster.runUntil("an answer", 20_000, request::isComplete);
    return request.cause();
  }

  @Test
  void garbageIsRefusedBeforeTheLog() {
    tallies.start();
    long last = tallies.add(1);
    assertInstanceOf(CommandFailedException.class, failure(cluster.request("b", "garbage")));
    assertEquals(last, tallies.leader().state().lastIndex());
  }

  @Test
  void aCommandAtWhichTheCodecRunsOutOfMemoryIsRefusedBeforeTheLog() {
    tallies.start();
    assertInstanceOf(CommandFailedException.class, failure(cluster.request("b", "-1")));
    assertEquals("Works; can lose 1 more", tallies.status().headline());
  }

  @Test
  void anOldLeaderRepeatsTheAnswerThatANewerOneHasGiven() {
    tallies.start();
    cluster.await(cluster.server("a").node().request("key", Buffer.buffer("50")));
    cluster.run(100);
    tallies.snapshot("c");
    run("c", new Tally(1));
    tallies.lead("c");
    assertEquals("50", cluster.await(cluster.server("b").node().request("key", Buffer.buffer("50"))).toString());
  }

  @Test
  void aServerThatDiffersAlreadyIsNoEvidenceAgainstTheOthers() {
    cluster.machines(() -> new Tally(2).withoutCodec());
    tallies.start();
    tallies.tally("c").err(100);
    tallies.add(1);
    cluster.run(3_000);
    tallies.tally("c").takeGarbage();
    failure(tallies.send("garbage"));
    cluster.run(5_000);
    assertEquals(List.of("1", "1"), List.of(tallies.read("a"), tallies.read("b")));
  }

  @Test
  void anOldLeaderRefusesANewCommand() {
    tallies.start();
    run("c", new Tally(1));
    tallies.lead("c");
    assertInstanceOf(CommandFailedException.class, failure(cluster.request("a", "10")));
    assertEquals("0", tallies.read("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldFollowerStopsBeforeANewCommandAndHealsWhenUpgraded(boolean onDisk) {
    if (onDisk) {
      cluster.onDatabases();
    }
    tallies.start();
    tallies.add(1);
    tallies.snapshot("c");
    run("c", new Tally(1).withoutCodec());
    List.of(1, 10, 1).forEach(tallies::send);
    cluster.run(1_000);

    assertInstanceOf(RejectedException.class, tallies.ask("c").cause());
    String note = cluster.server("c").state().note();
    assertTrue(note.contains("needs a newer version"), note);

    run("c", new Tally(2));
    assertEquals("13", tallies.read("c"));
    assertEquals(List.of(), tallies.alarms);
  }

  @Test
  void anAcknowledgedCommandThatOnlyOldServersHaveLeftIsNotSkipped() {
    tallies.start();
    run("b", new Tally(1));
    run("c", new Tally(1));
    long index = tallies.add(10);
    cluster.server("a").kill();
    cluster.run(10_000);

    assertEquals("Upgrade the servers, or start one that has the newer version. The cluster has reached a version"
      + " that their code lacks, as their notes explain, and that cannot be rolled back.",
      tallies.status().next());
    Throwable refusal = failure(tallies.leader().node().skip(index));
    assertTrue(refusal.getMessage().contains("must not be skipped"), refusal::getMessage);
    run("b", new Tally(2));
    assertEquals("10", tallies.read("b"));
  }

  @Test
  void garbageThatAnUncheckingLeaderHasLoggedStaysRefused() {
    cluster.machines(() -> new Tally(2).withoutCodec());
    tallies.start();
    assertInstanceOf(CommandFailedException.class, failure(tallies.send("garbage")));
    tallies.add(1);
    List.of("a", "b", "c").forEach(id -> run(id, new Tally(2)));
    assertEquals("1", tallies.read("a"));
    assertEquals("Works; can lose 1 more", tallies.status().headline());
  }

  @Test
  @Tag("full")
  void anOldServerThatFindsANewCommandInItsLogKeepsVoting() {
    cluster.machines(() -> new Tally(2).withoutCodec()).limits(options -> options.setMaxEntriesPerAppend(2));
    tallies.start();
    tallies.add(10);
    tallies.load(2_000);
    cluster.server("c").kill();
    cluster.server("c").disk().latency(() -> 20_000);
    cluster.machines(() -> new Tally(1).withoutCodec());
    cluster.server("c").start();
    cluster.run(10_000);

    assertTrue(cluster.server("c").running(), cluster::describe);
    assertTrue(cluster.server("c").state().note().contains("needs a newer version"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c"})
  void withoutANamedCodecTheComparisonStopsTheOldServer(String leader) {
    cluster.machines(() -> new Tally(2).withoutCodec());
    tallies.start();
    run("c", new Tally(1).withoutCodec());
    tallies.lead(leader);
    tallies.send(10);
    cluster.run(3_000);
    String note = cluster.server("c").state().note();
    assertTrue(note.contains("needs a newer version"), note);
    assertInstanceOf(RejectedException.class, tallies.ask("c").cause());

    run("c", new Tally(2).withoutCodec());
    assertEquals("10", tallies.read("c"));
    assertEquals("Works; can lose 1 more", tallies.status().headline());
  }

  @ParameterizedTest
  @CsvSource({"a, 1", "a, 20", "c, 1", "c, 20"})
  @Tag("full")
  void anOldServerStopsHoweverManyNewCommandsFollowGarbage(String leader, int atOnce) {
    cluster.machines(() -> new Tally(2).withoutCodec());
    tallies.start();
    run("c", new Tally(1).withoutCodec());
    tallies.lead(leader);
    IntStream.range(0, 100).forEach(each -> failure(tallies.send("garbage")));
    cluster.run(3_000);
    for (int step = 0; step < 40; step++) {
      IntStream.range(0, atOnce).forEach(each -> tallies.send(10));
      cluster.run(100);
    }
    String note = cluster.server("c").state().note();
    assertTrue(note.contains("needs a newer version"), note);
  }

  @Test
  void theLowestVersionCountsEveryMember() {
    tallies.start();
    run("c", new Tally(1));
    assertEquals(1, cluster.await(cluster.server("b").node().lowestVersion()));

    cluster.server("c").kill();
    assertEquals(2, cluster.await(cluster.server("b").node().lowestVersion()), "c counts with what all had reached");

    run("c", new Tally(3));
    assertEquals(2, cluster.await(cluster.server("b").node().lowestVersion()));
  }
}
