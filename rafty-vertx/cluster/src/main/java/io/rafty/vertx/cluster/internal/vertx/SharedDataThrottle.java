package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.cluster.ClusterException;
import io.rafty.vertx.cluster.internal.group.ClusterManagerExceptions;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.AsyncResult;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the application's calls on shared data to the Raft thread in order, and only as fast as the cluster completes
 * them. The rest of a burst waits here, so that heartbeats and lease renewals never queue behind it. If the queue is
 * full, a call is rejected on the caller's thread.
 */
final class SharedDataThrottle {

  /** The maximum number of open calls on maps and counters, and the approximate maximum of their total bytes. */
  static final int MAX_OPEN_CALLS = 2_048;
  static final int MAX_OPEN_BYTES = 2 << 20;
  /**
   * The limit on open calls starts here. A call that succeeds within {@link #FAST_CALL_MILLIS} while others are waiting
   * raises the limit by one, and any other call lowers it, so each burst starts with a low limit. Only open calls can
   * time out, so a slow cluster must have few of them.
   */
  static final int MIN_OPEN_CALLS = 256;
  static final long FAST_CALL_MILLIS = 500;

  /** The heap that a call uses in addition to its key and values. */
  static final int CALL_BYTES = 512;

  /**
   * A call is rejected if it has waited this long while no other call has succeeded. A cluster that is slow but makes
   * progress causes no such rejection.
   */
  static final long MAX_STALL_MILLIS = 10_000;

  /** A response up to this size is never rejected, so that a blocked caller does not stop small calls. */
  static final int SMALL_RESPONSE_BYTES = 4 << 10;

  /** How a call is treated. */
  enum Kind {
    /** A call on a map or a counter. It waits while too many such calls are open. */
    DATA,
    /** A call on a lock. It never delays later calls, because it may stay open until a later call releases the lock. */
    LOCK,
    /** The release of a lock. It is treated like {@link #LOCK}, but is never rejected as overloaded. */
    RELEASE
  }

  /**
   * The bytes of a call.
   *
   * @param payload the size of its key and values
   * @param answer  the expected size of its response, evaluated on the Raft thread when the call starts
   */
  record CallSize(long payload, LongSupplier answer) {

    static final CallSize NONE = new CallSize(0, () -> 0);

    private long whileWaiting() {
      return CALL_BYTES + payload;
    }
  }

  private record Call<T>(Kind kind, CallSize size, long since, Supplier<Future<T>> work, Completable<T> result) {
  }

  private final Env env;
  private final BulkWork starting;
  private final long maxQueuedBytes;
  private final Queue<Call<?>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  /** True while {@link #takeTurn} is scheduled, or will be scheduled when an open call ends. */
  private final AtomicBoolean awake = new AtomicBoolean();
  private volatile boolean closed;
  private int openCalls;
  private int openCallLimit = MIN_OPEN_CALLS;
  private long openBytes;
  private long lastSuccess = Long.MIN_VALUE;
  /** Why the last call failed, if the shared data was not available. */
  private @Nullable ClusterException outage;
  private boolean blocked;

  /** {@code maxQueuedBytes} limits the waiting calls and, separately, the undelivered responses. */
  SharedDataThrottle(Env env, long maxQueuedBytes) {
    this.env = env;
    this.starting = new BulkWork(env);
    this.maxQueuedBytes = maxQueuedBytes;
    env.whenOver(this::close);
  }

  /** Runs work on Raft's thread, or fails {@code result} without running it. May be called from any thread. */
  <T> void submit(Kind kind, CallSize size, Supplier<Future<T>> work, Completable<T> result) {
    long bytes = size.whileWaiting();
    long before = waitingBytes.getAndAdd(bytes);
    if (kind != Kind.RELEASE && before > 0 && before + bytes > maxQueuedBytes) {
      waitingBytes.addAndGet(-bytes);
      result.fail(overloaded("calls of " + before + " bytes are waiting for the cluster, and this node's limit is "
        + maxQueuedBytes));
      return;
    }
    waiting.add(new Call<>(kind, size, env.now(), work, result));
    if (closed) {
      close();
    } else if (awake.compareAndSet(false, true)) {
      wake();
    }
  }

  /** Adds to the bytes of undelivered responses, or subtracts if negative. May be called from any thread. */
  void unread(long bytes) {
    unreadBytes.addAndGet(bytes);
  }

  private static RejectedException overloaded(String why) {
    return new RejectedException(RejectedException.Reason.OVERLOADED, "the shared data is overloaded: " + why
      + ". Nothing was changed; retry later, and make fewer calls at a time");
  }

  private void wake() {
    try {
      env.execute(this::takeTurn);
    } catch (RejectedExecutionException left) {
      close();
    }
  }

  private void takeTurn() {
    starting.begin(env.now());
    while (starting.hasTime()) {
      Call<?> next = waiting.peek();
      if (next == null) {
        awake.set(false);
        if (waiting.isEmpty() || !awake.compareAndSet(false, true)) {
          return;
        }
      } else if (next.kind == Kind.DATA && (openCalls >= openCallLimit || openBytes >= MAX_OPEN_BYTES)) {
        blocked = true;
        return;
      } else {
        Call<?> taken = waiting.poll();
        if (taken != null) {
          begin(taken);
          starting.spendTimed(taken.size.whileWaiting());
        }
      }
    }
    starting.pause(this::takeTurn);
  }

  private <T> void begin(Call<T> call) {
    waitingBytes.addAndGet(-call.size.whileWaiting());
    long begunAt = env.now();
    if (call.kind != Kind.RELEASE && begunAt - Math.max(call.since, lastSuccess) > MAX_STALL_MILLIS) {
      call.result.fail(outage != null ? outage
        : overloaded("this call has waited behind others for more than " + MAX_STALL_MILLIS + " ms"));
      return;
    }
    long answer = call.size.answer.getAsLong();
    if (answer > SMALL_RESPONSE_BYTES && unreadBytes.get() > maxQueuedBytes) {
      call.result.fail(overloaded("responses of more than " + maxQueuedBytes + " bytes are waiting for callers whose"
        + " threads are busy"));
      return;
    }
    Future<T> outcome = Future.succeededFuture().compose(begun -> call.work.get());
    if (call.kind == Kind.DATA) {
      long bytes = call.size.whileWaiting() + answer;
      openCalls++;
      openBytes += bytes;
      outcome.onComplete(over -> ended(bytes, begunAt, over));
    }
    outcome.onComplete(call.result);
  }

  private void ended(long bytes, long begunAt, AsyncResult<?> outcome) {
    long now = env.now();
    lastSuccess = outcome.succeeded() ? now : lastSuccess;
    outage = outcome.cause() instanceof ClusterException failure ? failure : null;
    boolean grows = outcome.succeeded() && now - begunAt <= FAST_CALL_MILLIS && !waiting.isEmpty();
    openCallLimit = grows ? Math.min(MAX_OPEN_CALLS, openCallLimit + 1) : Math.max(MIN_OPEN_CALLS, openCallLimit - 1);
    openCalls--;
    openBytes -= bytes;
    if (blocked) {
      blocked = false;
      wake();
    }
  }

  private void close() {
    closed = true;
    for (Call<?> call = waiting.poll(); call != null; call = waiting.poll()) {
      waitingBytes.addAndGet(-call.size.whileWaiting());
      call.result.fail(ClusterManagerExceptions.left());
    }
  }
}
