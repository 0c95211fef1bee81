package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.cluster.internal.group.CommonFailures;
import io.rafty.vertx.node.Env;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets the application's calls on shared data onto Raft's thread: in order, and only as fast as the cluster answers
 * them. The rest of a burst waits here, so that heartbeats and renewals of leases never queue up behind it. A call for
 * which there is no room is refused on the caller's thread.
 */
final class SharedDataThrottle {

  /** So many calls on maps and counters are with Raft at a time, with about so many bytes in both directions. */
  static final int MAX_OPEN_CALLS = 2_048;
  static final int MAX_OPEN_BYTES = 2 << 20;

  /** What a call takes of the heap besides its key and values. */
  static final int CALL_BYTES = 512;

  /** A call is refused if it has waited for so long, and no other has succeeded meanwhile. Slow is not dead. */
  static final long MAX_STALL_MILLIS = 10_000;

  /** An answer of up to so many bytes is never refused: small calls go on beside a caller that is blocked. */
  static final int SMALL_RESPONSE_BYTES = 4 << 10;

  private static final int CALLS_PER_TURN = 500;

  /** How a call is treated. */
  enum Kind {
    /** Waits while too many of its kind are open. */
    DATA,
    /** Holds up no later call, since it may be open until one of them releases a lock. */
    LOCK,
    /** The same, and is never refused. */
    RELEASE
  }

  /**
   * The bytes of a call.
   *
   * @param payload its key and values
   * @param answer  what its answer will probably carry; asked on Raft's thread, when the call's turn has come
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
  private final long room;
  private final Queue<Call<?>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  /** True while a turn is due, or will be when an open call ends. */
  private final AtomicBoolean awake = new AtomicBoolean();
  private volatile boolean closed;
  private int openCalls;
  private long openBytes;
  private long lastSuccess = Long.MIN_VALUE;
  private boolean blocked;

  /** Calls of up to {@code room} bytes may wait, and answers of as many. */
  SharedDataThrottle(Env env, long room) {
    this.env = env;
    this.room = room;
    env.whenOver(this::close);
  }

  /** Runs work on Raft's thread, or fails {@code result} without running it. May be called from any thread. */
  <T> void submit(Kind kind, CallSize size, Supplier<Future<T>> work, Completable<T> result) {
    long bytes = size.whileWaiting();
    long before = waitingBytes.getAndAdd(bytes);
    if (kind != Kind.RELEASE && before > 0 && before + bytes > room) {
      waitingBytes.addAndGet(-bytes);
      result.fail(overloaded("calls of " + before + " bytes are waiting for the cluster, and this node's limit is "
        + room));
      return;
    }
    waiting.add(new Call<>(kind, size, env.now(), work, result));
    if (closed) {
      close();
    } else if (awake.compareAndSet(false, true)) {
      wake();
    }
  }

  /** Counts bytes of answers that wait for their callers; negative when they have arrived. From any thread. */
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
    for (int i = 0; i < CALLS_PER_TURN; i++) {
      Call<?> next = waiting.peek();
      if (next == null) {
        awake.set(false);
        if (waiting.isEmpty() || !awake.compareAndSet(false, true)) {
          return;
        }
      } else if (next.kind == Kind.DATA && (openCalls >= MAX_OPEN_CALLS || openBytes >= MAX_OPEN_BYTES)) {
        blocked = true;
        return;
      } else {
        Call<?> taken = waiting.poll();
        if (taken != null) {
          begin(taken);
        }
      }
    }
    // Netty runs all tasks before it looks at its sockets, so only a timer lets heartbeats in.
    env.schedule(1, this::takeTurn);
  }

  private <T> void begin(Call<T> call) {
    waitingBytes.addAndGet(-call.size.whileWaiting());
    if (call.kind != Kind.RELEASE && env.now() - Math.max(call.since, lastSuccess) > MAX_STALL_MILLIS) {
      call.result.fail(overloaded("this call has waited behind others for more than " + MAX_STALL_MILLIS + " ms"));
      return;
    }
    long answer = call.size.answer.getAsLong();
    if (answer > SMALL_RESPONSE_BYTES && unreadBytes.get() > room) {
      call.result.fail(overloaded("responses of more than " + room + " bytes are waiting for callers whose threads are"
        + " busy"));
      return;
    }
    Future<T> outcome = Future.succeededFuture().compose(begun -> call.work.get());
    if (call.kind == Kind.DATA) {
      long bytes = call.size.whileWaiting() + answer;
      openCalls++;
      openBytes += bytes;
      outcome.onComplete(over -> ended(bytes, over.succeeded()));
    }
    outcome.onComplete(call.result);
  }

  private void ended(long bytes, boolean succeeded) {
    lastSuccess = succeeded ? env.now() : lastSuccess;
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
      call.result.fail(CommonFailures.left());
    }
  }
}
