package io.rafty.vertx.scenario.membership;

import static io.rafty.vertx.sim.Turnover.ROUND_TRIPS;
import static io.rafty.vertx.sim.Turnover.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Depth;
import io.rafty.vertx.RaftEvent.Isolated;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.Turnover;
import io.rafty.vertx.sim.invariant.Observer;
import io.vertx.core.Future;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers come and go, and the leader decides who votes. {@link Turnover} checks the times and the voters. */
@Simulated
class TurnoverTest {

  private static final int SEEDS = Depth.seedCount(3, 10);

  private Turnover run;
  private SimCluster cluster;

  private void start(int size) {
    run = new Turnover(0, Plant.NONE, size);
    cluster = run.cluster();
  }

  private Configuration members() {
    return run.leader().state().configuration();
  }

  private SimServer one(Role role) {
    return run.members().stream().filter(each -> each.running() && each.state().role() == role).findFirst()
      .orElseThrow();
  }

  private List<Boolean> isolations(SimServer server) {
    return run.events().stream().filter(event -> event instanceof Isolated && event.nodeId().equals(server.id()))
      .map(event -> ((Isolated) event).isolated()).toList();
  }

  @Test
  @Tag("full")
  void serversComeAndGoAtRandom() {
    Depth.seeds(SEEDS).forEach(seed -> {
      assertDoesNotThrow(() -> Turnover.calm(seed, Plant.NONE), "calm seed " + seed);
      assertDoesNotThrow(() -> Turnover.stormy(seed, Plant.NONE), "stormy seed " + seed);
    });
  }

  @Test
  void theVotersGrowByOddNumbersUpToTheLimit() {
    start(1);
    for (int voters : List.of(2, 3, 3, 5, 5, 5)) {
      run.join(1);
      cluster.run(TIMEOUT);
      assertEquals(voters, members().voters().size());
      assertTrue(members().enoughVoters(5));
    }
  }

  @Test
  @Tag("full")
  void anySubsetMayLeaveAtOnce() {
    for (int size = 1; size <= 6; size++) {
      for (long subset = 1; subset < 1 << size; subset++) {
        start(size);
        run.leave(BitSet.valueOf(new long[] {subset}).stream().mapToObj(run.members()::get).toList());
      }
    }
  }

  @Test
  void fourMembersSurviveTheDeathsOfTwoLeaders() {
    start(4);
    for (int death = 0; death < 2; death++) {
      run.leader().crash();
      cluster.run(5 * TIMEOUT);
    }
    cluster.await(run.leader().node().read(KvCommand.CODEC.encode(KvCommand.get("k"))));
  }

  @Test
  void aRemovalThatWouldCostTheMajorityIsRejected() {
    start(3);
    one(Role.FOLLOWER).crash();
    Future<Configuration> removal = run.leader().node().remove(one(Role.FOLLOWER).id());
    cluster.runUntil("an answer", 10 * TIMEOUT, removal::isComplete);
    assertInstanceOf(RejectedException.class, removal.cause());
    assertEquals(3, members().voters().size());
  }

  @Test
  void aServerThatCannotReachTheOthersStopsInTimeAndSaysSo() {
    start(3);
    SimServer leaver = one(Role.FOLLOWER);
    cluster.isolate(leaver.id());
    Future<Void> left = leaver.node().leave(300);
    cluster.runUntil("it gives up", 310, left::isComplete);
    assertInstanceOf(UnknownOutcomeException.class, left.cause());
    assertFalse(leaver.state().running());
  }

  @Test
  void aServerThatNobodyKnowsOnlyStops() {
    start(1);
    SimServer stranger = cluster.add("stranger", List.of("nowhere"));
    cluster.await(stranger.start());
    cluster.runUntil("it has left", ROUND_TRIPS, stranger.node().leave(TIMEOUT)::succeeded);
  }

