package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interrupts handlers with an {@code Error} at many points, and then compares the state and its indexes. */
class HandlerErrorsTest {

  private static final int TICKETS = 24;
  /** The error is thrown when this many further comparisons have been made. It is negative if none is planned. */
  private static int comparisonsLeft = -1;
  private static Error planned;

  record Key(int value) implements Comparable<Key> {

    @Override
    public int compareTo(Key other) {
      if (comparisonsLeft-- == 0) {
        throw planned;
      }
      return Integer.compare(value, other.value);
    }
  }

  record Ticket(int place, List<Integer> tags) {
  }

  record State(Map<Key, Ticket> tickets, List<Integer> notes, Cell<Integer> counter) {
  }

  private static final Index<State, Key, Key, Ticket> BY_PLACE =
    Index.<State, Key, Key, Ticket>on("place", State::tickets, ticket -> new Key(ticket.place)).unique();
  private static final Index<State, Key, Key, Ticket> BY_TAG =
    Index.onEach("tag", State::tickets, ticket -> ticket.tags.stream().map(Key::new).toList());

  private final ScriptedService<State, Void> service =
    new ScriptedService<>(Service.create("tickets", State.class).index(BY_PLACE).index(BY_TAG));
  private String expected;

  @BeforeEach
  void fill() {
    service.run(state -> IntStream.range(0, TICKETS).forEach(id ->
      state.tickets.put(new Key(id), new Ticket(id, new ArrayList<>(List.of(id % 3, 3 + id % 5))))));
    expected = service.read(service.follower, HandlerErrorsTest::describe);
  }

  @AfterEach
  void cancelError() {
    comparisonsLeft = -1;
  }

  private static String describe(State state) {
    return state + " " + BY_PLACE.all(state).entries().toList() + " " + BY_TAG.all(state).entries().toList();
  }

  /** Writes to the map and to a nested list, and looks up both writes. */
  private static void change(State state, int round) {
    Key id = new Key(round % TICKETS);
    state.tickets.put(id, new Ticket(TICKETS + round, new ArrayList<>(List.of(round % 4))));
    state.tickets.get(new Key((round + 7) % TICKETS)).tags.add(round % 11);
    assertTrue(BY_PLACE.find(state, new Key(TICKETS + round)).first().isPresent());
    assertTrue(BY_TAG.find(state, new Key(round % 11)).first().isPresent());
  }

  private void assertUnchanged(String when) {
    comparisonsLeft = -1;
    assertEquals(IndexStatus.READY, service.leader.machine.maintainIndexes(() -> true), when);
    assertEquals(expected, service.read(service.leader, HandlerErrorsTest::describe), when);
    service.follower.machine.maintainIndexes(() -> true);
    assertEquals(service.follower.settledHeapBytes(), service.leader.settledHeapBytes(), when);
  }

  private void assertFailsWithoutChange(Consumer<State> handler, String when) {
    CommandHandlerOutcome outcome = service.attempt((state, step) -> handler.accept(state));
    assertTrue(outcome.refusal().isPresent(), when);
    assertUnchanged(when);
  }

  /** Exhausts the stack, returns from so many frames, and then runs the work. */
  private static void fromEndOfStack(int[] framesToSkip, Runnable work) {
    try {
      fromEndOfStack(framesToSkip, work);
    } catch (StackOverflowError e) {
      if (framesToSkip[0]-- != 0) {
        throw e;
      }
      work.run();
    }
  }

  /** Runs the work once, with so many frames of stack left. Returns true if the work had enough stack. */
  private static boolean withFramesLeft(int frames, Runnable work) {
    try {
      fromEndOfStack(new int[] {frames}, work);
      return true;
    } catch (StackOverflowError e) {
      return false;
    }
  }

