package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.JobControl;
import io.rafty.vertx.shared.JobStatus;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.internal.access.Caller;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The periodic jobs of one {@code RaftSharedData} or cluster manager. They run on the context of their {@link
 * JobMonitor}. The methods are called on that context, unless they say otherwise.
 */
public final class Jobs {

  private final Env env;
  private final JobMonitor monitor;
  private final String machine;
  private final Supplier<Future<JobSession>> sessions;
  private final long closeMillis;
  private final Set<JobLoop> open = new LinkedHashSet<>();
  private volatile boolean closed;

  /**
   * Creates the jobs of a server.
   *
   * @param machine     the name of the state machine with the shared data
   * @param sessions    gives the current session when locks may be granted in it. After a failure, it is asked again
   * @param closeMillis how long the lease of a run is renewed after {@link PeriodicJob#close()}
   */
  public Jobs(JobMonitor monitor, String machine, Supplier<Future<JobSession>> sessions, long closeMillis) {
    this.env = monitor.env();
    this.monitor = monitor;
    this.machine = machine;
    this.sessions = sessions;
    this.closeMillis = closeMillis;
  }

  /** Starts a job, which ends with the caller's verticle. May be called from any thread. */
  public PeriodicJob start(JobDefinition definition) {
    definition.calendar().ifPresent(calendar -> calendar.check(env.wallClock()));
    if (closed) {
      throw StateAccess.closedFailure();
    }
    JobLoop job = new JobLoop(env, definition, sessions, closeMillis);
    Env.Timer undeployed = Caller.current(env).whenUndeployed(job::close);
    try {
      // At once if possible, so that the caller's next call already finds the job.
      if (env.callsAtOnce()) {
        begin(definition.name(), job, undeployed);
      } else {
        env.execute(() -> begin(definition.name(), job, undeployed));
      }
    } catch (RejectedExecutionException ended) {
      undeployed.cancel();
      throw StateAccess.closedFailure();
    }
    return job;
  }

  private void begin(String name, JobLoop job, Env.Timer undeployed) {
    open.add(job);
    job.closed().onComplete(over -> {
      open.remove(job);
      undeployed.cancel();
    });
    if (closed || monitor.isFinishing()) {
      job.abandon();
    } else {
      job.begin(monitor.monitor(machine, name));
    }
  }

  /**
   * Shows and controls a job. May be called from any thread.
   *
   * @param current gives the current session, even while no locks may be granted in it
   */
  public JobControl control(String name, Supplier<Future<JobSession>> current) {
    StateAccess.name(StateAccess.JOB_KIND, Objects.requireNonNull(name, "name"));
    return new JobControl() {
      @Override
      public Future<JobStatus> status() {
        return call(StoredJob::status);
      }

      @Override
      public Future<Void> runNow() {
        return change(JobRecord::requested);
      }

      @Override
      public Future<Void> pause() {
        return change(JobRecord::paused);
      }

      @Override
      public Future<Void> resume() {
        return change(JobRecord::resumed);
      }

      private Future<Void> change(UnaryOperator<JobRecord> change) {
        return call(stored -> stored.control(monitor.has(machine, name), change));
      }

      private <T> Future<T> call(Function<StoredJob, Future<T>> work) {
        return env.call(() -> ExceptionSafeCalls.call(current).compose(session -> work.apply(session.stored(name))));
      }
    };
  }

  /** May be called from any thread. */
  void refuseNewJobs() {
    closed = true;
  }

  /** Closes all jobs, and renews the leases of their runs for up to {@code millis}. Never fails. */
  public Future<Void> close(long millis) {
    closed = true;
    return Future.join(List.copyOf(open).stream().map(job -> job.closeWithin(millis)).toList()).mapEmpty();
  }

  /** Ends all jobs at once, because their leases can no longer be renewed. */
  public void abandon() {
    closed = true;
    List.copyOf(open).forEach(JobLoop::abandon);
  }
}
