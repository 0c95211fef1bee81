package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.JobStatus.Run;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One run of a job, on a thread of its own. An interrupt does not end every blocking call. A thread for which the job
 * no longer waits is <em>abandoned</em> until it returns.
 */
final class ActiveRun implements JobRun {

  private enum ThreadState { RUNNING, ABANDONED, ENDED }

  private static final AtomicInteger ABANDONED_IN_PROCESS = new AtomicInteger();

  private final FencedLock lock;
  private final Run description;
  private final long overdueAt;
  private final AtomicReference<ThreadState> thread = new AtomicReference<>(ThreadState.RUNNING);
  private final AtomicBoolean hasOutcome = new AtomicBoolean();
  private volatile boolean stopping;
  private volatile boolean toldToStop;
  private Runnable interrupt = () -> { };

  /** {@code overdueAt} is a time of the monotonic clock, or {@code Long.MAX_VALUE}. */
  ActiveRun(FencedLock lock, Run description, long overdueAt) {
    this.lock = lock;
    this.description = description;
    this.overdueAt = overdueAt;
  }

  static int abandonedInProcess() {
    return ABANDONED_IN_PROCESS.get();
  }

  /** Starts the thread. The result completes on any thread, when the job has returned and its Future is complete. */
  Future<Void> start(JobDefinition definition) {
    Promise<Void> ended = Promise.promise();
    ExceptionSafeCalls.run(() -> interrupt = definition.threads().start("rafty-job-" + definition.name(), () -> {
      Future<Void> work = ExceptionSafeCalls.call("the job", () -> call(definition.job()));
      threadEnded();
      work.onComplete(ended);
    })).ifPresent(refused -> {
      threadEnded();
      ended.tryFail(refused);
    });
    return ended.future();
  }

  private Future<Void> call(Job job) {
    try {
      Future<?> work = job.run(this);
      return work != null ? work.mapEmpty() : Future.failedFuture(new NullPointerException("the job has returned null:"
        + " return Future.succeededFuture() if its work is done"));
    } catch (Exception thrown) {
      return Future.failedFuture(thrown);
    }
  }

  private void threadEnded() {
    if (thread.getAndSet(ThreadState.ENDED) == ThreadState.ABANDONED) {
      ABANDONED_IN_PROCESS.decrementAndGet();
    }
  }

  /** Asks the job to stop. */
  void signal() {
    stopping = true;
  }

  /** Returns true for the first of the end of the run and its time limit, which may race on different threads. */
  boolean decideOutcome() {
    signal();
    return hasOutcome.compareAndSet(false, true);
  }

  /** True if {@link #isHeld} has returned false, or the job was interrupted. It may then have left work undone. */
  boolean wasToldToStop() {
    return toldToStop;
  }

  void interrupt() {
    toldToStop = true;
    interrupt.run();
  }

  /** Abandons the thread, and returns true, unless the thread has ended or is already abandoned. */
  boolean abandonThread() {
    boolean abandoned = thread.compareAndSet(ThreadState.RUNNING, ThreadState.ABANDONED);
    if (abandoned) {
      ABANDONED_IN_PROCESS.incrementAndGet();
    }
    return abandoned;
  }

  boolean hasThreadEnded() {
    return thread.get() == ThreadState.ENDED;
  }

  boolean isOverdue(long now) {
    return now >= overdueAt;
  }

  Run description() {
    return description;
  }

  @Override
  public long token() {
    return lock.token();
  }

  @Override
  public boolean isHeld() {
    boolean held = !stopping && lock.isHeld();
    if (!held) {
      toldToStop = true;
    }
    return held;
  }

  @Override
  public Optional<Instant> scheduledAt() {
    return description.scheduledAt();
  }
}
