package io.rafty.vertx.node.loop;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.GroupMemory;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the application's commands and reads from any thread to the node's, and their answers back. Those that a
 * thread makes in a row while the node is busy share one task, and each has only the promise that its caller sees.
 */
final class Inbox {

  /** What a request does in a running node. It gives its outcome to {@code caller} once, or throws a rejection. */
  interface Work {
    void begin(NodeLoop loop, long now, Completable<Buffer> caller);
  }

  /** Begins the requests, on the node's thread. Throws nothing. */
  interface Receiver {
    void begin(long now, RequestKind kind, Work work, Completable<Buffer> caller);
  }

  private final Env env;
  private final GroupMemory.Part shared;
  private final Receiver receiver;
  /** The task that was scheduled last, if no other call has followed it. */
  private volatile @Nullable Task last;
  /** The bytes that were copied for requests which have not begun: the node's own limits do not count them yet. */
  private final AtomicLong waiting = new AtomicLong();

  Inbox(Env env, GroupMemory.Part shared, Receiver receiver) {
    this.shared = shared;
    this.env = env;
    this.receiver = receiver;
  }

  long waitingBytes() {
    return waiting.get();
  }

  /** Makes a request, for which so many bytes were copied. Its result completes on the caller's context, if any. */
  Future<Buffer> add(RequestKind kind, int copied, Work work) {
    if (env.callsAtOnce()) {
      Request request = new Request(kind, copied, work, env.promise(), null);
      receiver.begin(env.now(), kind, work, request);
      return request.promise.future();
    }
    waiting.addAndGet(copied);
    shared.add(0, copied);
    Request request = new Request(kind, copied, work, env.promiseForCaller(), Vertx.currentContext());
    Task task = last;
    return task != null && task.takes(request) ? request.promise.future() : schedule(request);
  }

  /** Takes any other call from another thread to the node's. That thread's later requests do not overtake it. */
  <T> Future<T> call(Promise<T> promise, Supplier<Future<T>> work) {
    last = null;
    return env.call(promise, work);
  }

  private Future<Buffer> schedule(Request request) {
    Task task = new Task(request);
    try {
      Future<Buffer> result = env.execute(task, request.promise.future());
      // an environment that has refused the request will not run the task
      last = result.isComplete() ? null : task;
      return result;
    } catch (RejectedExecutionException closed) {
      return Future.failedFuture(new RejectedException(RejectedException.Reason.STOPPED, "Vert.x is closed"));
    }
  }

  /** Requests of one thread. If other threads could add theirs, they might overtake their own earlier tasks. */
  private final class Task implements Runnable {

    private final Thread caller = Thread.currentThread();
    /** Null once the task has begun. */
    private final AtomicReference<@Nullable Request> newest;

    private Task(Request first) {
      this.newest = new AtomicReference<>(first);
    }

    private boolean takes(Request request) {
      Request before = caller.equals(Thread.currentThread()) ? newest.get() : null;
      request.next = before;
      if (before != null && newest.compareAndSet(before, request)) {
        return true;
      }
      request.next = null;
      return false;
    }

    @Override
    public void run() {
      Request oldest = null;
      for (Request each = newest.getAndSet(null); each != null; ) {
        Request older = each.next;
        each.next = oldest;
        oldest = each;
        each = older;
      }
      long now = env.now();
      long begun = 0;
      while (oldest != null) {
        Request request = oldest;
        oldest = request.next;
        request.next = null;
        begun += request.copied;
        receiver.begin(now, request.kind, request.work, request);
      }
      waiting.addAndGet(-begun);
      shared.add(0, -begun);
    }
  }

  private static final class Request implements Completable<Buffer> {

    private final RequestKind kind;
    private final int copied;
    private final Work work;
    private final Promise<Buffer> promise;
    /** The caller's context, unless it is the node's own. */
    private final @Nullable Context caller;
    private @Nullable Request next;

    private Request(RequestKind kind, int copied, Work work, Promise<Buffer> promise, @Nullable Context caller) {
      this.kind = kind;
      this.copied = copied;
      this.work = work;
      this.promise = promise;
      this.caller = caller;
    }

    /** Runs a caller's handlers in a task of their own: the node may be in the middle of a turn on the same thread. */
    @Override
    public void complete(@Nullable Buffer result, @Nullable Throwable failure) {
      try {
        if (caller != null) {
          caller.runOnContext(nothing -> end(result, failure));
          return;
        }
      } catch (RejectedExecutionException closed) {
        // the caller's context is closed, so the result is given on this thread
      }
      end(result, failure);
    }

    private void end(@Nullable Buffer result, @Nullable Throwable failure) {
      try {
        if (failure == null) {
          promise.tryComplete(result);
        } else {
          promise.tryFail(failure);
        }
      } catch (RejectedExecutionException closed) {
        // handlers that belong to the closed context can no longer run
      }
    }
  }
}
