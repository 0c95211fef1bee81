package io.rafty.vertx.scenario.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.ClusterStatus;
import io.rafty.vertx.status.ServerStatus;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower comes back with an old copy of its own disk, as after a virtual machine was reverted to a snapshot. */
@Simulated
public class OldDiskTest extends Story {

  private static void writeMany(SimCluster cluster, String name) {
    for (int i = 0; i < 20; i++) {
      write(cluster, name + i);
    }
    cluster.run(200);
  }

  private static SimServer setBack(SimCluster cluster) {
    SimServer old = followers(cluster).get(0);
    writeMany(cluster, "early");
    Runnable restore = old.image();
    writeMany(cluster, "late");
    restore.run();
    return old;
  }

  @Test
  public void aFollowerWithAnOldDiskCatchesUpWithoutAnElection() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    SimServer old = setBack(cluster);
    long term = leader(cluster).state().term();
    old.start();

    cluster.runUntil("it has caught up", 1000, () -> cluster.journal(old.id()).size() == 40);
    followers(cluster).get(1).crash();
    write(cluster, "with its vote");
    assertEquals(term, leader(cluster).state().term());
  }

  @Test
  public void aFollowerWithAnOldDiskIsNamedAndNotCountedUntilItHasCaughtUp() {
    SimCluster cluster = newCluster().limits(options -> options.setMaxEntriesPerAppend(1).setMaxAppendsInFlight(1))
      .start("1", "2", "3");
    SimServer old = setBack(cluster);
    old.start();
    cluster.run(10);
    old.disk().latency(() -> 50_000);
    cluster.run(300);

    ClusterStatus status = cluster.await(ClusterStatus.of(leader(cluster).node()));
    assertEquals(OptionalInt.of(0), status.margin());
    assertTrue(status.servers().stream().map(ServerStatus::summary).toList()
      .contains(old.id() + " has lost entries that it had stored, and is getting them again"), status::toString);
    cluster.run(20_000);
    assertEquals(ClusterStatus.Health.WELL, cluster.await(ClusterStatus.of(leader(cluster).node())).health());
  }

  @Test
  public void aFollowerWithAnOldDiskElectsNobodyWhoLacksWhatItHadAcknowledged() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    SimServer leader = leader(cluster);
    SimServer old = followers(cluster).get(0);
    SimServer absent = followers(cluster).get(1);
    writeMany(cluster, "early");
    absent.crash();
    Runnable restore = old.image();
    writeMany(cluster, "late");
    restore.run();
    old.start();
    cluster.runUntil("it hears the leader", 1000, () -> old.state().leaderId().isPresent());
    leader.crash();
    absent.start();
    cluster.run(20_000);
    assertFalse(cluster.leader().isPresent(), "only the leader's disk has the late commands");
    assertTrue(old.state().note().contains("Do not restart"), old.state()::note);

    leader.start();
    cluster.runUntil("it hears the restarted leader", 10_000, () -> old.state().leaderId().isPresent());
    leader.crash();
    cluster.run(20_000);
    assertFalse(cluster.leader().isPresent(), "a leader that knows of no commit has made it forget them");

    leader.start();
    cluster.runUntil("all have them", 10_000, () -> List.of(old, absent).stream()
      .allMatch(server -> cluster.journal(server.id()).size() == 40));
  }

  @Test
  public void aFollowerWithAnOldDiskDoesNotVoteAgainInTheTermOfItsLeader() {
    SimCluster cluster = newCluster().start("1", "2", "3");
    SimServer first = leader(cluster);
    SimServer old = followers(cluster).get(0);
    String next = followers(cluster).get(1).id();
    writeMany(cluster, "early");
    Runnable restore = old.image();
    cluster.await(first.node().transferLeadership(next));
    writeMany(cluster, "late");
    restore.run();
    old.start();
    cluster.run(1000);

    long term = old.state().term();
    ServerId rival = first.serverId();
    RequestVote delayed = new RequestVote(old.state().configuration().clusterId(), old.serverId(), term, rival, 1000,
      term, false, true);
    assertFalse(cluster.await(old.node().endpoint().requestVote(delayed)).voteGranted());
  }

  /** The third server is a deposed leader with a long tail that was never committed. */
  @Test
  @Tag("full")
  public void aFollowerThatCatchesUpFromAnOldDiskElectsNobodyWithALongOlderTail() {
    for (int millis = 0; millis < 12; millis += 2) {
      SimCluster cluster = newCluster().limits(options -> options.setMaxEntriesPerAppend(1).setMaxAppendsInFlight(1))
        .start("1", "2", "3");
      SimServer deposed = leader(cluster);
      SimServer one = followers(cluster).get(0);
      SimServer two = followers(cluster).get(1);
      Runnable restoreOne = one.image();
      Runnable restoreTwo = two.image();
      writeMany(cluster, "early");
      one.crash();
      two.crash();
      for (int i = 0; i < 60; i++) {
        deposed.node().request(Buffer.buffer("tail" + i));
      }
      cluster.run(50);
      deposed.crash();
      one.start();
      two.start();
      cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
      writeMany(cluster, "late");
      SimServer leader = leader(cluster);
      SimServer old = leader == one ? two : one;
      (leader == one ? restoreTwo : restoreOne).run();
      old.start();
      cluster.runUntil("it hears the leader", 1000, () -> old.state().leaderId().isPresent());
      cluster.run(millis);
      leader.crash();
      deposed.start();
      cluster.run(5_000);
      assertFalse(cluster.leader().filter(each -> each == deposed).isPresent(), "after " + millis);
    }
  }
}
