package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.CommandFailedException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A handler that never ends fails its own request, and nothing else. */
class StatementLimitTest {

  record State(Map<Integer, String> texts, Deque<Integer> queue, List<Integer> list, Set<Integer> set,
               Cell<Integer> cell) {
  }

  private final ScriptedService<State, String> service =
    new ScriptedService<>(Service.create("loops", State.class, String.class));
  private final TestLimits limits = TestLimits.of(service.leader);

  @BeforeEach
  void fill() {
    service.run(state -> {
      state.texts.put(1, "a");
      state.queue.add(1);
      state.list.add(1);
      state.set.add(1);
    });
  }

  static Stream<Function<State, BooleanSupplier>> conditions() {
    return Stream.of(state -> () -> state.queue.peek() != null, state -> () -> !state.queue.isEmpty(),
      state -> () -> state.texts.containsKey(1), state -> () -> state.cell.get() == 0,
      state -> state.set.iterator()::hasNext, state -> state.list.iterator()::hasNext,
      state -> state.queue.iterator()::hasNext, state -> state.texts.values().iterator()::hasNext);
  }

  private void loop(BooleanSupplier condition) {
    while (condition.getAsBoolean()) {
      limits.now++;
    }
  }

  @ParameterizedTest
  @MethodSource("conditions")
  void anEndlessLoopIsStopped(Function<State, BooleanSupplier> condition) {
    service.assertFails((state, step) -> {
      state.texts.clear();
      state.texts.put(1, "uncommitted");
      loop(condition.apply(state));
    }, "Run", "stopped after 5000 ms");
    assertTrue(limits.now < 5200, limits.now + " ms");
    String failure = assertThrows(CommandFailedException.class, () -> service.read(service.leader, state -> {
      loop(condition.apply(state));
      return "";
    })).getMessage();
    assertTrue(failure.contains("query Look") && failure.contains("stopped after"), failure);
    assertEquals(Map.of(1, "a"), service.leader.state().texts);
  }

  @Test
  void aHandlerThatCatchesTheErrorStillFails() {
    service.assertFails((state, step) -> {
      assertThrows(Error.class, () -> loop(() -> !state.queue.isEmpty()));
      assertThrows(Error.class, state.list::size);
    }, "stopped after");
  }

  @Test
  void aStoppedCommandIsNotRunAgainForAWhile() {
    service.assertFails((state, step) -> loop(() -> step.newId() > 0), "stopped after");
    service.assertFails((state, step) -> fail(), "does not run it again");
    assertEquals("[1]", service.read(service.leader, State::list));
    limits.now += 601_000;
    service.run((state, step) -> assertEquals(1, step.newId()));
  }

  @Test
  void onePauseOfTheProcessStopsNoHandler() {
    service.run(state -> {
      limits.now += 60_000;
      IntStream.range(0, 100_000).forEach(each -> state.list.size());
    });
    assertEquals("Run 60000", limits.ended.get(1));
  }

  @Test
  @Tag("full")
  void endlessWritesEventsAndTimersAreStopped() {
    List<BiConsumer<State, Step<String>>> writes = List.of((state, step) -> state.list.add(1),
      (state, step) -> state.texts.put(state.texts.size() + 1, ""), (state, step) -> step.emit("x"),
      (state, step) -> state.texts.merge(1, "x".repeat(1000), String::concat), (state, step) -> step.cancel("x"));
    for (BiConsumer<State, Step<String>> write : writes) {
      service.assertFails((state, step) -> IntStream.range(0, 20_000).forEach(each -> write.accept(state, step)),
        "too much memory");
    }
    service.assertEverywhere("[1] {1=a}", state -> state.list + " " + state.texts);
  }

  @Test
  @Tag("full")
  void overwrittenValuesDoNotCountAsMemory() {
    service.run(state -> IntStream.range(0, 100_000).forEach(each -> {
      state.cell.update(count -> count + 1);
      state.texts.put(each % 3, "v" + each);
      if (each % 1000 == 500) {
        state.texts.remove(2);
        state.list.add(0, state.list.remove(0) + 1);
      } else if (each == 50_000) {
        state.texts.clear();
      }
    }));
    String expected = "100000 [101] {0=v99999, 1=v99997, 2=v99998}";
    service.assertEverywhere(expected, state -> state.cell.get() + " " + state.list + " " + state.texts);
    service.assertFails((state, step) -> {
      IntStream.range(0, 100_000).forEach(each -> state.texts.put(each % 5, "undone"));
      throw new IllegalStateException();
    }, "Run");
    service.assertEverywhere(expected, state -> state.cell.get() + " " + state.list + " " + state.texts);
  }

  @Test
  void timersOfATypeThatLoopsAreKeptAfterTwoWereStopped() {
    service.run((state, step) -> IntStream.range(0, 100)
      .forEach(each -> step.schedule("t" + each, Duration.ZERO, new ScriptedService.Run())));
    service.script((state, step) -> loop(() -> !state.queue.isEmpty()));
    while (service.leader.machine.hasOwnWork(0, 0)) {
      service.leader.commitTimer();
    }
    assertTrue(limits.now < 2 * 5200, limits.now + " ms");
    assertEquals(98, service.leader.machine.timerStatus(0).postponed());
  }

  @Test
  void aLoopEndsEvenIfTheClockStandsStill() {
    ScriptedService<State, Void> quick = new ScriptedService<>(
      Service.create("loops", State.class).statementLimit(Duration.ofMillis(2)));
    quick.assertFails((state, step) -> loop(state.queue::isEmpty), "stopped after 2 ms");
    assertThrows(IllegalArgumentException.class, () -> quick.service.statementLimit(Duration.ZERO));
  }

  @Test
  void aMigrationThatLoopsIsNotRetried() {
    Replica<State> server = new Replica<>(service.service.migration(1, State::list,
      (state, element, step) -> loop(() -> !state.queue.isEmpty()))).restore(service.leader.snapshot());
    server.machine.useLimits(limits);
    server.machine.versionReached(1);
    server.commitBackground(10);
    assertTrue(limits.now < 5200, "it ran once");
    assertTrue(server.work().migration().orElseThrow().failure().orElseThrow().contains("stopped after"));
    server.pass(3_600_000);
    assertFalse(server.work().needsEntry());
  }
}
