package io.rafty.vertx.service;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.loop.BlockedConsumerException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The threads on which the consumers of a process run. They are separate from the worker pool of Vert.x, which the
 * storage needs. A consumer holds a thread for a run of quick calls, or until a slow call has returned a Future.
 *
 * <p>An interrupt does not end every blocking call, for example a read from a {@code java.net.Socket}. Such a thread is
 * <em>abandoned</em>: it stays blocked, and the consumer's next call gets another thread.
 */
final class ConsumerThreads {

  /**
   * The limits.
   *
   * @param threads all threads, including the abandoned threads. Further calls wait
   * @param threadsPerName the thread limit for one consumer of a service, across all groups, so that one hanging
   *     receiver leaves threads for the other consumers
   * @param abandoned once the process has this many abandoned threads, a consumer with an abandoned thread gets no
   *     further thread. The remaining threads are kept for the consumers that work
   * @param abandonedPerConsumer a consumer with this many abandoned threads on one node gets no further thread there
   */
  record Limits(int threads, int threadsPerName, int abandoned, int abandonedPerConsumer) {
  }

  static final ConsumerThreads OF_PROCESS = new ConsumerThreads(new Limits(256, 128, 64, 4));

  /**
   * How long an idle thread is kept: long enough to reuse it for a stream of events, and short enough that it ends soon
   * after its node.
   */
  private static final long IDLE_MILLIS = 500;
  private static final String ADVICE = ". Give the blocking calls of consumers a timeout, such as the read timeout of a"
    + " socket. Restarting this server frees the threads";

  private enum State { WAITING, RUNNING, ABANDONED, ENDED }

  private final Limits limits;
  private final ThreadPermits allPermits;
  private final Map<List<String>, ThreadPermits> permitsByName = new ConcurrentHashMap<>();
  private final AtomicInteger abandoned = new AtomicInteger();
  /**
   * The pool itself is unbounded, because the permits limit the number of threads. They are daemon threads, because an
   * abandoned thread must not keep the process alive.
   */
  private final Executor pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_MILLIS, TimeUnit.MILLISECONDS,
    new SynchronousQueue<>(),
    Thread.ofPlatform().name("rafty-consumer-", 1).daemon().inheritInheritableThreadLocals(false).factory());

  ConsumerThreads(Limits limits) {
    this.limits = limits;
    this.allPermits = new ThreadPermits(limits.threads);
  }

  /** Creates the caller for one consumer on one node. */
  Caller newCaller(String service, String consumer) {
    return new Caller(permitsByName.computeIfAbsent(List.of(service, consumer),
      name -> new ThreadPermits(limits.threadsPerName)));
  }

  /** Makes the calls of one consumer. Used only on its node's thread. */
  final class Caller {

    private final ThreadPermits namePermits;
    /** The abandoned calls, and the current call. */
    private final List<Call<?>> calls = new ArrayList<>();

    private Caller(ThreadPermits namePermits) {
      this.namePermits = namePermits;
    }

    /**
     * Cancels or interrupts any earlier call, and runs the work on a consumer thread. The work runs with the Vert.x
     * context of {@code env}, and the result completes on that context.
     */
    <T> Future<T> call(Env env, Callable<T> work) {
      giveUp();
      if (calls.size() >= limits.abandonedPerConsumer) {
        return blocked(limits.abandonedPerConsumer + " of its earlier calls still block their threads, although they"
          + " were interrupted");
      } else if (!calls.isEmpty() && abandoned.get() >= limits.abandoned) {
        return blocked("an earlier call still blocks its thread, although it was interrupted, and this process has"
          + " reached its limit of " + limits.abandoned + " such threads");
      }
      Call<T> call = new Call<>(env, work, namePermits);
      calls.add(call);
      namePermits.acquire(call.withNamePermit);
      return call.result.future();
    }

    private <T> Future<T> blocked(String why) {
      return Future.failedFuture(new BlockedConsumerException(why + ADVICE));
    }

    /** Interrupts the calls that are running, and cancels a call that is waiting. */
    void giveUp() {
      List.copyOf(calls).forEach(Call::giveUp);
      calls.removeIf(call -> call.state.get() == State.ENDED);
    }

    /** Why the current call has no thread yet; empty unless it is waiting. */
    Optional<String> shortage() {
      return calls.isEmpty() ? Optional.empty() : calls.get(calls.size() - 1).shortage();
    }
  }

  private final class Call<T> {

    private final Env env;
    private final InterruptibleCall<T> work;
    private final ThreadPermits namePermits;
    private final Promise<T> result;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final AtomicInteger permits = new AtomicInteger();
    /**
     * These two callbacks are kept in fields, because {@link ThreadPermits#cancel} finds a callback by its identity.
     */
    private final Runnable withNamePermit = this::acquireThread;
    private final Runnable withBothPermits = this::start;

    private Call(Env env, Callable<T> work, ThreadPermits namePermits) {
      this.env = env;
      this.work = new InterruptibleCall<>(work);
      this.namePermits = namePermits;
      this.result = env.promise();
    }

    private void acquireThread() {
      permits.set(1);
      allPermits.acquire(withBothPermits);
    }

    private void start() {
      permits.set(2);
      // the operating system may refuse another thread
      ExceptionSafeCalls.run(() -> pool.execute(() -> env.runWithContext(this::run)))
        .ifPresent(refused -> end(Future.failedFuture(refused)));
    }

    private void run() {
      end(state.compareAndSet(State.WAITING, State.RUNNING) ? invoke() : Future.failedFuture(cancellation()));
    }

    private Future<T> invoke() {
      try {
        return Future.succeededFuture(work.call());
      } catch (Throwable thrown) {
        return Future.failedFuture(thrown);
      }
    }

    private void end(Future<T> outcome) {
      if (state.getAndSet(State.ENDED) == State.ABANDONED) {
        abandoned.decrementAndGet();
      }
      allPermits.release();
      namePermits.release();
      // this throws if Vert.x was closed meanwhile, and then nobody is waiting for the result
      ExceptionSafeCalls.run(() -> outcome.onComplete(result::tryComplete, result::tryFail));
    }

    private void giveUp() {
      if (state.compareAndSet(State.WAITING, State.ENDED)) {
        // a call that is in neither queue is about to get a thread, which then releases both permits
        if (!namePermits.cancel(withNamePermit) && allPermits.cancel(withBothPermits)) {
          namePermits.release();
        }
        result.tryFail(cancellation());
        return;
      }
      if (state.compareAndSet(State.RUNNING, State.ABANDONED)) {
        abandoned.incrementAndGet();
      }
      work.interrupt();
    }

    private CancellationException cancellation() {
      return new CancellationException("the call was given up before it had a thread");
    }

    private Optional<String> shortage() {
      int held = permits.get();
      if (held == 2 || state.get() != State.WAITING) {
        return Optional.empty();
      }
      return Optional.of((held == 0 ? "its calls in other groups block all " + limits.threadsPerName
        + " threads that one consumer may use" : "other calls block all " + limits.threads
        + " threads that the consumers of this process may use") + ADVICE);
    }
  }
}
