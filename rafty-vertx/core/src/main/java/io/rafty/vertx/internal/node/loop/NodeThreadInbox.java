package io.rafty.vertx.internal.node.loop;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.BulkTasks;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.CallerContextPromise;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.admission.QueuedAnswer;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.admission.RequestLimits.Load;
import io.rafty.vertx.internal.node.admission.UrgentInboxReserve;
import io.rafty.vertx.internal.node.events.Instrumentation;
import io.rafty.vertx.spi.RaftMeasurements.RequestKind;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes calls from any thread to the node's thread, and their results back. Calls keep their order, except that a
 * call on the node's own context begins at once unless it is a command. Consecutive commands and reads of one thread
 * share a task while the node is busy, and each of them allocates only the promise that its caller sees. If the node
 * throws an exception, the call fails. Any exception other than a rejection is a bug, and also stops the node.
 */
final class NodeThreadInbox {

  /** The work of a request in a running node. It either completes {@code caller} once, or throws a rejection. */
  interface Work {
    void begin(NodeLoop loop, long now, long deadline, Completable<Buffer> caller);
  }

  private static final int MAX_REQUESTS_PER_TASK = 1024;
  /**
   * Up to this many requests leave the inbox together. That saves updates of the inbox's counters, which are shared
   * with the callers' threads.
   */
  private static final int REQUESTS_PER_STEP = 32;

  private final Env env;
  private final RequestLimits limits;
  private final Instrumentation instrumentation;
  private final Supplier<NodeLoop> loop;
  private final BooleanSupplier isInBatch;
  private final Consumer<Throwable> broken;
  private final BulkTasks tasks;
  private final UrgentInboxReserve reserve;
  /** The number of requests of each kind that were rejected on other threads, and are not yet in the meters. */
  private final AtomicLongArray uncountedRejections = new AtomicLongArray(RequestKind.values().length);
  /** The task that was scheduled last, if no other call has followed it. */
  private volatile @Nullable Task last;
  /** True while commands have left the counters of the inbox, but have not all begun. */
  private boolean isBeginningCommands;

  /** Creates the inbox. {@code loop} throws a rejection if the node is not running. */
  NodeThreadInbox(Env env, RequestLimits limits, UrgentInboxReserve reserve, Instrumentation instrumentation,
                  Supplier<NodeLoop> loop, BooleanSupplier isInBatch, Consumer<Throwable> broken) {
    this.env = env;
    this.limits = limits;
    this.reserve = reserve;
    this.instrumentation = instrumentation;
    this.loop = loop;
    this.isInBatch = isInBatch;
    this.broken = broken;
    this.tasks = new BulkTasks(env);
  }

  /** Runs work on the node's thread. Its result completes on the caller's context, if there is one. */
  <T> Future<T> call(Supplier<Future<T>> work) {
    return env.callsAtOnce() ? guarded(work) : schedule(work, env.promiseForCaller());
  }

  /**
   * Like {@link #call}, for work that may append an entry or begin a batch. If a codec or a handler calls this method
   * in the middle of the leader's batch, the work waits for a later task.
   */
  <T> Future<T> callOutsideBatch(Supplier<Future<T>> work) {
    return env.callsAtOnce() && isInBatch.getAsBoolean() ? schedule(work, env.promiseForCaller()) : call(work);
  }

  /** Like {@link #call}, for a message from another server, which does not wait behind a flood of requests. */
  <T> Future<T> callForPeer(Supplier<Future<T>> work) {
    return env.call(() -> guarded(work));
  }

  /**
   * Like {@link #call}, but a caller without a context, such as a main method, can still use the result after Vert.x
   * was closed.
   */
  Future<Void> callForEnd(Supplier<Future<Void>> work) {
    Promise<Void> promise = Vertx.currentContext() == null ? Promise.promise() : env.promiseForCaller();
    if (env.inContext() && !isInBatch.getAsBoolean()) {
      guarded(work).onComplete(promise);
      return promise.future();
    }
    return schedule(work, promise);
  }

  private <T> Future<T> schedule(Supplier<Future<T>> work, Promise<T> promise) {
    last = null;
    CallerContextPromise<T> caller = new CallerContextPromise<>(promise, Vertx.currentContext());
    return env.execute(() -> tasks.runShort(() -> guarded(work).onComplete(caller)), caller.future());
  }

  private <T> Future<T> guarded(Supplier<Future<T>> work) {
    try {
      return work.get();
    } catch (Throwable thrown) {
      if (!(thrown instanceof RejectedException)) {
        broken.accept(thrown);
      }
      return Future.failedFuture(thrown);
    }
  }

