package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Depth;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.RandomHandler.Tree;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader that keeps the writes of its handlers in its state must never differ from a server that decodes each entry.
 */
class UncommittedStateTest {

  /** A record whose constructor changes some values each time they are read. */
  record Drifting(int value) {
    Drifting {
      value += value % 7 == 1 ? 7 : 0;
    }
  }

  record Plain(String text, Optional<Drifting> drifting, double share, @Since(1) long later) {
  }

  record State(List<String> padding, Tree tree, Map<BigDecimal, Plain> inexact, Map<Integer, Plain> exact,
               List<Drifting> list) {
  }

  record Nested(long seed) implements Command<Void> {
  }

  record Flat(long seed) implements Command<String> {
  }

  record Pad() implements Command<Void> {
  }

  private record Entry(Command<?> command, CommandHandlerOutcome outcome) {
  }

  private static final Service<State, String> SERVICE = Service.create("pending", State.class, String.class)
    .command(Pad.class, (state, pad, step) -> {
      IntStream.range(0, 80).forEach(each -> state.padding.add("x".repeat(500)));
      return null;
    })
    .command(Nested.class, (state, nested, step) -> {
      RandomHandler.run(state.tree, nested.seed);
      return null;
    })
    .command(Flat.class, UncommittedStateTest::flat);

  private final Replica<State> leader = new Replica<>(SERVICE);
  /** The reference replica, which evaluates each command alone, and then decodes the command's entry. */
  private final Replica<State> model = new Replica<>(SERVICE);
  private final Deque<Entry> log = new ArrayDeque<>();
  private ChunkSource chunks;
  private Buffer expectedSnapshot;
  private Buffer snapshot;

  private static String flat(State state, Flat flat, Step<String> step) {
    RandomGenerator random = new SplittableRandom(flat.seed);
    String seen = state.inexact + " " + state.exact + " " + state.list + " " + step.newId();
    for (int left = random.nextInt(4); left > 0; left--) {
      int number = random.nextInt(3);
      BigDecimal key = BigDecimal.valueOf(number).setScale(random.nextInt(2));
      switch (random.nextInt(11)) {
        case 0 -> state.inexact.put(key, plain(random));
        case 1 -> state.inexact.remove(key);
        case 2, 3 -> state.exact.put(number, plain(random));
        case 4 -> state.exact.remove(number);
        case 5 -> state.list.add(new Drifting(random.nextInt(30)));
        case 6 -> state.list.removeIf(any -> random.nextBoolean());
        case 7, 8 -> step.schedule("t" + number, Duration.ofHours(1 + random.nextInt(5)), flat);
        case 9 -> step.cancel("t" + number);
        default -> step.emit(seen);
      }
    }
    if (random.nextInt(10) == 0) {
      throw new IllegalStateException("planned");
    }
    return seen;
  }

