package io.rafty.vertx.health;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.healthchecks.CheckResult;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.healthchecks.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The results of health checks while servers and disks fail and recover. */
class RaftHealthTest {

  private final SimCluster cluster = SimCluster.of(5);

  private void start() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(2_000);
  }

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private SimServer follower() {
    return cluster.servers().stream().filter(server -> server.running() && server != leader()).findFirst()
      .orElseThrow();
  }

  private Status ask(Handler<Promise<Status>> procedure) {
    Promise<Status> promise = Promise.promise();
    procedure.handle(promise);
    return cluster.await(promise.future());
  }

  private List<?> reasons(SimServer server) {
    Status status = ask(RaftHealth.readiness(server.node()));
    List<?> reasons = status.getData().getJsonArray("reasons").getList();
    assertEquals(status.isOk(), reasons.isEmpty());
    return reasons;
  }

  private boolean alive(SimServer server) {
    return ask(RaftHealth.liveness(server.node())).isOk();
  }

  @Test
  void aRunningClusterIsReady() {
    start();
    cluster.await(cluster.request(leader().id(), "one"));
    cluster.servers().forEach(server -> {
      assertEquals(List.of(), reasons(server));
      assertTrue(alive(server));
    });
    Status status = ask(RaftHealth.readiness(leader().node()));
    assertEquals("LEADER", status.getData().getString("role"));
    assertEquals(leader().id(), status.getData().getString("leader"));
    assertEquals(leader().state().commitIndex(), status.getData().getLong("applied"));
  }

  @Test
  void aFreshServerIsAliveButNotReady() {
    cluster.add("1", List.of("2", "3")).start();
    cluster.run(5_000);
    List<?> reasons = reasons(cluster.server("1"));
    assertEquals("it belongs to no cluster yet", reasons.get(0));
    assertTrue(reasons.get(1).toString().startsWith("it has known no leader for "), reasons::toString);
    assertTrue(alive(cluster.server("1")));
  }

  @Test
  void aServerThatIsCutOffIsNotReadyUntilItReconnects() {
    start();
    SimServer old = leader();
    cluster.isolate(old.id());
    cluster.run(5_000);
    assertTrue(reasons(old).get(0).toString().matches("it has known no leader for [2-5]\\d{3} ms"),
      () -> reasons(old).toString());
    assertTrue(alive(old));
    assertEquals(List.of(), reasons(leader()));
    cluster.heal();
    cluster.run(5_000);
    assertEquals(List.of(), reasons(old));
  }

  @Test
  void theSurvivorOfALostMajorityIsAliveButSaysThatNothingWorks() {
    start();
    SimServer survivor = leader();
    Handler<Promise<Status>> whole = RaftHealth.cluster(survivor.node());
    assertEquals("Works; can lose 1 more", ask(whole).getData().getString("headline"));
    SimServer first = follower();
    first.kill();
    cluster.run(5_000);
    assertTrue(ask(whole).isOk());
    assertEquals(0, ask(whole).getData().getInteger("margin"));

    follower().kill();
    cluster.run(5_000);
    assertFalse(ask(whole).isOk());
    assertTrue(ask(whole).getData().getString("headline").contains("1 of 3 voters answers"));
    assertFalse(reasons(survivor).isEmpty());
    Status live = ask(RaftHealth.liveness(survivor.node()));
    assertTrue(live.isOk(), "a restart would not help");
    assertFalse(live.getData().getBoolean("ready"));
    assertTrue(live.getData().getJsonArray("reasons").getString(0).startsWith("it has known no leader"));

    first.start();
    cluster.run(10_000);
    assertTrue(ask(whole).isOk());
  }

  @Test
  void aClusterCheckJoinsOneThatIsWaitingForAMember() {
    start();
    cluster.network().slow(follower().id(), leader().id(), 800_000);
    Handler<Promise<Status>> whole = RaftHealth.cluster(leader().node());
    Promise<Status> early = Promise.promise();
    Promise<Status> late = Promise.promise();
    whole.handle(early);
    cluster.run(400);
    whole.handle(late);
    assertFalse(early.future().isComplete());
    cluster.await(early.future());
    assertTrue(late.future().succeeded());
  }

  @Test
  void anElectionDoesNotMakeAFollowerUnready() {
    start();
    SimServer follower = follower();
    leader().kill();
    boolean[] seen = {false};
    cluster.runUntil("another leader", 20_000, () -> {
      seen[0] |= follower.state().leaderId().isEmpty();
      return cluster.leader().isPresent();
    });
    assertTrue(seen[0]);
    assertEquals(List.of(), reasons(follower));
  }

  @Test
  void aRestartedServerIsNotReadyBeforeItHasCaughtUp() {
    start();
    SimServer restarted = follower();
    restarted.kill();
    for (int i = 0; i < 200; i++) {
      cluster.await(cluster.request(leader().id(), "command " + i));
    }
    restarted.start();
    cluster.runUntil("it runs", 5_000, () -> restarted.state().running());
    List<?> first = reasons(restarted);
    assertTrue(first.toString().contains("it is catching up"), first::toString);
    cluster.runUntil("it is ready", 10_000, () -> reasons(restarted).isEmpty());
    assertEquals(leader().state().commitIndex(), restarted.state().lastApplied());
  }

  @Test
  void aLearnerIsNotReadyWhileItCatchesUp() {
    start();
    SimServer fourth = cluster.add("4", List.of("1"));
    fourth.disk().latency(() -> 500_000);
    fourth.start();
    cluster.runUntil("it is a member", 60_000, () -> fourth.running() && fourth.state().running()
      && fourth.state().configuration().member("4").isPresent());
    assertTrue(reasons(fourth).toString().contains("it is a learner"), () -> reasons(fourth).toString());
    fourth.disk().latency(() -> 150);
    cluster.runUntil("it is ready", 60_000, () -> reasons(fourth).isEmpty());
    cluster.run(2_000);
    cluster.await(leader().node().remove("4"));
    cluster.run(5_000);
    assertFalse(reasons(fourth).isEmpty(), "it has no leader, or knows that it was removed");
  }

  /** It serves requests like the others, but stays a learner as long as they live. */
  @Test
  void aSixthServerIsReadyOnceItIsUpToDate() {
    cluster.start("1", "2", "3", "4", "5");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    SimServer sixth = cluster.add("6", List.of("1"));
    sixth.start();
    cluster.runUntil("it is ready", 20_000, () -> sixth.state().running() && reasons(sixth).isEmpty());
    assertFalse(sixth.state().configuration().isVoter("6"));
  }

  @Test
  void aStalledDiskFailsReadinessAndAFailedDiskFailsLiveness() {
    start();
    SimServer follower = follower();
    follower.disk().stall(true);
    cluster.await(cluster.request(leader().id(), "one"));
    cluster.run(3_000);
    assertTrue(reasons(follower).toString().contains("its disk has not responded for 1000 ms"),
      () -> reasons(follower).toString());
    assertTrue(alive(follower));
    follower.disk().stall(false);
    cluster.run(2_000);
    assertEquals(List.of(), reasons(follower));

    follower.disk().failWrites(true);
    cluster.request(leader().id(), "two");
    cluster.run(1_000);
    assertFalse(alive(follower));
    assertTrue(reasons(follower).get(0).toString().startsWith("it is not running: failed: the log failed"),
      () -> reasons(follower).toString());
  }

  @Test
  void aStoppedNodeFailsLivenessAndAnUnstartedNodeOnlyReadiness() throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a"), InMemoryLog.create(),
        SnapshotStore.none(), KeyValueStateMachine.create(), InProcessPeers.create());
      HealthChecks checks = HealthChecks.create(vertx)
        .register("live", RaftHealth.liveness(node)).register("ready", RaftHealth.readiness(node));
      assertTrue(up(checks, "live"));
      assertFalse(up(checks, "ready"));
      Promise<Void> elected = Promise.promise();
      node.onChange(state -> {
        if (state.isLeader()) {
          elected.tryComplete();
        }
      });
      await(node.start().compose(started -> elected.future()));
      assertTrue(up(checks, "live"));
      await(node.stop());
      assertFalse(up(checks, "live"));
      assertFalse(up(checks, "ready"));
    } finally {
      await(vertx.close());
    }
  }

  private static boolean up(HealthChecks checks, String name) throws Exception {
    Future<CheckResult> result = checks.checkStatus(name);
    return await(result).getUp();
  }
}
