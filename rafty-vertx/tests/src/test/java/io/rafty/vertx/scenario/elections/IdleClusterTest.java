package io.rafty.vertx.scenario.elections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Idle clusters send fewer heartbeats, and return to the usual pace when there is work. */
@Simulated
class IdleClusterTest {

  private static final int SLOWDOWN = 10;
  private static final long LONGEST_TIMEOUT = 1000;

  private int appends;
  private final SimCluster cluster = SimCluster.of(5).plant(new Plant() {
    @Override
    public <T> T request(String from, String to, T message) {
      appends += message instanceof AppendEntries ? 1 : 0;
      return message;
    }
  });

  private SimServer idleLeader() {
    return idleLeader(options -> options);
  }

  private SimServer idleLeader(UnaryOperator<RaftOptions> others) {
    cluster.limits(options -> others.apply(options.setIdleSlowdown(SLOWDOWN))).start("1", "2", "3");
    cluster.runUntil("a leader that all know", 20_000, () -> cluster.servers().stream()
      .allMatch(server -> server.state().leaderId().isPresent()));
    cluster.await(cluster.request("1", "first"));
    cluster.run(10_000);
    return cluster.leader().orElseThrow();
  }

  private int appendsWithin(long millis) {
    int before = appends;
    cluster.run(millis);
    return appends - before;
  }

  private SimServer another(SimServer than) {
    return cluster.servers().stream().filter(server -> server != than).findFirst().orElseThrow();
  }

  private boolean anotherLeads(SimServer than) {
    return cluster.servers().stream().anyMatch(server -> server != than && server.state().isLeader());
  }

  @Test
  void anIdleClusterSendsFewHeartbeatsAndHoldsNoElections() {
    SimServer leader = idleLeader();
    long term = leader.state().term();
    int sent = appendsWithin(100_000);
    assertTrue(sent <= 2 * 100 + 2, () -> sent + " messages in 100 s");
    assertEquals(term, cluster.leader().orElseThrow().state().term());
  }

  @Test
  void withoutTheOptionAClusterIsNeverIdle() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(10_000);
    assertTrue(appendsWithin(10_000) >= 2 * 95);
  }

  @Test
  void aRequestIsAnsweredAtOnceAndEndsTheIdleState() {
    SimServer leader = idleLeader();
    Future<Buffer> request = cluster.request(another(leader).id(), "second");
    cluster.run(100);
    assertTrue(request.succeeded(), cluster::describe);
    assertTrue(appendsWithin(2_000) >= 2 * 19, "the usual pace again");
    Future<Buffer> read = leader.node().read(Buffer.buffer());
    cluster.run(100);
    assertTrue(read.isComplete());
    cluster.run(10_000);
    assertTrue(appendsWithin(10_000) <= 2 * 10 + 2, "idle again");
  }

  @Test
  void anIdleLeaderThatDiesIsReplacedEventually() {
    SimServer leader = idleLeader();
    leader.kill();
    cluster.runUntil("another one leads", (SLOWDOWN + 3) * LONGEST_TIMEOUT, () -> anotherLeads(leader));
  }

  @Test
  void anIdleLeaderThatDiesIsReplacedSoonIfThereIsARequest() {
    SimServer leader = idleLeader();
    leader.kill();
    cluster.request(another(leader).id(), "second");
    cluster.runUntil("another one leads", 4 * LONGEST_TIMEOUT, () -> anotherLeads(leader));
  }

  @Test
  void aRestartedFollowerDoesNotDisturbAnIdleCluster() {
    SimServer leader = idleLeader();
    long term = leader.state().term();
    SimServer follower = another(leader);
    follower.kill();
    cluster.run(300);
    follower.start();
    cluster.runUntil("it knows the leader", 2 * LONGEST_TIMEOUT,
      () -> follower.running() && follower.state().leaderId().isPresent());
    cluster.run(20_000);
    assertEquals(term, cluster.leader().orElseThrow().state().term());
    assertTrue(appendsWithin(10_000) <= 2 * 10 + 2, "idle again");
  }

  @Test
  void anIdleLeaderThatIsCutOffStepsDownAndAnswersNoLeaseReads() {
    SimServer leader = idleLeader(options -> options.setLeaseReads(true));
    cluster.isolate(leader.id());
    cluster.runUntil("another one leads", (SLOWDOWN + 3) * LONGEST_TIMEOUT, () -> anotherLeads(leader));
    Future<Buffer> read = leader.node().read(Buffer.buffer());
    cluster.run(10_000);
    assertTrue(!read.succeeded(), "it cannot know the latest state");
    assertTrue(!leader.state().isLeader(), cluster::describe);
    cluster.heal();
    cluster.runUntil("it follows", 5_000, () -> leader.state().leaderId().isPresent());
    cluster.await(cluster.request(leader.id(), "second"));
    cluster.run(10_000);
    cluster.servers().forEach(server -> assertEquals(List.of("first", "second"), cluster.journal(server.id())));
  }

  @Test
  void anIdleLeaderAcceptsAMembershipChange() {
    SimServer leader = idleLeader();
    SimServer follower = another(leader);
    cluster.run(500);
    Future<?> removal = leader.node().changeMembers(MembershipChange.NONE.removing(follower.id()));
    cluster.runUntil("the removal", 20_000, removal::isComplete);
    assertTrue(removal.succeeded(), () -> String.valueOf(removal.cause()));
  }

  @Test
  void aClusterIsIdleDespiteADeadFollowerThatLaterCatchesUpSoon() {
    SimServer leader = idleLeader();
    long term = leader.state().term();
    SimServer down = another(leader);
    down.kill();
    cluster.run(10_000);
    assertTrue(appendsWithin(10_000) <= 12, "idle again");
    cluster.await(cluster.request(leader.id(), "second"));
    cluster.run(20_000);
    down.start();
    cluster.runUntil("it is up to date", 3 * LONGEST_TIMEOUT,
      () -> down.running() && cluster.journal(down.id()).equals(List.of("first", "second")));
    cluster.run(10_000);
    assertEquals(term, cluster.leader().orElseThrow().state().term());
  }

  @Test
  void aFollowerThatWasCutOffCatchesUpSoon() {
    SimServer leader = idleLeader();
    SimServer away = another(leader);
    cluster.isolate(away.id());
    cluster.run(10_000);
    cluster.await(cluster.request(leader.id(), "second"));
    cluster.run(20_000);
    cluster.heal();
    cluster.runUntil("it is up to date", 3 * LONGEST_TIMEOUT,
      () -> cluster.journal(away.id()).equals(List.of("first", "second")));
  }

  /** Otherwise the operator would only hear that the outcome is unknown. */
  @Test
  void anIdleLeaderReportsInTimeThatANewServerWasNotFound() {
    SimServer leader = idleLeader(options -> options.setIdleSlowdown(50));
    Future<Configuration> change = leader.node().changeMembers(MembershipChange.NONE.adding("9", "9"));
    cluster.runUntil("the answer", 20_000, change::isComplete);
    assertEquals(Reason.CHANGE_NOT_MADE, assertInstanceOf(RejectedException.class, change.cause()).reason());
  }
}