  /**
   * Submits a request to a state machine. The body is copied, because the node reads it later, while the caller may
   * reuse its buffer immediately. A request that exceeds a limit is rejected on the caller's thread.
   */
  Future<Buffer> requestWithCopy(RequestKind kind, String machine, Buffer body, Function<Buffer, Work> work) {
    int length = body.length();
    Optional<RejectedException> tooLarge = limits.refusalOfSize(length);
    boolean atOnce = env.callsAtOnce() && !(kind == RequestKind.COMMAND && wouldOvertake(machine, body));
    Optional<RejectedException> refusal = tooLarge.isPresent() || atOnce ? tooLarge
      : limits.refusalAtInbox(loadOf(kind), length);
    if (refusal.isEmpty()) {
      return request(kind, length, atOnce, work.apply(Buffer.buffer(length).appendBuffer(body)));
    }
    Optional<Completable<Buffer>> reserved = tooLarge.isEmpty() && kind == RequestKind.COMMAND
      ? reserve.take(machine, body, () -> limits.refusalAtInbox(Load.OTHER, length).isEmpty()) : Optional.empty();
    return reserved.isEmpty() ? reject(kind, refusal.get())
      : request(kind, length, false, work.apply(Buffer.buffer(length).appendBuffer(body))).onComplete(reserved.get());
  }

  /**
   * True if a command on the node's context must wait for the commands in the inbox. Those may come from the same
   * thread, because an HTTP handler runs on a duplicate of its verticle's context.
   */
  private boolean wouldOvertake(String machine, Buffer command) {
    return (isBeginningCommands || limits.inInbox(Load.COMMAND) > 0) && !limits.isUrgent(machine, command);
  }

  /** Rejects a command that is not encoded yet, if the node is full and the state machine has no urgent commands. */
  Optional<Future<Buffer>> rejectIfFull(String machine, long expectedBytes) {
    Optional<RejectedException> refusal = limits.refusalBeforeEncoding(expectedBytes);
    if (refusal.isEmpty() && !env.callsAtOnce()) {
      refusal = limits.refusalAtInbox(Load.COMMAND, 0);
    }
    return refusal.filter(full -> !reserve.mayBeUsedBy(machine))
      .map(full -> reject(RequestKind.COMMAND, full));
  }

  private static Load loadOf(RequestKind kind) {
    return kind == RequestKind.COMMAND ? Load.COMMAND : kind == RequestKind.READ ? Load.READ : Load.OTHER;
  }

  private Future<Buffer> reject(RequestKind kind, RejectedException refusal) {
    if (env.callsAtOnce()) {
      return request(kind, 0, (node, now, deadline, caller) -> caller.fail(refusal));
    }
    if (uncountedRejections.getAndIncrement(kind.ordinal()) == 0) {
      env.execute(() -> countRejections(kind, refusal), Future.succeededFuture());
    }
    instrumentation.span(kind).end(Map.of(), Optional.of(refusal));
    Context context = Vertx.currentContext();
    if (context == null) {
      // a promise of the node's context is not used, because each of its handlers would be a task for the node's event
      // loop
      return Future.failedFuture(refusal);
    }
    // fail in a separate task, because a handler that submits the next request would overflow the stack
    CallerContextPromise<Buffer> caller = new CallerContextPromise<>(env.promiseForCaller(), context);
    caller.fail(refusal);
    return caller.future();
  }

  private void countRejections(RequestKind kind, RejectedException refusal) {
    for (long left = uncountedRejections.getAndSet(kind.ordinal(), 0); left > 0; left--) {
      instrumentation.observed(kind, (result, failure) -> { }).fail(refusal);
    }
  }

  /** Called on the node's thread when the node has stopped. */
  void end() {
    tasks.end();
  }

  /** Submits a command or a read for which {@code copied} bytes were copied, and traces it until its response. */
  Future<Buffer> request(RequestKind kind, int copied, Work work) {
    return request(kind, copied, env.callsAtOnce(), work);
  }

  @SuppressWarnings("ReferenceEquality") // NONE is a marker
  private Future<Buffer> request(RequestKind kind, int copied, boolean atOnce, Work work) {
    Env.Span span = instrumentation.span(kind);
    if (span == Env.Span.NONE) {
      return add(kind, copied, atOnce, work);
    }
    AtomicReference<Map<String, String>> position = new AtomicReference<>(Map.of());
    Work traced = (node, now, deadline, caller) -> work.begin(node, now, deadline, (result, failure) -> {
      position.set(node.position());
      caller.complete(result, failure);
    });
    return add(kind, copied, atOnce, traced)
      .onComplete(end -> span.end(Objects.requireNonNull(position.get()), Optional.ofNullable(end.cause())));
  }

