package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a full service still accepts, and how its estimated size follows the state. */
class QuotaTest {

  record User(String name, List<String> posts, Map<Integer, Set<Long>> likes) {
  }

  record State(Map<Integer, User> users, Map<Integer, User> archive, Cell<Long> visits) {
  }

  private final ScriptedService<State, String> service =
    new ScriptedService<>(Service.create("users", State.class, String.class));
  private final TestLimits limits = TestLimits.of(service.leader);

  private static User user(int posts) {
    return new User("name", Collections.nCopies(posts, "a post"), Map.of(1, Set.of(1000L, 2000L)));
  }

  @BeforeEach
  void fill() {
    service.run(state -> {
      state.users.putAll(Map.of(1, user(100), 2, user(100)));
      state.visits.set(127L);
    });
    limits.headroom = 0;
  }

  private void assertRejected(BiConsumer<State, Step<String>> handler) {
    assertEquals(OverloadCause.QUOTA, service.attempt(handler).rejection().orElseThrow().overloadCause());
  }

  @Test
  void growthIsRejectedAtAnyDepth() {
    String before = service.read(service.leader, State::toString);
    assertRejected((state, step) -> state.users.put(3, user(0)));
    assertRejected((state, step) -> state.users.put(1, user(101)));
    assertRejected((state, step) -> state.users.get(1).posts.add(""));
    assertRejected((state, step) -> state.users.get(1).posts.set(0, "x".repeat(100)));
    assertRejected((state, step) -> state.users.get(1).likes.get(1).add(3L));
    assertRejected((state, step) -> state.archive.put(1, user(0)));
    service.assertEverywhere(before, State::toString);
  }

  @Test
  void deletionsMovesReplacementsAndEventsGoOn() {
    service.run(state -> state.visits.update(count -> count + 1));
    service.run(state -> state.users.put(1, user(100)));
    service.run(state -> state.users.get(1).posts.set(0, "b post"));
    service.run(state -> state.archive.put(1, state.users.remove(1)));
    service.run((state, step) -> step.emit("x".repeat(1000)));
    service.run(state -> {
      state.archive.clear();
      state.users.get(2).posts.add("paid for by the nested collections of the archive");
    });
    service.run(state -> state.users.remove(2));
  }

  @Test
  void timersUseTheReserveAndThenWait() {
    service.run((state, step) -> List.of("a", "b").forEach(key ->
      step.schedule(key, Duration.ZERO, new ScriptedService.Run())));
    service.script((state, step) -> state.archive.put(state.archive.size(), user(0)));
    assertEquals(Optional.empty(), service.leader.commitTimer().rejection());
    limits.headroomWithReserve = 0;
    assertTrue(service.leader.commitTimer().rejection().isPresent());
    assertEquals(1, service.leader.machine.timerStatus(0).postponed());
    assertFalse(service.leader.machine.hasOwnWork(0, 0));

    service.script((state, step) -> step.schedule("c", Duration.ZERO, new ScriptedService.Run()));
    assertEquals(OverloadCause.QUOTA, commit().rejection().orElseThrow().overloadCause());
    service.script((state, step) -> state.archive.containsKey(1));
    assertEquals(OverloadCause.TIMERS, commit().rejection().orElseThrow().overloadCause());
    service.script((state, step) -> state.archive.remove(0));
    assertEquals(Optional.empty(), commit().rejection());

    limits.headroomWithReserve = 1;
    service.leader.pass(100);
    service.script((state, step) -> state.archive.put(7, user(0)));
    assertTrue(service.leader.machine.hasOwnWork(100, 100));
    service.leader.commitTimer();
    assertEquals(Set.of(7), service.leader.state().archive.keySet());
    assertEquals(TimerStatus.NONE, service.leader.machine.timerStatus(100));
  }

  private CommandHandlerOutcome commit() {
    return service.leader.commit(new ScriptedService.Run());
  }

  @Test
  void deletedDataIsReleasedWithoutFurtherEntries() {
    limits.headroom = 1;
    long before = service.leader.machine.heapBytes();
    for (int part = 0; part < 4; part++) {
      service.run(state -> IntStream.range(0, 1000).forEach(each -> state.archive.put(state.archive.size(), user(1))));
    }
    assertEquals(service.leader.restored().machine.heapBytes(), service.follower.machine.heapBytes());
    service.run(state -> state.archive.clear());
    assertTrue(service.leader.machine.heapBytes() > before);
    assertEquals(before, service.leader.settledHeapBytes());
  }
}
