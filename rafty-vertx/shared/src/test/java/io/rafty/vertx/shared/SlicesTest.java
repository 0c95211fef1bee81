package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.state.WorkSlicer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Work that grows with the data is done in slices, and gives the same results as without pauses. All other work is
 * independent of the size of the data.
 */
class SlicesTest {

  private static final int MANY = 3 * 4_096;

  private final PassingTime clock = new PassingTime();
  private final Shared unpaused = new Shared();
  private final Shared shared = new Shared();
  private boolean pausing;

  SlicesTest() {
    shared.machine = SharedStateMachine.create(new WorkSlicer(() -> Optional.<Env>of(clock).filter(env -> pausing)));
  }

  private void inBoth(Consumer<Shared> commands) {
    List.of(unpaused, shared).forEach(commands);
  }

  private void fill(long ttl, long lease) {
    inBoth(each -> IntStream.range(0, MANY).forEach(i -> each.put("m", "k" + i, "v", ttl, lease)));
  }

  /** Lets the work run to its end, and returns the number of its pauses. */
  private int pauses(Supplier<Future<?>> work) {
    pausing = true;
    Future<?> done = work.get();
    int pauses = 0;
    for (; !done.isComplete(); pauses++) {
      clock.pass(1);
    }
    pausing = false;
    assertTrue(done.succeeded(), () -> "failed: " + done.cause());
    return pauses;
  }

  private int pausesOf(long time, Command command) {
    Buffer expected = unpaused.at(time).apply(command).encode();
    int pauses = pauses(() -> shared.machine.apply(0, time, command.encode()).expecting(expected::equals));
    assertEquals(unpaused.snapshot(), shared.snapshot());
    return pauses;
  }

  @Test
  @Tag("full")
  void aLargeMapIsClearedInSlices() {
    fill(0, 0);
    assertTrue(pausesOf(1_000, new Command.Clear("m")) >= 3);
  }

  @Test
  @Tag("full")
  void entriesThatExpireTogetherGoInSlicesBeforeTheCommand() {
    fill(100, 0);
    assertTrue(pausesOf(2_000, new Command.Put("m", "k7", Condition.ABSENT, 0, 0, Buffer.buffer())) >= 3);
  }

  @Test
  @Tag("full")
  void theLocksOfALeaseGoInSlices() {
    inBoth(each -> {
      long lease = each.open(100);
      IntStream.range(0, MANY).forEach(i -> each.acquire(lease, "l" + i));
    });
    assertTrue(pausesOf(2_000, new Command.Tick()) >= 3);
  }

  @Test
  @Tag("full")
  void aSnapshotShowsItsMomentAndIsWrittenAndRestoredInSlices() {
    fill(0, 0);
    ChunkSource chunks = shared.machine.snapshot().result().orElseThrow();
    shared.apply(new Command.Clear("m"));
    Buffer written = Buffer.buffer();

    assertTrue(pauses(() -> chunks.forEach(written::appendBuffer)) >= 3);
    assertEquals(unpaused.snapshot(), written);
    assertTrue(pauses(() -> shared.machine.restore(1, Shared.cut(written, 1))) >= 3);
    assertEquals(written, shared.snapshot());
  }

  @Test
  void aSnapshotStaysAheadOfLargeCommands() {
    String large = "v".repeat(200_000);
    IntStream.range(0, 32).forEach(i -> shared.put("m", "k" + i, large));
    ChunkSource unhurried = shared.machine.snapshot().result().orElseThrow();
    assertTrue(pauses(() -> unhurried.forEach(chunk -> { })) >= 3);
    ChunkSource hurried = shared.machine.snapshot().result().orElseThrow();

    IntStream.range(0, 4).forEach(i -> shared.put("m", "k" + i, large));

    assertEquals(0, pauses(() -> hurried.forEach(chunk -> { })));
  }

  @Test
  void manyWatchersOfOneEntryAreAnsweredInSlices() {
    List<Future<SharedReply>> watchers = IntStream.range(0, 2_000)
      .mapToObj(poller -> shared.ask(new Query.Changes(poller, 0, "m", "k"))).toList();

    assertTrue(pausesOf(1_000, new Command.Put("m", "k", Condition.ANY, 0, 0, Buffer.buffer())) >= 3);
    watchers.forEach(watcher -> assertEquals(1, watcher.result().changes().size()));
  }

  @Test
  void aChangeVisitsOnlyTheWatchersOfItsPrefixes() {
    Map<String, Future<SharedReply>> watchers = new TreeMap<>();
    Stream.concat(Stream.of(""), IntStream.range(0, 5_000).mapToObj(Integer::toString))
      .forEach(prefix -> watchers.put(prefix, shared.ask(new Query.Changes(watchers.size(), 0, "m", prefix))));

    assertEquals(0, pausesOf(1_000, new Command.Put("m", "30775", Condition.ANY, 0, 0, Buffer.buffer())));
    watchers.values().removeIf(watcher -> !watcher.isComplete());
    assertEquals(List.of("", "3", "30", "307", "3077"), List.copyOf(watchers.keySet()));
  }

  @Test
  void aReleaseVisitsOnlyTheNextWaiter() {
    inBoth(each -> {
      long lease = each.open(100);
      IntStream.rangeClosed(1, 1_000).forEach(ticket -> each.acquire(lease, ticket, "l", 1));
    });
    List<Future<SharedReply>> waiters = IntStream.rangeClosed(2, 1_000)
      .mapToObj(ticket -> shared.ask(new Query.Token(ticket, new ClaimId(1, ticket, "l"), 0))).toList();

    assertEquals(0, pausesOf(1_000, new Command.Release(new ClaimId(1, 1, "l"))));
    assertEquals(waiters.subList(0, 1), waiters.stream().filter(Future::isComplete).toList());
  }
}
