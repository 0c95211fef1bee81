package io.rafty.vertx.internal.node;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.internal.session.Machines;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.internal.util.PendingCallTracker;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all features of a node share, and the only way onto its thread. Whatever a log, peer or state machine of the
 * application answers is handled there, or dropped if the node has stopped meanwhile. No exception is lost.
 */
public final class NodeContext {

  private static final int OVERDUE_IN_ELECTIONS = 10;

  private final Env env;
  private final RaftOptions options;
  private final SessionMachine machine;
  private final LogLines lines;
  private final Consumer<Throwable> broken;
  private final PendingCallTracker openCalls = new PendingCallTracker();
  private Log log;
  private SnapshotStore store;
  /** Counts the lives of the node. What an earlier one has begun is dropped. */
  private volatile int life;
  private Runnable turn = () -> { };
  private boolean turnPending;
  private boolean eventful;
  private boolean closed;
  private boolean inBatch;

  /**
   * Creates the context of one node.
   *
   * @param machine the application's state machines, behind the table of applied commands
   * @param broken  called with every exception thrown by the node's own code on its thread
   */
  public NodeContext(Env env, RaftOptions options, Log log, SnapshotStore store, SessionMachine machine, LogLines lines,
                     Consumer<Throwable> broken) {
    this.env = env;
    this.options = options;
    this.log = log;
    this.store = store;
    this.machine = machine;
    this.lines = lines;
    this.broken = broken;
  }

  public Env env() {
    return env;
  }

  public long now() {
    return env.now();
  }

  public RaftOptions options() {
    return options;
  }

  public Log log() {
    return log;
  }

  public SnapshotStore store() {
    return store;
  }

  public SessionMachine machine() {
    return machine;
  }

  public Machines machines() {
    return machine.machines();
  }

  public LogLines lines() {
    return lines;
  }

  /** Sets what {@link #wake} runs. It must call {@link #awake} before it takes the protocol's output. */
  public void onWake(Runnable task) {
    int own = life;
    turn = () -> run(own, task);
    // a wake before this call has scheduled a task that does not call awake()
    turnPending = false;
  }

  /** There is new input: schedules one turn, unless one is pending. */
  public void wake() {
    eventful = true;
    wakeForEntries();
  }

  /** The same for entries that were proposed, received, stored or acknowledged, which few features care about. */
  public void wakeForEntries() {
    if (!turnPending) {
      turnPending = true;
      env.pass(turn);
    }
  }

  /** True if more than entries has woken the pending turn. */
  public boolean isEventful() {
    return eventful;
  }

  /** Input from now on needs another turn. */
  public void awake() {
    turnPending = false;
    eventful = false;
  }

  /** The node has stopped: no task runs any more. */
  public void close() {
    closed = true;
  }

  /** The node begins a new life: no task of the previous one runs any more. */
  public void renew() {
    life++;
    inBatch = false;
    turn = () -> { };
    turnPending = false;
  }

  /** True while the leader is building a batch, in which a codec or a handler may call the node on its own thread. */
  public boolean isInBatch() {
    return inBatch;
  }

  public void setInBatch(boolean inBatch) {
    this.inBatch = inBatch;
  }

  /** Replaces log and store, which are not open. */
  public void replace(Log nextLog, SnapshotStore nextStore) {
    log = nextLog;
    store = nextStore;
  }

  /** Completes when the application's code has answered the calls that are being watched. */
  public Future<?> whenCallsHaveEnded() {
    return openCalls.ended();
  }

  /** What follows a step runs on the node's thread, and not at all if the node has stopped meanwhile. */
  public <T> Future<T> step(Supplier<Future<T>> work) {
    return Future.future(done -> ask(work, done::succeed, done::fail));
  }

  /** Runs a task after those that wait already. May be called from any thread. */
  public void later(Runnable task) {
    int own = life;
    env.execute(() -> run(own, task));
  }

  /** Pauses bulk work, and then runs a task. */
  public void pause(BulkWork work, Runnable rest) {
    int own = life;
    work.pause(() -> run(own, rest));
  }