  private static Plain plain(RandomGenerator random) {
    Optional<Drifting> drifting = Optional.of(new Drifting(random.nextInt(30))).filter(any -> random.nextBoolean());
    return new Plain("é\"\ud83d".substring(0, random.nextInt(4)), random.nextInt(9) == 0 ? null : drifting,
      List.of(-0.0, 0.1, Double.NaN).get(random.nextInt(3)), random.nextInt(2));
  }

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 12, 120));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void theLeaderEqualsAServerThatDecodesEverything(int seed) {
    RandomGenerator random = new SplittableRandom(seed);
    model.apply(leader.commit(new Pad()));
    for (int round = 0; round < 600; round++) {
      // odd seeds never read the state, so that many entries stay uncommitted
      int action = random.nextInt(seed % 2 == 0 ? 100 : 92);
      if (round == 300) {
        leader.machine.versionReached(1);
        model.machine.versionReached(1);
        log.clear();
      } else if (action < 35 && (log.isEmpty() || leader.machine.hasUncommittedWrites())) {
        evaluateBatch(random);
      } else if (action < 88) {
        commitOldest();
      } else if (action == 88) {
        applyEntryOfAnotherLeader(random);
      } else if (action < 92) {
        continueSnapshot();
      } else if (action == 92) {
        assertEquals(model.machine.stateDigest().result(), leader.machine.stateDigest().result());
      } else {
        assertEquals(describe(model.state()), describe(leader.state()));
      }
      assertSameStatus();
    }
    assertEquals(model.snapshot().toString(), leader.snapshot().toString());
    assertEquals(leader.restored().machine.heapBytes(), leader.settledHeapBytes());
  }

  private static String describe(State state) {
    return state.inexact + " " + state.exact + state.list + RandomHandler.describe(state.tree);
  }

  private void evaluateBatch(RandomGenerator random) {
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      Command<?> command = random.nextBoolean() ? new Nested(random.nextLong()) : new Flat(random.nextLong());
      log.add(new Entry(command, leader.evaluate(command)));
    }
    leader.machine.endBatch();
  }

  private void commitOldest() {
    Entry entry = log.poll();
    if (entry != null) {
      CommandHandlerOutcome alone = commitOnModel(entry.command);
      assertEquals(alone.result() + new String(alone.writes(), StandardCharsets.UTF_8),
        entry.outcome.result() + new String(entry.outcome.writes(), StandardCharsets.UTF_8));
      leader.apply(entry.outcome);
    }
  }

  private CommandHandlerOutcome commitOnModel(Command<?> command) {
    CommandHandlerOutcome outcome = model.evaluate(command);
    model.machine.discardUncommitted();
    return model.apply(outcome);
  }

  private void applyEntryOfAnotherLeader(RandomGenerator random) {
    log.clear();
    leader.machine.discardUncommitted();
    leader.apply(commitOnModel(new Nested(random.nextLong())));
  }

  private void continueSnapshot() {
    if (chunks == null) {
      expectedSnapshot = model.snapshot();
      snapshot = Buffer.buffer();
      // it is not enough for a snapshot that a query has hidden the uncommitted writes
      assertEquals(describe(model.state()), describe(leader.state()));
      chunks = leader.beginSnapshot();
    } else if (Replica.done(chunks.next()).map(snapshot::appendBuffer).isEmpty()) {
      assertEquals(expectedSnapshot.toString(), snapshot.toString());
      chunks.close();
      chunks = null;
    }
  }

  private void assertSameStatus() {
    boolean hadEvaluations = leader.machine.hasUncommittedWrites();
    assertEquals(model.machine.nextAlarm(), leader.machine.nextAlarm());
    assertEquals(model.machine.timerStatus(1L << 40), leader.machine.timerStatus(1L << 40));
    assertEquals(model.machine.changesAfter(0).result(), leader.machine.changesAfter(0).result());
    assertEquals(model.settledHeapBytes(), leader.settledHeapBytes());
    assertEquals(model.work(), leader.work());
    assertEquals(Optional.empty(), leader.machine.findUnreadable(() -> true).found());
    assertEquals(hadEvaluations, leader.machine.hasUncommittedWrites(), "the status has withdrawn the evaluations");
  }

  @Test
  void aQueryHoldsUpTheNextCommandOnlyIfItWouldHaveToRedoVeryManyWrites() {
    ScriptedService<State, Void> service = ScriptedService.of(State.class);
    // the first write gives the collection its id
    service.run(state -> state.padding.add("committed"));
    service.script((state, step) -> state.padding.add("uncommitted"));
    int transactions = 0;
    do {
      service.leader.evaluate(new ScriptedService.Run());
      service.leader.machine.endBatch();
      transactions++;
      assertEquals("[committed]", service.read(service.leader, State::padding));
    } while (service.leader.machine.hasUncommittedWrites() && transactions < 1000);
    assertEquals(513, transactions);
  }

  @Test
  void aPlainWriteIsNeitherUndoneNorDecoded() {
    ScriptedService<State, Void> service = ScriptedService.of(State.class);
    service.leader.machine.versionReached(1);
    // the first write gives the collection its id
    service.script((state, step) -> state.exact.put(0, null));
    service.leader.commit(new ScriptedService.Run());
    Plain written = new Plain("text", Optional.of(new Drifting(2)), 0.5, 0);
    service.script((state, step) -> state.exact.put(1, written));
    service.leader.commit(new ScriptedService.Run());
    assertSame(written, service.leader.state().exact.get(1));
  }
}
