package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that has rejected a command for an unreached version hands over to a voter with the old code. */
@Simulated
class OldCodeHandoverTest {

  record Place(boolean isGuarded) implements Command<Long> {
  }

  record PlaceLater() implements Command<Void> {
  }

  record Count() implements Query<Integer> {
  }

  static final class Old {

    record Order(long id) {
    }

    record Shop(Map<Long, Order> orders) {
    }

    private Old() {
    }
  }

  record Order(long id, @Since(1) Optional<String> voucher) {
  }

  record Shop(Map<Long, Order> orders) {
  }

  private static final Service<Old.Shop, Void> OLD = Service.create("shop", Old.Shop.class)
    .command(Place.class, (shop, place, step) -> {
      long id = step.newId();
      shop.orders.put(id, new Old.Order(id));
      return id;
    })
    .query(Count.class, (shop, count, now) -> shop.orders.size());
  private static final Service<Shop, Void> NEW = Service.create("shop", Shop.class)
    .command(Place.class, (shop, place, step) -> {
      long id = step.newId();
      shop.orders.put(id, new Order(id, Optional.of("gift").filter(any -> !place.isGuarded || step.version() >= 1)));
      return id;
    })
    .command(PlaceLater.class, (shop, later, step) -> {
      step.schedule("order", Duration.ofMillis(100), new Place(false));
      return null;
    })
    .query(Count.class, (shop, count, now) -> shop.orders.size());
  private static final UnaryOperator<RaftOptions> NEW_CODE_PREFERRED =
    options -> options.setPriority(Map.of("a", 2, "b", 1).getOrDefault(options.getNodeId(), 0));

  private final Map<String, Service<?, Void>> codes = new HashMap<>();
  private SimCluster sim;
  private boolean losesHandovers;
  private int lostHandovers;

  /** Removes the request to take over from a leader's messages. */
  private final class LostHandovers implements Plant {

    @Override
    @SuppressWarnings("unchecked") // the message is replaced by one of the same class
    public <T> T request(String from, String to, T message) {
      if (!losesHandovers || !(message instanceof AppendEntries append) || !append.timeoutNow()) {
        return message;
      }
      lostHandovers++;
      return (T) new AppendEntries(append.clusterId(), append.to(), append.term(), append.leaderId(),
        append.prevLogIndex(), append.prevLogTerm(), append.entries(), append.leaderCommit(), false,
        append.timeoutFactor());
    }
  }

  /** Starts 'a', 'b' and 'c' with the old code, upgrades 'a' and 'b', and lets 'a' lead. */
  private void deployToTwo(UnaryOperator<RaftOptions> options) {
    begin(1, List.of("a", "b", "c"), options);
    List.of("a", "b").forEach(id -> start(id, NEW));
    sim.run(5_000);
    sim.await(leader().node().transferLeadership("a"));
  }

  private void begin(long seed, List<String> ids, UnaryOperator<RaftOptions> options) {
    sim = SimCluster.of(seed).plant(new LostHandovers()).unwrapped().withUnfitCode().limits(options);
    ids.forEach(id -> sim.add(id, ids));
    ids.forEach(id -> start(id, OLD));
    sim.run(5_000);
    sim.await(place(true));
  }

  private void start(String id, Service<?, Void> code) {
    sim.server(id).kill();
    codes.put(id, code);
    sim.machines(code::newMachine);
    sim.server(id).start();
  }

  private SimServer leader() {
    return Story.leader(sim);
  }

  private Future<Long> place(boolean isGuarded) {
    return OLD.on(leader().node()).request(new Place(isGuarded));
  }

  private void assertRejected() {
    Throwable failure = sim.await(place(false).<Throwable>map(id -> null).otherwise(cause -> cause));
    assertEquals(OverloadCause.UPGRADE, assertInstanceOf(RejectedException.class, failure).overloadCause());
  }

  /** Runs for the given time, and returns the leader of each term that begins or continues meanwhile. */
  private List<String> leadersWithin(long millis) {
    List<String> leaders = new ArrayList<>();
    long term = 0;
    for (long end = sim.world().millis() + millis; sim.world().millis() < end; sim.run(10)) {
      SimServer leader = leader();
      if (leader.state().term() != term) {
        term = leader.state().term();
        leaders.add(leader.id());
      }
    }
    return leaders;
  }

  private int reachedVersion() {
    return sim.await(OLD.on(leader().node()).reachedVersion());
  }

  @Test
  void theOldCodeTakesOverAndKeepsTheLeadershipUntilTheVersionIsReached() {
    deployToTwo(NEW_CODE_PREFERRED);
    assertRejected();
    assertEquals(List.of("a", "c"), leadersWithin(600));
    assertEquals(2, sim.await(place(false)));
    assertEquals(List.of("c"), leadersWithin(25_000));

    start("c", NEW);
    sim.run(5_000);
    assertEquals("a", leader().id());
    assertEquals(1, reachedVersion());
    assertEquals(3, sim.await(place(false)));
  }

  @Test
  void aRejectionLeavesTheIdempotencyKeyUnused() {
    deployToTwo(options -> options);
    sim.server("c").kill();
    Future<Long> rejected = NEW.on(sim.server("b").node()).request("key", new Place(false));
    sim.runUntil("the rejection", 10_000, rejected::isComplete);
    assertEquals(OverloadCause.UPGRADE, assertInstanceOf(RejectedException.class, rejected.cause()).overloadCause());
    start("c", NEW);
    sim.run(5_000);
    assertEquals(2, sim.await(NEW.on(sim.server("b").node()).request("key", new Place(false))));
  }

