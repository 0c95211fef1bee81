package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.internal.memory.EventMemory;
import io.rafty.vertx.scenario.SimulatedHeaps;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The events of all groups of a server share its heap, and no event that a consumer needs is dropped. */
@Simulated
class EventShareTest {

  private static final List<String> SERVERS = List.of("a", "b", "c");
  private static final long MIB = 1 << 20;
  /** With this heap, the share for events is 2 MiB, and a single service may borrow 4 MiB more. */
  private static final long SMALL_HEAP = 32 * MIB;
  private static final int EVENT_BYTES = 20_000;

  record Room(List<String> texts) {
  }

  record Said(long id, String text) {
  }

  record Say(int times, String letter) implements Command<List<Long>> {
  }

  record Confirm() implements Command<Void> {
  }

  record Remind(int count) implements Command<Void> {
  }

  record Store(int letters) implements Command<Void> {
  }

  private static final Service<Room, Said> ROOM = Service.create("room", Room.class, Said.class)
    .command(Say.class, (room, say, step) -> IntStream.range(0, say.times).mapToObj(each -> {
      long id = step.newId();
      step.emit(new Said(id, say.letter.repeat(EVENT_BYTES)));
      return id;
    }).toList())
    .command(Confirm.class, (room, confirm, step) -> {
      step.emit(new Said(step.newId(), ""));
      return null;
    })
    .command(Remind.class, (room, remind, step) -> {
      IntStream.range(0, remind.count)
        .forEach(each -> step.schedule("reminder " + each, Duration.ofMillis(each), new Say(1, "x")));
      return null;
    })
    .command(Store.class, (room, store, step) -> {
      room.texts.add("x".repeat(store.letters));
      return null;
    });

  private final SimulatedHeaps heaps = new SimulatedHeaps();
  private final List<Group> groups = new ArrayList<>();

  private final class Group {

    private final SimCluster cluster;
    private final Set<Long> acknowledged = new TreeSet<>();
    private final Set<Long> consumed = new TreeSet<>();
    private final Service<Room, Said> withConsumer = ROOM.consumer("mail", (said, key) -> consume(said));
    private Service<Room, Said> code;
    private boolean receiverWorks;
    private boolean confirms;

    private Group(long seed, boolean hasConsumer) {
      this.code = hasConsumer ? withConsumer : ROOM;
      this.cluster = SimCluster.of(seed).unwrapped().plant(heaps).machines(() -> code.newMachine())
        .limits(options -> options.setSessionTimeout(600_000).setMaxCommandBytes(1 << 20));
    }

    private Future<?> consume(Said said) {
      Future<?> work = !receiverWorks ? Future.failedFuture("down")
        : confirms && !said.text.isEmpty() ? node().request(new Confirm()) : Future.succeededFuture();
      return work.onSuccess(done -> consumed.add(said.id));
    }

    private SimServer server() {
      return cluster.leader().orElseGet(() -> cluster.servers().stream().filter(SimServer::running).findFirst().get());
    }

    private ServiceNode<Said> node() {
      return ROOM.on(server().node());
    }

    private Future<List<Long>> say(int times) {
      return node().request(new Say(times, "x")).onSuccess(acknowledged::addAll);
    }

    /** Emits events until a command is rejected, and returns the rejection. */
    private Throwable fill() {
      Future<?> last = Future.succeededFuture();
      for (int i = 0; i < 500 && last.succeeded(); i++) {
        last = ended(say(5));
      }
      return last.cause();
    }

    private long keptEvents(String server) {
      var page = cluster.server(server).machine().changesAfter(0).result();
      return page.last() - page.first() + 1;
    }

    private List<String> conditions(String server) {
      return cluster.server(server).node().conditions().stream().map(NodeCondition::kind).toList();
    }
  }

