package io.rafty.vertx.shared.jobs;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.conditions.HealthConditionKind;
import io.rafty.vertx.conditions.HealthConditions;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.loop.HostedJobs;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.spi.JobMeasurement;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All periodic jobs of one node. The monitor reports their conditions and measurements, and gives their runs time to
 * end before the node stops. The jobs run on the monitor's context, and all methods are called there.
 */
public final class JobMonitor implements HostedJobs {

  private static final long REPORT_MILLIS = 1_000;

  /** The longest time that a stopping node waits for runs. The grace periods of the deployment files must cover it. */
  private static final long MAX_FINISH_MILLIS = 15_000;

  private record Key(String machine, String name) {

    String subject() {
      return machine.isEmpty() ? name : machine + "/" + name;
    }
  }

  private final Env env;
  private final HealthConditions conditions;
  private final Consumer<List<JobMeasurement>> meters;
  private final Map<Key, MonitoredJob> jobs = new LinkedHashMap<>();
  private boolean finishing;

  private JobMonitor(Env env, HealthConditions.Listener listener, Consumer<List<JobMeasurement>> meters) {
    this.env = env;
    this.conditions = new HealthConditions(listener);
    this.meters = meters;
  }

  /** A monitor that belongs to no node, and logs the conditions. May be called from any thread. */
  public static JobMonitor logging(Env env) {
    return new JobMonitor(env, (kind, subject, detail, figure) -> {
      if (!detail.isEmpty()) {
        env.log(Env.Level.WARNING, detail, Optional.empty());
      }
    }, measurements -> { });
  }

  /**
   * The monitor of a node. It runs on the node's context, because the context of the verticle that has started a job
   * may end before the run does. May be called from any thread.
   *
   * @param fallback the context to use if the application has wrapped the node
   */
  public static JobMonitor of(RaftNode node, Env fallback) {
    return !(node instanceof LocalNode local) ? logging(fallback)
      : (JobMonitor) local.hostJobs(env -> new JobMonitor(env,
        (kind, subject, detail, figure) -> local.tell(kind, subject, detail), local::jobsMeasured));
  }

  public Env env() {
    return env;
  }

  /** True if the node is stopping, so that no job may start. */
  boolean isFinishing() {
    return finishing;
  }

  /** True if this server has started the job, and has not closed it. */
  boolean has(String machine, String name) {
    MonitoredJob job = jobs.get(new Key(machine, name));
    return job != null && !job.loops().isEmpty();
  }

  /** Returns the job with this name, to which the caller must add a loop at once. */
  MonitoredJob monitor(String machine, String name) {
    if (jobs.isEmpty()) {
      env.schedule(REPORT_MILLIS, this::report);
    }
    return jobs.computeIfAbsent(new Key(machine, name), key -> new MonitoredJob(env, machine, name));
  }

  /** Repeats itself while there are jobs. */
  private void report() {
    jobs.forEach((key, job) -> {
      conditions.set(HealthConditionKind.JOB_OVERDUE, key.subject(), job.overdueDetail());
      conditions.set(HealthConditionKind.JOB_BLOCKED, key.subject(), job.blockedDetail());
      conditions.set(HealthConditionKind.JOB_SCHEDULE_FAILING, key.subject(), job.checkSchedule());
    });
    // A thread may return at any moment, so a job stays until its condition has been cleared.
    jobs.entrySet().removeIf(job -> job.getValue().hasEnded()
      && conditions.detail(HealthConditionKind.JOB_BLOCKED, job.getKey().subject()).isEmpty());
    if (!jobs.isEmpty()) {
      env.schedule(REPORT_MILLIS, this::report);
    }
    meters.accept(measurements());
  }

  /** The details of the current conditions. */
  public List<String> warnings() {
    return conditions.all().stream().map(NodeCondition::detail).toList();
  }

  public List<JobMeasurement> measurements() {
    return jobs.values().stream().map(MonitoredJob::measure).toList();
  }

  @Override
  public Future<Void> finish() {
    finishing = true;
    List<Future<Void>> runs = new ArrayList<>();
    for (JobLoop loop : jobs.values().stream().flatMap(job -> job.loops().stream()).toList()) {
      boolean busy = loop.isBusy();
      Future<Void> closed = loop.finishWithin(MAX_FINISH_MILLIS);
      // Without a run, the stop does not wait, because leaving the queue of the lock needs a quorum.
      if (busy) {
        runs.add(closed);
      }
    }
    return Future.join(runs).mapEmpty();
  }
}
