package io.rafty.vertx.internal.node.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.NodeBench;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.PendingReplies;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.SharedHeapBudgets;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.protocol.CoreBench;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Local reads of a large state. */
class ReadsTest {

  private static final int LARGE = 300 << 10;

  private final NodeLoop turns = new NodeLoop();
  private final RaftOptions options = new RaftOptions().setNodeId("a");
  private final RaftCore core = CoreBench.of(List.of("a"), 1, 1).core();
  private RequestLimits limits;

  private static class Large implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.failedFuture("only read here");
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(new byte[LARGE]));
    }
  }

  private Reads reads(StateMachine machine) {
    NodeContext context = NodeBench.context(turns, options, machine, cause -> {
      throw new AssertionError(cause);
    });
    limits = new RequestLimits(context, SharedHeapBudgets.Parts.ALONE, () -> "a", () -> 0);
    core.appliedState().wasCommitted(1);
    core.appliedState().appliedTo(1);
    return new Reads(context, core, limits, new CommandRouter(context, core, limits,
      new ApplyStopwatch(turns, options, true, warning -> { }), new PendingReplies(context, core), null,
      new AtomicInteger(), null));
  }

  /** Answers are sent only between two turns of the event loop: until then all of them are in memory. */
  @Test
  void fewLargeAnswersAreGivenInOneTurn() {
    Reads reads = reads(new Large());
    List<Future<Buffer>> asked = IntStream.range(0, 10).mapToObj(i -> reads.local(5_000, "", Buffer.buffer()))
      .toList();
    reads.settle();
    for (int answered = 2; answered <= asked.size(); answered += 2) {
      assertEquals(answered, asked.stream().filter(Future::succeeded).count());
      reads.settle();
      assertEquals(answered, asked.stream().filter(Future::succeeded).count(), "it is the same turn");
      // one task ends the pass, and the next task answers
      turns.next();
      turns.next();
    }
    assertEquals(0, reads.size());
    assertEquals(0, limits.open());
  }

  /** A bug of the state machine, which concerns only the caller. */
  @Test
  void aMissingAnswerDoesNotStopTheNode() {
    Reads reads = reads(new Large() {
      @Override
      public Future<Buffer> query(Buffer query) {
        return Future.succeededFuture();
      }
    });
    Future<Buffer> asked = reads.local(5_000, "", Buffer.buffer());
    reads.settle();
    assertTrue(asked.isComplete());
  }

  @Test
  void aReadThatHasTimedOutMakesRoomForAnotherRead() {
    options.setMaxPendingRequests(1);
    Reads reads = reads(new Large());
    reads.applying();
    Future<Buffer> waiting = reads.local(5_000, "", Buffer.buffer());
    assertThrows(RejectedException.class, () -> reads.local(5_000, "", Buffer.buffer()));
    assertEquals(5_000, reads.deadline());
    reads.tick(5_000);
    assertTrue(waiting.failed());
    assertFalse(reads.local(10_000, "", Buffer.buffer()).isComplete());
  }

  @Test
  void aServerWithoutThatStateRejectsReadsAtOnce() {
    Reads reads = reads(new Large());
    assertThrows(RejectedException.class, () -> reads.local(5_000, "missing", Buffer.buffer()));
    options.setWitness(true);
    assertThrows(RejectedException.class, () -> reads.local(5_000, "", Buffer.buffer()));
    assertThrows(RejectedException.class, () -> reads.barrier(() -> { }));
  }

  private static final class NodeLoop implements Env {

    private final Queue<Runnable> tasks = new ArrayDeque<>();

    private void next() {
      List<Runnable> turn = List.copyOf(tasks);
      tasks.clear();
      turn.forEach(Runnable::run);
    }

    @Override
    public long now() {
      return 0;
    }

    @Override
    public boolean inContext() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      return () -> { };
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(1);
    }
  }
}
