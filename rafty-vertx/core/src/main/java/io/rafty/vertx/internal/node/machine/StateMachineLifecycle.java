package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.session.StateMachineReuseDetector;
import io.rafty.vertx.internal.session.StateMachineReuseDetector.Use;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/** Manages a node's state machines from start to stop: detects an instance that is used twice, and closes them all. */
public final class StateMachineLifecycle {

  private final StateMachines given;
  private final SessionMachine sessions;
  private final LogLines lines;
  /** The instances that this node has claimed, and how the next node will find them. */
  private final IdentityHashMap<StateMachine, Use> claimed = new IdentityHashMap<>();

  public StateMachineLifecycle(StateMachines machines, RaftOptions options, Env env, LogLines lines) {
    this.given = machines;
    this.lines = lines;
    this.sessions = options.isWitness() ? SessionMachine.ofWitness(given, new Stateless())
      : SessionMachine.of(given, task -> onContext(env, task)).compared(options.isCompareReplicas())
        .inHeap(env.heap());
  }

  private static void onContext(Env env, Runnable task) {
    if (env.inContext()) {
      task.run();
      return;
    }
    try {
      env.execute(task);
    } catch (RejectedExecutionException closed) {
      // Vert.x is closed, but the task must still run, so that a database gets closed
      task.run();
    }
  }

  /** The state machines as the node must call them. A witness ignores all commands, and has no state. */
  public SessionMachine sessions() {
    return sessions;
  }

  /** Called before the node restores or applies anything. Returns an error if another node is using an instance. */
  public Optional<Throwable> claim() {
    for (StateMachine machine : given.byName().values()) {
      Use before = StateMachineReuseDetector.begin(machine);
      if (before == Use.NOW) {
        return reused(machine, "is in use by another node, or under another name");
      }
      claimed.put(machine, before);
    }
    return Optional.empty();
  }

  /**
   * Called before the node applies its log. Returns an error if an instance may have the state of an earlier node.
   *
   * @param replays whether the log will be applied from its beginning, to states that were not restored
   */
  public Optional<Throwable> started(boolean replays) {
    for (StateMachine machine : given.byName().values()) {
      if (replays && claimed.get(machine) == Use.EARLIER) {
        return reused(machine, "was used by an earlier node");
      }
    }
    claimed.replaceAll((machine, before) -> Use.EARLIER);
    return Optional.empty();
  }

  private static Optional<Throwable> reused(StateMachine machine, String how) {
    return Optional.of(new IllegalArgumentException("this instance of " + machine.getClass().getName() + " "
      + how + ", so it would get commands twice: create a new instance for each node"));
  }

  /** Closes the state machines when the node stops. Never fails. */
  public Future<Void> close() {
    claimed.forEach(StateMachineReuseDetector::end);
    claimed.clear();
    return Future.join(sessions.machines().close().stream().map(closing -> closing
      .onFailure(cause -> lines.trouble("close() of the state machine has failed", cause))).toList())
      .<Void>mapEmpty().otherwiseEmpty();
  }

  private static final class Stateless implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer());
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return Future.succeededFuture();
    }
  }
}