  @Test
  void guardedCodeFollowsThePriorities() {
    deployToTwo(NEW_CODE_PREFERRED);
    sim.await(place(true));
    sim.await(leader().node().transferLeadership("c"));
    assertEquals(List.of("c", "a"), leadersWithin(10_000));
  }

  @Test
  void aRollbackEndsTheExclusionButARestartDoesNot() {
    deployToTwo(NEW_CODE_PREFERRED);
    assertRejected();
    sim.run(1_000);
    start("a", NEW);
    assertEquals(List.of("c"), leadersWithin(10_000));
    start("a", OLD);
    assertEquals(List.of("c", "a"), leadersWithin(5_000));
    sim.await(place(false));
  }

  @Test
  void balancingMovesNoLeadershipToTheNewCode() {
    deployToTwo(options -> options);
    assertRejected();
    sim.run(2_000);
    for (String id : List.of("a", "b")) {
      ((LocalNode) leader().node()).lessBusy(id);
      assertEquals(List.of("c"), leadersWithin(2_000));
    }
    start("c", NEW);
    sim.run(5_000);
    sim.await(leader().node().transferLeadership("c"));
    sim.run(1_000);
    ((LocalNode) leader().node()).lessBusy("a");
    assertEquals(List.of("c", "a"), leadersWithin(2_000));
  }

  @Test
  void anIdleGroupHandsOverAsQuickly() {
    deployToTwo(options -> options.setIdleSlowdown(20));
    sim.run(20_000);
    assertRejected();
    assertEquals(List.of("a", "c"), leadersWithin(600));
  }

  @Test
  void theLeaderServesWhileTheOldVoterIsDownAndHandsOverWhenItReturns() {
    deployToTwo(options -> options);
    sim.server("c").kill();
    for (int i = 0; i < 10; i++) {
      assertRejected();
      sim.await(place(true));
      assertEquals(List.of("a"), leadersWithin(3_000));
    }
    assertEquals(0, reachedVersion());
    start("c", OLD);
    assertEquals(List.of("a", "c"), leadersWithin(5_000));
    assertEquals(11, sim.await(OLD.on(leader().node()).read(new Count())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"readReplica", "paused", "disconnected"})
  void noHandoverGoesToAnOldServerThatCouldNotLead(String flaw) {
    deployToTwo(options -> options.setReadReplica(options.getNodeId().equals("c") && flaw.equals("readReplica")));
    if (flaw.equals("paused")) {
      sim.server("c").pause();
    } else if (flaw.equals("disconnected")) {
      sim.network().cut("c", "a");
    }
    assertRejected();
    for (int i = 0; i < 100; i++) {
      Future<Long> guarded = place(true);
      assertEquals(List.of("a"), leadersWithin(100));
      assertTrue(guarded.succeeded(), "no transfer delays a command");
    }
  }

  @Test
  void aWitnessDoesNotTakeOver() {
    begin(1, List.of("a", "b", "c", "d", "w"), options -> options.setWitness(options.getNodeId().equals("w")));
    sim.server("d").kill();
    List.of("a", "b", "c").forEach(id -> start(id, NEW));
    sim.run(5_000);
    assertRejected();
    assertEquals(1, leadersWithin(15_000).size());
  }

  /** A leader with a forgotten {@code @Since} would record its schema after 20 attempts. */
  @Test
  @Tag("full")
  void afterManyFailedHandoversTheLeaderServesAndARollbackIsPossible() {
    deployToTwo(options -> options);
    losesHandovers = true;
    assertRejected();
    for (long end = sim.world().millis() + 130_000; sim.world().millis() < end; ) {
      sim.await(place(true));
      assertEquals(List.of("a"), leadersWithin(300));
    }
    assertTrue(lostHandovers > 20);
    assertEquals(0, reachedVersion());
    losesHandovers = false;
    List.of("a", "b").forEach(id -> start(id, OLD));
    sim.run(5_000);
    sim.await(place(false));
    sim.servers().forEach(server -> assertEquals(List.of(), server.node().conditions()));
  }

  @Test
  void aWaitingTimerRunsOnTheOldCodeAndNeedsNoAttention() {
    deployToTwo(options -> options);
    sim.server("c").kill();
    sim.await(NEW.on(leader().node()).request(new PlaceLater()));
    sim.run(20_000);
    List<String> conditions = leader().node().conditions().stream().map(NodeCondition::kind).toList();
    assertTrue(conditions.contains("timers-postponed"), conditions::toString);
    assertFalse(conditions.contains("timer-failed") || conditions.contains("timers-late"), conditions::toString);
    assertEquals(1, sim.await(OLD.on(leader().node()).read(new Count())));
    start("c", OLD);
    assertEquals(List.of("a", "c"), leadersWithin(5_000));
    assertEquals(2, sim.await(OLD.on(leader().node()).read(new Count())));
  }

  /** Whatever has happened, the leadership comes to rest, and with the old code if a voter still has that code. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("full")
  void afterRandomRestartsTheLeadershipRestsWithTheOldCode(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> ids = List.of("a", "b", "c", "d", "e");
    Map<String, Integer> priorities = new HashMap<>();
    ids.forEach(id -> priorities.put(id, random.nextInt(3)));
    begin(seed, ids, options -> options.setPriority(priorities.get(options.getNodeId())));
    for (int round = 0; round < 8; round++) {
      start(ids.get(random.nextInt(4)), random.nextInt(4) == 0 ? OLD : NEW);
      sim.run(random.nextInt(3_000));
      leader().node().transferLeadership(ids.get(random.nextInt(5)));
      for (int i = 0; i < 40; i++) {
        place(false);
        sim.run(200);
      }
      sim.await(place(false));
      assertEquals(1, leadersWithin(5_000).size());
      assertEquals(OLD, codes.get(leader().id()));
    }
  }
}