  /** A small stack makes each overflow fast. */
  private static void onSmallStack(Runnable test) throws Throwable {
    Throwable[] failure = new Throwable[1];
    Thread thread = new Thread(null, test, "small stack", 256 << 10);
    thread.setUncaughtExceptionHandler((any, thrown) -> failure[0] = thrown);
    thread.start();
    thread.join();
    if (failure[0] != null) {
      throw failure[0];
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void anErrorInAnyComparisonLeavesTheIndexesRight(boolean outOfMemory) {
    planned = outOfMemory ? new OutOfMemoryError("planned") : new StackOverflowError();
    boolean[] isComplete = {false};
    for (int comparisons = 0; !isComplete[0]; comparisons++) {
      int left = comparisons;
      assertFailsWithoutChange(state -> {
        try {
          comparisonsLeft = left;
          change(state, 0);
          isComplete[0] = comparisonsLeft >= 0;
        } finally {
          comparisonsLeft = -1;
        }
        throw planned;
      }, "after " + comparisons + " comparisons");
    }
  }

  @Test
  void anOverflowAtAnyDepthLeavesTheIndexesRight() throws Throwable {
    // the first run loads all classes, which needs more stack than the work itself
    assertFailsWithoutChange(state -> {
      change(state, 0);
      throw new IllegalStateException("planned");
    }, "at first");
    onSmallStack(() -> {
      boolean[] isComplete = {false};
      for (int frames = 0; !isComplete[0]; frames++) {
        int left = frames;
        assertFailsWithoutChange(state -> {
          isComplete[0] = withFramesLeft(left, () -> change(state, left));
          throw new IllegalStateException("planned");
        }, "with " + frames + " frames");
      }
    });
  }

  @Test
  @Tag("full")
  void aHandlerThatIgnoresAnOverflowFailsOrKeepsTheIndexesRight() throws Throwable {
    service.run(state -> change(state, 0));
    onSmallStack(() -> {
      boolean[] isComplete = {false};
      for (int frames = 0; !isComplete[0]; frames++) {
        int left = frames;
        service.attempt((state, step) -> {
          isComplete[0] = withFramesLeft(left, () -> change(state, 2 * left + 1));
          change(state, 2 * left + 2);
        });
        expected = service.read(service.follower, HandlerErrorsTest::describe);
        assertUnchanged("with " + frames + " frames");
      }
    });
  }

  @Test
  @Tag("full")
  void aQueryThatOverflowsDoesNotBlameTheEntriesThatItIndexes() throws Throwable {
    service.read(service.leader, HandlerErrorsTest::describe);
    onSmallStack(() -> {
      for (int frames = 0, complete = 0; complete == 0; frames++) {
        int left = frames;
        // an undone write leaves its entries marked, so the next lookup indexes them
        service.attempt((state, step) -> {
          change(state, 0);
          throw new IllegalStateException("planned");
        });
        complete = Integer.parseInt(service.read(service.leader,
          state -> withFramesLeft(left, () -> BY_TAG.all(state).count()) ? 1 : 0));
        assertUnchanged("with " + frames + " frames");
      }
    });
  }

  @Test
  void aRecursiveLookupThatChangesNothingCausesNoRebuild() throws Throwable {
    service.read(service.leader, HandlerErrorsTest::describe);
    // link the lambdas of the lookup first, because the JVM reports an overflow during linking as an InternalError
    service.read(service.leader, state -> BY_TAG.all(state).values().toList().size());
    onSmallStack(() -> {
      for (int frames = 0, complete = 0; complete == 0; frames++) {
        int left = frames;
        complete = Integer.parseInt(service.read(service.leader,
          state -> withFramesLeft(left, () -> BY_TAG.all(state).values().toList()) ? 1 : 0));
        assertEquals(IndexStatus.READY, service.leader.machine.maintainIndexes(() -> false));
      }
    });
  }

  @Test
  @Tag("full")
  void anOverflowWhileOverwritesAreMergedLeavesTheUndoLogRight() throws Throwable {
    TestLimits.of(service.leader).maxWriteBytes = 20_000;
    Consumer<State> overwrite = state -> IntStream.range(0, 1000).forEach(state.counter::set);
    service.run(overwrite.andThen(state -> state.counter.set(0)));
    expected = service.read(service.follower, HandlerErrorsTest::describe);
    onSmallStack(() -> {
      boolean[] isComplete = {false};
      for (int frames = 0; !isComplete[0]; frames++) {
        int left = frames;
        assertFailsWithoutChange(state -> {
          IntStream.range(0, 10).forEach(note -> {
            state.counter.set(note);
            state.notes.add(note);
          });
          isComplete[0] = withFramesLeft(left, () -> overwrite.accept(state));
          throw new IllegalStateException("planned");
        }, "with " + frames + " frames");
      }
    });
  }

  @Test
  void aFunctionThatAlwaysOverflowsIsReportedInsteadOfBeingBuiltForever() {
    ScriptedService<State, Void> broken = new ScriptedService<>(Service.create("tickets", State.class)
      .index(Index.<State, Key, Key, Ticket>on("endless", State::tickets, ticket -> {
        throw new StackOverflowError();
      })));
    IndexStatus status = broken.leader.restore(service.leader.snapshot()).machine.maintainIndexes(() -> true);
    assertEquals(List.of(), status.building());
    assertTrue(status.problem().orElseThrow().getMessage().contains("StackOverflowError"));
  }

  @Test
  void anUndoThatRanOutOfMemoryIsCompletedByTheNextReader() {
    planned = new OutOfMemoryError("planned");
    service.script((state, step) -> change(state, 0));
    boolean isComplete = false;
    for (int comparisons = 0; !isComplete; comparisons += 7) {
      assertEquals(Optional.empty(), service.leader.evaluate(new ScriptedService.Run()).refusal());
      service.leader.machine.endBatch();
      comparisonsLeft = comparisons;
      isComplete = service.leader.machine.stateDigest().succeeded();
      assertFalse(service.leader.machine.hasUncommittedWrites(), "no handler may see a part of the writes");
      assertUnchanged("after " + comparisons + " comparisons");
      service.leader.machine.discardUncommitted();
    }
  }

  /** Evaluates two transactions whose writes a query can hide. */
  private List<CommandHandlerOutcome> evaluateTwo(int round) {
    service.script((state, step) -> state.tickets.put(new Key(0), new Ticket(TICKETS + round, List.of(1))));
    CommandHandlerOutcome first = service.leader.evaluate(new ScriptedService.Run());
    service.script((state, step) -> {
      state.notes.add(round);
      state.tickets.get(new Key(1)).tags.add(round);
    });
    CommandHandlerOutcome second = service.leader.evaluate(new ScriptedService.Run());
    service.leader.machine.endBatch();
    return List.of(first, second);
  }

  @Test
  void aQueryThatRunsOutOfMemoryWhileItHidesWritesUndoesThem() {
    planned = new OutOfMemoryError("planned");
    // the first write gives the collection its id
    service.run(state -> state.notes.add(0));
    boolean isComplete = false;
    for (int comparisons = 0; !isComplete; comparisons++) {
      expected = service.read(service.follower, HandlerErrorsTest::describe);
      List<CommandHandlerOutcome> entries = evaluateTwo(comparisons);
      comparisonsLeft = comparisons;
      try {
        service.leader.state();
        isComplete = true;
      } catch (OutOfMemoryError e) {
        assertSame(planned, e);
      }
      assertEquals(isComplete, service.leader.machine.hasUncommittedWrites(), "no handler may see a part of them");
      for (CommandHandlerOutcome entry : entries) {
        assertUnchanged("after " + comparisons + " comparisons");
        service.follower.apply(service.leader.apply(entry));
        expected = service.read(service.follower, HandlerErrorsTest::describe);
      }
    }
  }

  /** A state machine that throws is stopped by its node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRedoThatRunsOutOfMemoryIsNotTakenForAFailureOfTheCommand(boolean byCommit) {
    planned = new OutOfMemoryError("planned");
    service.run(state -> state.notes.add(0));
    CommandHandlerOutcome oldest = evaluateTwo(0).getFirst();
    service.leader.state();
    comparisonsLeft = 0;
    assertSame(planned, assertThrows(OutOfMemoryError.class,
      byCommit ? () -> service.leader.apply(oldest) : () -> service.leader.evaluate(new ScriptedService.Run())));
  }
}