  private Future<Buffer> add(RequestKind kind, int copied, boolean atOnce, Work work) {
    long now = env.now();
    if (atOnce) {
      Request request = new Request(kind, copied, limits.deadline(now), work, env.promise(), null);
      begin(now, request);
      return request.future();
    }
    limits.countInbox(loadOf(kind), 1, copied);
    Request request =
      new Request(kind, copied, limits.deadline(now), work, env.promiseForCaller(), Vertx.currentContext());
    Task open = last;
    if (open != null && open.takes(request)) {
      return request.future();
    }
    Task task = new Task(request);
    last = task;
    Future<Buffer> result = env.execute(() -> tasks.run(task), request.future());
    // An environment that has rejected the request will not run the task. If another thread has scheduled a task
    // meanwhile, it is unknown which of the two comes last.
    if (result.isComplete() || !task.equals(last)) {
      last = null;
    }
    return result;
  }

  private void begin(long now, Request request) {
    env.requestBegun(request.copied);
    Completable<Buffer> caller = request;
    try {
      NodeLoop running = loop.get();
      caller = instrumentation.observed(request.kind, request);
      limits.admitFromInbox(now, loadOf(request.kind), request.deadline);
      request.work.begin(running, now, request.deadline, caller);
    } catch (RejectedException rejected) {
      caller.fail(rejected);
    } catch (Throwable thrown) {
      broken.accept(thrown);
      request.fail(thrown);
    }
  }

  /**
   * A batch of requests from one thread. If another thread could add a request, that request might overtake the earlier
   * tasks of its own thread.
   */
  private final class Task implements Runnable {

    private final Thread caller = Thread.currentThread();
    /** The head of the linked list of requests, or null once the task has started. */
    private final AtomicReference<@Nullable Request> newest;
    /** The number of requests in this task. Used only on the caller's thread. */
    private int size = 1;
    /** The head of the requests that have not begun, once the task has started. */
    private @Nullable Request oldest;

    private Task(Request first) {
      this.newest = new AtomicReference<>(first);
    }

    private boolean takes(Request request) {
      Request before = caller.equals(Thread.currentThread()) && size < MAX_REQUESTS_PER_TASK ? newest.get() : null;
      request.next = before;
      if (before != null && newest.compareAndSet(before, request)) {
        size++;
        return true;
      }
      request.next = null;
      return false;
    }

    @Override
    public void run() {
      for (Request each = newest.getAndSet(null); each != null; ) {
        Request older = each.next;
        each.next = oldest;
        oldest = each;
        each = older;
      }
      boolean hasTime = true;
      while (oldest != null && hasTime) {
        hasTime = beginSome();
      }
      if (oldest != null) {
        tasks.continueWith(this);
      }
    }

    /** Begins the next requests of one kind, and returns whether there is time for more. */
    private boolean beginSome() {
      Request first = Objects.requireNonNull(oldest);
      RequestKind kind = first.kind;
      int requests = 0;
      long bytes = 0;
      while (oldest != null && oldest.kind == kind && requests < REQUESTS_PER_STEP && bytes < BulkWork.SMALL_BYTES) {
        requests++;
        bytes += oldest.copied;
        oldest = oldest.next;
      }
      // subtract first, so that no request is counted both in the inbox and as open
      limits.countInbox(loadOf(kind), -requests, -bytes);
      long now = tasks.now();
      isBeginningCommands = kind == RequestKind.COMMAND;
      for (int i = 0; i < requests; i++) {
        Request request = Objects.requireNonNull(first);
        first = request.next;
        request.next = null;
        begin(now, request);
      }
      isBeginningCommands = false;
      return tasks.spend(requests, bytes);
    }
  }

  private static final class Request extends CallerContextPromise<Buffer> {

    private final RequestKind kind;
    private final int copied;
    private final long deadline;
    private final Work work;
    private @Nullable Request next;
    private @Nullable QueuedAnswer queued;

    private Request(RequestKind kind, int copied, long deadline, Work work, Promise<Buffer> promise,
                    @Nullable Context caller) {
      super(promise, caller);
      this.kind = kind;
      this.copied = copied;
      this.deadline = deadline;
      this.work = work;
    }

    @Override
    public void complete(@Nullable Buffer result, @Nullable Throwable failure) {
      Context caller = caller();
      if (result == null || kind == RequestKind.COMMAND || result.length() <= QueuedAnswer.UNCOUNTED_BYTES
        || caller == null) {
        super.complete(result, failure);
        return;
      }
      queued = QueuedAnswer.admit(caller, result.length());
      if (queued != null) {
        super.complete(result, null);
      } else {
        super.complete(null, QueuedAnswer.noRoomFor(result.length()));
      }
    }

    @Override
    protected void end(@Nullable Buffer result, @Nullable Throwable failure) {
      if (queued != null) {
        queued.release();
        queued = null;
      }
      super.end(result, failure);
    }
  }
}