  /** Runs a task after a delay. */
  public Env.Timer after(long delayMillis, Runnable task) {
    int own = life;
    return env.schedule(delayMillis, () -> run(own, task));
  }

  /** Calls code of the application that has a timeout of its own, and handles the answer on the node's thread. */
  public <T> void ask(Supplier<Future<T>> question, Consumer<T> success, Consumer<Throwable> failure) {
    back(ExceptionSafeCalls.call(question), success, failure);
  }

  /** The same for a method for which the node must wait, however long it takes. */
  public <T> void ask(String method, Supplier<Future<T>> question, Consumer<T> success, Consumer<Throwable> failure) {
    back(watch(method, ExceptionSafeCalls.call(method, question)), success, failure);
  }

  /** Calls code that the node cannot do without: a failure stops the node, with {@code failure} as the reason. */
  public <T> void demand(String method, Supplier<Future<T>> question, Consumer<T> success, String failure) {
    ask(method, question, success, cause -> {
      throw new NodeFailedException(failure + ": " + Failures.message(cause), cause);
    });
  }

  /** Reads at most so many entries, and no more bytes than a message may have. A failure stops the node. */
  public void readLog(long from, int most, Consumer<List<LogEntry>> then) {
    demand("Log.read()", () -> log.read(from, most, options.getMaxBytesPerAppend()), then, "the log cannot be read");
  }

  /** Notes that the node waits for the answer of a method, which is named if that is overdue. */
  public <T> Future<T> watch(String method, Future<T> answer) {
    return watch(method, answer, PendingCallTracker.NO_PROGRESS);
  }

  /** The same for a long call, which is overdue only if the time of its last progress is too long ago. */
  public <T> Future<T> watch(String method, Future<T> answer, LongSupplier lastProgress) {
    if (!answer.isComplete()) {
      openCalls.add(method, answer, env.now(), lastProgress);
    }
    return answer;
  }

  /** The milliseconds after which a call of the application's code is overdue. */
  public long callTimeout() {
    return OVERDUE_IN_ELECTIONS * options.getMaxElectionTimeout();
  }

  /** Names the calls that are overdue; empty if there are none. */
  public String overdue(long now) {
    return openCalls.openSince(now - callTimeout()).map(method -> "the Future of " + method + " has not"
      + " completed for more than " + callTimeout() + " ms, and this server is waiting for it: if it never"
      + " completes, fix that method and restart the server").orElse("");
  }

  /** Handles an answer on the node's thread. */
  public <T> void back(Future<T> answer, Consumer<T> success, Consumer<Throwable> failure) {
    back(answer, (result, cause) -> {
      if (cause == null) {
        success.accept(result);
      } else {
        failure.accept(cause);
      }
    });
  }

  /** The same with one handler. */
  public <T> void back(Future<T> answer, Completable<T> handler) {
    answer.onComplete(new Back<>(handler));
  }

  private void run(int begunIn, Runnable task) {
    if (closed || begunIn != life) {
      return;
    }
    try {
      task.run();
    } catch (Throwable e) {
      broken.accept(e);
    }
  }

  /** An answer on its way to the node's thread. Each message and each write has one, so it is a single object. */
  private final class Back<T> implements Completable<T>, Runnable {

    private final Completable<T> handler;
    private final int begunIn = life;
    private @Nullable T result;
    private @Nullable Throwable failure;

    private Back(Completable<T> handler) {
      this.handler = handler;
    }

    @Override
    public void complete(@Nullable T value, @Nullable Throwable cause) {
      result = value;
      failure = cause;
      // A handler that completes a Future must not resume the node in the middle of its own transaction.
      if (env.inContext() && !inBatch) {
        run();
      } else {
        env.pass(this);
      }
    }

    @Override
    public void run() {
      try {
        if (!closed && begunIn == life) {
          handler.complete(result, failure);
        }
      } catch (Throwable e) {
        broken.accept(e);
      }
    }
  }
}