  @Test
  @Tag("full")
  void aServerMayLeaveAtAnyMomentOfJoining() {
    for (int micros = 0; micros < 15_000; micros += 500) {
      start(2);
      SimServer visitor = cluster.add("visitor", List.of(run.leader().address()));
      cluster.await(visitor.start());
      cluster.runMicros(micros);
      cluster.runUntil("it has left after " + micros, ROUND_TRIPS, run.leave(visitor, TIMEOUT)::succeeded);
      cluster.run(300);
      assertEquals(Optional.empty(), members().member("visitor"));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "0, 5"})
  @Tag("full")
  void aLeaderThatLeavesPassesItsVoteOnWhateverTheLimit(int maxVoters, int voters) {
    cluster = SimCluster.of(1).limits(options -> options.setMaxVoters(maxVoters)).start("0");
    IntStream.rangeClosed(1, 5).forEach(id -> cluster.add("" + id, List.of("0")).start());
    cluster.run(3 * TIMEOUT);
    Future<Void> left = cluster.server("0").node().leave(TIMEOUT);
    cluster.runUntil("another server leads", ROUND_TRIPS, () -> left.succeeded() && cluster.leader().isPresent());
    assertEquals(voters, cluster.leader().orElseThrow().state().configuration().voters().size());
  }

  @Test
  void aMinorityReportsItsIsolationAndItsEnd() {
    start(4);
    List<SimServer> minority = List.of(run.leader(), one(Role.LEARNER));
    List<SimServer> majority = run.members().stream().filter(each -> !minority.contains(each)).toList();
    cluster.partition(minority.stream().map(SimServer::id).toList(), majority.stream().map(SimServer::id).toList());
    cluster.run(3 * TIMEOUT + 200);
    minority.forEach(server -> assertEquals(Optional.empty(), server.state().leaderId()));
    minority.forEach(server -> assertEquals(List.of(true), isolations(server)));
    cluster.heal();
    cluster.run(200);
    minority.forEach(server -> assertEquals(List.of(true, false), isolations(server)));
    majority.forEach(server -> assertEquals(List.of(), isolations(server)));
  }

  @Test
  void aNewServerTakesTheAddressOfADeadOneWithoutATimeout() {
    start(4);
    SimServer dead = one(Role.FOLLOWER);
    dead.kill();
    String address = dead.address();
    dead.moveTo("nowhere");
    SimServer heir = cluster.add("heir", List.of(run.leader().address()));
    heir.moveTo(address);
    heir.start();
    cluster.runUntil("it is a member", 200, () -> heir.state().configuration().member("heir").isPresent());
    assertEquals(3, cluster.await(heir.node().remove(dead.id())).voters().size());
  }

  @Test
  @Tag("full")
  void aHundredJoinAndLeaveAtOnceAndTheirReadsCostLearnersNothing() {
    start(100);
    SimServer learner = one(Role.LEARNER);
    AtomicInteger messages = new AtomicInteger();
    cluster.watch(new Observer() {
      @Override
      public void request(SimServer from, SimServer to, Object message) {
        messages.addAndGet(to == learner ? 1 : 0);
      }
    });
    long began = cluster.world().millis();
    run.members().forEach(each -> cluster.await(each.node().read(KvCommand.CODEC.encode(KvCommand.get("k")))));
    long heartbeats = 1 + (cluster.world().millis() - began) / RaftOptions.DEFAULT_HEARTBEAT_INTERVAL;
    assertTrue(messages.get() <= heartbeats, messages + " messages");
    run.leave(run.members());
  }

  @Test
  void aServerThatLeavesRightAfterLosingItsDiskTakesItsOldMembershipAlong() {
    SimCluster cluster = SimCluster.of(1).start("1", "2", "3");
    cluster.run(5_000);
    SimServer leader = cluster.leader().orElseThrow();
    SimServer wiped = cluster.server(leader.id().equals("1") ? "2" : "1");
    wiped.wipe();
    wiped.start();
    cluster.run(300);
    cluster.await(wiped.leave(10_000));
    assertEquals(Optional.empty(), leader.state().configuration().member(wiped.id()));
  }
}
