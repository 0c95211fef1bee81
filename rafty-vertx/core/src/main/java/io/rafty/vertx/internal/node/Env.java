package io.rafty.vertx.internal.node;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a node needs from its environment, besides its log, state machine and peers: its one thread, its clock and its
 * source of randomness. In production this is a Vert.x context, in the simulator an event queue in virtual time.
 */
public interface Env {

  /**
   * An environment on the current Vert.x context, or on a new one, with the real clock and real randomness. It may
   * outlive the current request, so its context is {@link #withoutRequest}.
   */
  static Env of(Vertx vertx) {
    return new VertxEnv(vertx, withoutRequest(vertx.getOrCreateContext()));
  }

  /** Like {@link #of}, but on the context of the current request. Only for work and results of that caller. */
  static Env ofCaller(Vertx vertx) {
    return new VertxEnv(vertx, vertx.getOrCreateContext());
  }

  /**
   * The context of a request's verticle; any other context is returned as it is. Vert.x gives each request a duplicate
   * of that context, in which applications keep its user and its trace.
   */
  static Context withoutRequest(Context context) {
    return VertxEnv.withoutRequest(context);
  }

  /** Runs work at once, with the current context {@link #withoutRequest}. For code that captures that context. */
  static <T> T outsideRequest(Supplier<T> work) {
    return VertxEnv.outsideRequest(work);
  }

  /**
   * The time in milliseconds, on a clock that never goes back and is never negative. Only differences between two
   * values have a meaning.
   */
  long now();

  /** The time in nanoseconds on the same clock, for measurements. */
  default long nanos() {
    return now() * 1_000_000;
  }

  /** The milliseconds since 1970, for dates that others have set. This clock may jump. */
  default long wallClock() {
    return now();
  }

  /** The milliseconds that a test has skipped. They count for the cluster time, but for no timeout. */
  default long skipped() {
    return 0;
  }

  /** The bytes of the heap that default limits must fit. A simulation has no limit, so it is the same everywhere. */
  default long heap() {
    return Long.MAX_VALUE;
  }

  /** How much of that heap all nodes in this process use. A node asks once. */
  default HeapUsage heapUsage() {
    return new HeapUsage(heap(), HeapMeter.NONE);
  }

  /** Runs a short task once per second on another thread, even while the node's thread is blocked. */
  default Timer watch(Runnable task) {
    return () -> { };
  }

  /** True if called on the node's thread. */
  boolean inContext();

  /**
   * True if the node cannot be running at the same time as the caller. Unlike {@link #inContext}, this includes the
   * other contexts of the node's event loop. A simulation runs one task at a time.
   */
  default boolean sharesThread() {
    return true;
  }

  /**
   * The object of this type that all nodes on the node's event loop share. A node on a worker thread has its own
   * object. Must be called on the node's thread.
   */
  default <T> T sharedOnEventLoop(Class<T> type, Supplier<T> create) {
    return create.get();
  }

  /** True if a call from the current thread may do its work at once. */
  default boolean callsAtOnce() {
    return inContext();
  }

  /** Runs a task on the node's thread, after the current task and all earlier ones. May be called from any thread. */
  void execute(Runnable task);

  /** The same for work of the library itself, which may wait until the caller's thread has done its own. */
  default void pass(Runnable task) {
    execute(task);
  }

  /** Runs a task at once on the current thread, which may block, with the node's context as the current context. */
  default void runWithContext(Runnable task) {
    task.run();
  }

  /** Runs a task after the node's thread has read from the network. An event loop may run other tasks for a second. */
  default void afterNetwork(Runnable task) {
    execute(task);
  }

  /** The bytes of bulk work after which the thread reads from the network. A simulation may pause more often. */
  default int bytesPerPass() {
    return BulkWork.BYTES_PER_PASS;
  }

  /** The state machine has held the node's thread for so many milliseconds, during which passed tasks have waited. */
  default void held(long millis) {
  }

  /** The node's thread has begun a request of so many bytes. A simulation lets time pass for that work. */
  default void requestBegun(int bytes) {
  }

  /** Executes a task for a caller that waits for its result. Returns that, or a rejection if Vert.x is closed. */
  default <T> Future<T> execute(Runnable task, Future<T> result) {
    try {
      execute(task);
      return result;
    } catch (RejectedExecutionException closed) {
      return Future.failedFuture(new RejectedException(Reason.STOPPED, "Vert.x is closed"));
    }
  }

  /** Runs work on the node's thread, and completes the result on the caller's context, if there is one. */
  default <T> Future<T> call(Supplier<Future<T>> work) {
    if (callsAtOnce()) {
      return work.get();
    }
    CallerContextPromise<T> caller = new CallerContextPromise<>(promiseForCaller(), Vertx.currentContext());
    return execute(() -> work.get().onComplete(caller), caller.future());
  }

  /**
   * A promise whose handlers run on the node's context. Where a Future has no context, Vert.x drops the exceptions of
   * its handlers, and nobody learns of the mistake.
   */
  default <T> Promise<T> promise() {
    return Promise.promise();
  }

  /** A promise whose handlers run on the context of the current caller or, without one, on the node's. */
  default <T> Promise<T> promiseForCaller() {
    return promise();
  }

  /** Runs a task on the node's thread after a delay. Must be called on the node's thread. */
  Timer schedule(long delayMillis, Runnable task);

  /**
   * Runs a task on the node's thread when the environment ends, and all timers with it: for example when the verticle
   * is undeployed to which the thread belongs. A node that ends earlier cancels the returned timer.
   */
  default Timer whenOver(Runnable task) {
    return () -> { };
  }

  /** The source of all randomness of the node. */
  RandomGenerator random();

  /** Writes a line to the application's log. */
  default void log(Level level, String line, Optional<Throwable> cause) {
  }

  /**
   * Begins a span of the application's tracer, as a child of the caller's span. Called on the caller's thread.
   *
   * @param tags the tags of the span, requested only if there is one
   * @return {@link Span#NONE} if there is no tracer, or the caller is not traced
   */
  default Span span(String operation, Supplier<Map<String, String>> tags) {
    return Span.NONE;
  }

  /** A span of a tracer. */
  interface Span {

    /** No span. */
    Span NONE = (tags, failure) -> { };

    /** Ends the span. Called on the thread on which it began, or on its context. */
    void end(Map<String, String> tags, Optional<Throwable> failure);
  }

  /** The importance of a line in the log. */
  enum Level {
    /** For troubleshooting. */
    DEBUG,
    /** Normal operation. */
    INFO,
    /** An operator should have a look. */
    WARNING,
    /** The node has stopped itself. */
    ERROR
  }

  /** A scheduled task that can be cancelled. */
  interface Timer {

    /** Cancels the task; has no effect once it has run. */
    void cancel();
  }
}
