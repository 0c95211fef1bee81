package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.Depth;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.RandomHandler.Tree;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The leader, a follower and restored servers always equal a model that copies its whole state for each command. */
class RandomTransactionsTest {

  /** The padding fills more than a chunk, so that a snapshot reaches the tree only after further commands. */
  record State(List<String> padding, Tree tree) {
  }

  record Change(long seed) implements Command<Void> {
  }

  record Pad(int count) implements Command<Void> {
  }

  private record Entry(CommandHandlerOutcome outcome, Tree after) {
  }

  private static final long MAX_WRITE_BYTES = 32 << 10;
  /** The undo records of this many writes exceed {@link #MAX_WRITE_BYTES}, so the handler's records get merged. */
  private static final int OVERWRITES = 600;

  private static final Service<State, Void> SERVICE = Service.create("random", State.class)
    .command(Pad.class, (state, pad, step) -> {
      state.padding.clear();
      state.padding.addAll(Collections.nCopies(pad.count, "x".repeat(500)));
      return null;
    })
    .command(Change.class, (state, change, step) -> {
      try {
        RandomHandler.run(state.tree, change.seed);
      } finally {
        overwrite(state.tree.commands(), change.seed % 3 == 0 ? OVERWRITES : 0);
      }
      return null;
    });

  private Replica<State> leader = new Replica<>(SERVICE);
  private final Replica<State> follower = new Replica<>(SERVICE);
  private Tree model = RandomHandler.emptyModel();
  private RandomGenerator random;
  /** Draws when entries are committed. It is separate, so that a seed keeps its commands. */
  private RandomGenerator pipeline;
  /** Draws when the leader is queried. */
  private RandomGenerator queries;

  /** Writes the cell many times, and ends with its original value, so the model need not do the same. */
  private static void overwrite(Cell<Long> cell, int times) {
    long value = cell.get();
    for (int left = times - 1; left >= 0; left--) {
      cell.set(value + left);
    }
  }

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(2, 40, 1000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allServersEqualTheModel(int seed) {
    random = new SplittableRandom(seed);
    pipeline = new SplittableRandom(~seed);
    queries = new SplittableRandom(seed).split();
    for (int round = 0; round < 15; round++) {
      TestLimits.of(leader).maxWriteBytes = MAX_WRITE_BYTES;
      // vary the padding, so that the first chunk ends at different places in the tree
      follower.apply(leader.commit(new Pad(55 + random.nextInt(15))));
      Buffer expected = follower.snapshot();
      List<CommandHandlerOutcome> since = new ArrayList<>();
      Buffer snapshot = leader.snapshotDuring(() ->
        IntStream.range(0, 1 + random.nextInt(4)).forEach(each -> since.addAll(batch())));
      assertEquals(expected.toString(), snapshot.toString(), "the snapshot has the state of its beginning");

      Replica<State> restored = new Replica<>(SERVICE).restore(snapshot);
      since.forEach(restored::apply);
      assertEqualsModel(restored);
      assertEquals(leader.snapshot().toString(), restored.snapshot().toString());
      leader = random.nextBoolean() ? restored : leader;
    }
  }

  /**
   * Returns the committed entries. The oldest entries of a batch may be committed while it is evaluated. The rest may
   * be undone before their commit, or be lost, as after an election. A query may follow each command and each commit.
   */
  private List<CommandHandlerOutcome> batch() {
    List<CommandHandlerOutcome> committed = new ArrayList<>();
    Deque<Entry> uncommitted = new ArrayDeque<>();
    for (int commands = 1 + random.nextInt(4); commands > 0; commands--) {
      if (uncommitted.size() > 1 && pipeline.nextBoolean()) {
        committed.add(commit(uncommitted.remove()));
      }
      // no handler may follow transactions whose writes a query has undone
      while (!uncommitted.isEmpty() && !leader.machine.hasUncommittedWrites()) {
        committed.add(commit(uncommitted.remove()));
      }
      uncommitted.add(evaluate(random.nextLong(), uncommitted.isEmpty() ? model : uncommitted.getLast().after));
      maybeQuery();
    }
    boolean isLost = random.nextInt(8) == 0;
    if (isLost || pipeline.nextInt(3) > 0) {
      leader.machine.discardUncommitted();
      assertEqualsModel(leader);
    }
    if (!isLost) {
      uncommitted.forEach(entry -> committed.add(commit(entry)));
      assertEqualsModel(leader);
    }
    assertEqualsModel(follower);
    return committed;
  }

  private Entry evaluate(long seed, Tree before) {
    CommandHandlerOutcome outcome = leader.evaluate(new Change(seed));
    try {
      Tree after = RandomHandler.after(before, seed);
      outcome.bug().ifPresent(bug -> {
        throw new AssertionError("only the service has failed", bug.cause());
      });
      return new Entry(outcome, after);
    } catch (RandomHandler.Abort planned) {
      assertInstanceOf(RandomHandler.Abort.class, outcome.bug().orElseThrow().cause());
      return new Entry(outcome, before);
    }
  }

  private CommandHandlerOutcome commit(Entry entry) {
    model = entry.after;
    leader.apply(entry.outcome);
    maybeQuery();
    return follower.apply(entry.outcome);
  }

  private void maybeQuery() {
    if (queries.nextInt(3) == 0) {
      leader.machine.endBatch();
      assertEqualsModel(leader);
    }
  }

  private void assertEqualsModel(Replica<State> server) {
    assertEquals(RandomHandler.describe(model), RandomHandler.describe(server.state().tree));
  }
}