  private void start(long seed, int withConsumers, int without, long... heapSizes) {
    IntStream.range(0, 3).forEach(i -> heaps.reset(SERVERS.get(i), heapSizes[Math.min(i, heapSizes.length - 1)]));
    IntStream.range(0, withConsumers + without).forEach(i -> groups.add(new Group(100 * seed + i, i < withConsumers)));
    groups.forEach(group -> group.cluster.start("a", "b", "c"));
    run(5_000);
  }

  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      groups.forEach(group -> group.cluster.run(50));
    }
  }

  private void runUntil(String what, BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertTrue(step < 10_000, what);
      run(50);
    }
  }

  private <T> Future<T> ended(Future<T> request) {
    runUntil("a response", request::isComplete);
    return request;
  }

  private void restart(String server, long heap, long downMillis) {
    groups.forEach(group -> group.cluster.server(server).kill());
    heaps.reset(server, heap);
    run(downMillis);
    groups.forEach(group -> group.cluster.server(server).start());
  }

  private EventMemory events(String server) {
    return heaps.of(server).events();
  }

  @Test
  void groupsWithoutConsumersDropTheirOldestEventsAndAreNeverRejected() {
    start(1, 0, 4, SMALL_HEAP);

    for (Group group : groups) {
      IntStream.range(0, 20).forEach(each -> assertTrue(ended(group.say(8)).succeeded()));
    }
    run(5_000);

    for (String server : SERVERS) {
      List<Long> kept = groups.stream().map(group -> group.keptEvents(server)).sorted().toList();
      // only the largest service may borrow beyond the share, and no group is left with only its minimum
      assertTrue(EVENT_BYTES * (kept.get(0) + kept.get(1) + kept.get(2)) <= 2 * MIB && kept.get(0) >= 20,
        kept::toString);
    }
  }

  @Test
  @Tag("full")
  void aSingleServiceKeepsMoreThanTheShareUntilTheStateNeedsTheHeap() {
    start(2, 0, 1, SMALL_HEAP);
    Group group = groups.get(0);

    IntStream.range(0, 10).forEach(each -> ended(group.say(20)));
    assertEquals(200, group.keptEvents(group.server().id()));

    IntStream.range(0, 10).forEach(each -> assertTrue(ended(group.node().request(new Store(400_000))).succeeded()));
    run(1_000);
    SERVERS.forEach(server -> assertEquals(110, group.keptEvents(server), 10));
  }

  @Test
  @Tag("full")
  void aTextOutsideLatin1CountsWithItsSizeOnTheHeap() {
    start(3, 0, 1, SMALL_HEAP);

    ended(groups.get(0).node().request(new Say(10, "€")));
    run(1_000);

    assertEquals(20 * EVENT_BYTES, events("a").bytes(), 2_000);
  }

  @Test
  @Tag("full")
  void theVoterWithTheSmallestHeapLimitsAllBacklogsButEachGroupKeepsItsMinimum() {
    start(4, 4, 1, 1024 * MIB);
    String small = SERVERS.stream().filter(id -> !groups.get(0).server().id().equals(id)).findFirst().orElseThrow();
    restart(small, SMALL_HEAP, 0);
    run(5_000);

    for (Group stuck : groups.subList(0, 3)) {
      RejectedException rejection = assertInstanceOf(RejectedException.class, stuck.fill());
      assertEquals(OverloadCause.CONSUMER, rejection.overloadCause());
      assertTrue(rejection.getMessage().contains("on server '" + small + "'"), rejection::getMessage);
    }
    run(1_000);
    assertTrue(events(small).backlogBytes() < 7 * MIB, events(small).backlogBytes() + " bytes");
    assertTrue(groups.get(0).conditions(small).contains("backlog-full"));

    Group healthy = groups.get(3);
    healthy.receiverWorks = true;
    for (int i = 0; i < 20; i++) {
      assertTrue(ended(healthy.say(5)).succeeded() && ended(groups.get(4).say(20)).succeeded());
      run(1_000);
    }
    assertEquals(healthy.acknowledged, healthy.consumed);

    groups.forEach(group -> group.receiverWorks = true);
    runUntil("the backlogs are empty", () -> events(small).backlogBytes() == 0);
    run(2_000);
    assertFalse(groups.get(0).conditions(small).contains("backlog-full"));
    groups.forEach(group -> assertTrue(ended(group.say(5)).succeeded()));
  }

  @Test
  @Tag("full")
  void aConsumerThatEmitsDoesNotWaitForAGroupWhoseTimersHaveTakenAllRoom() {
    start(5, 3, 0, SMALL_HEAP);
    Group waiting = groups.get(0);
    IntStream.range(0, 12).forEach(each -> assertTrue(ended(waiting.say(5)).succeeded()));
    groups.subList(1, 3).forEach(group -> ended(group.node().request(new Remind(500))));
    run(10_000);
    assertTrue(events("a").backlogBytes() < 8 * MIB && ended(waiting.say(1)).failed());

    waiting.confirms = true;
    waiting.receiverWorks = true;

    runUntil("the consumer has all events", () -> waiting.consumed.containsAll(waiting.acknowledged));
  }

  /**
   * The groups of a restarted server replay their logs one after the other. A group that has borrowed heap meanwhile
   * gives it back only at its next tick.
   */
  private void checkEventBytes(String server) {
    assertTrue(events(server).backlogBytes() < 8 * MIB, events(server).backlogBytes() + " bytes of backlogs");
    if (events(server).bytes() >= 8 * MIB) {
      run(2 * new RaftOptions().getHeartbeatInterval());
    }
    assertTrue(events(server).bytes() < 8 * MIB, events(server).bytes() + " bytes");
  }

  static LongStream seeds() {
    return Depth.seeds(Depth.seedCount(1, 3, 100)).asLongStream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void noNeededEventIsLostUnderCrashesSnapshotsAndCodeWithoutTheConsumer(long seed) {
    RandomGenerator dice = new SplittableRandom(seed);
    start(seed, 3, 1, SMALL_HEAP);
    List<Group> consuming = groups.subList(0, 3);
    consuming.forEach(group -> runUntil("the consumer has a position", () -> ended(group.say(1)).succeeded()));

    for (int round = 0; round < 150; round++) {
      Group group = groups.get(dice.nextInt(groups.size()));
      switch (dice.nextInt(20)) {
        case 0 -> restart(SERVERS.get(dice.nextInt(3)), SMALL_HEAP, dice.nextInt(3_000));
        case 1 -> group.server().node().snapshot();
        case 2 -> group.receiverWorks = dice.nextInt(4) == 0;
        case 3 -> group.code = consuming.contains(group) && dice.nextBoolean() ? group.withConsumer : ROOM;
        default -> group.say(1 + dice.nextInt(10));
      }
      run(dice.nextInt(400));
      SERVERS.forEach(this::checkEventBytes);
    }

    for (Group group : consuming) {
      group.code = group.withConsumer;
      group.receiverWorks = true;
    }
    SERVERS.forEach(server -> restart(server, SMALL_HEAP, 0));
    runUntil("the consumers have all events",
      () -> consuming.stream().allMatch(group -> group.consumed.containsAll(group.acknowledged)));
    assertTrue(consuming.stream().mapToLong(group -> group.acknowledged.size()).sum() > 80);
  }
}
