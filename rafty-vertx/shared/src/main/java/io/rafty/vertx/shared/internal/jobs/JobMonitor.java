package io.rafty.vertx.shared.internal.jobs;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.loop.HostedJobs;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.shared.internal.access.StateAccess;
import io.rafty.vertx.spi.JobMeasurement;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * All periodic jobs of one node. The monitor reports their conditions and measurements, lets operators control them,
 * and gives their runs time to end before the node stops. The jobs run on the monitor's context, and all methods are
 * called there, unless they say otherwise.
 */
public final class JobMonitor implements HostedJobs {

  private static final long REPORT_MILLIS = 1_000;

  /** The longest time that a stopping node waits for runs. The grace periods of the deployment files must cover it. */
  private static final long MAX_FINISH_MILLIS = 15_000;

  /** One condition covers all paused jobs, and one all failed jobs, because there may be thousands. */
  private static final int MAX_NAMES_IN_CONDITION = 3;

  private record Key(String machine, String name) {

    String subject() {
      return machine.isEmpty() ? name : machine + "/" + name;
    }
  }

  private final Env env;
  private final HealthConditions conditions;
  private final Consumer<List<JobMeasurement>> meters;
  private final Map<Key, MonitoredJob> jobs = new LinkedHashMap<>();
  private final JobDirectory directory = new JobDirectory(this::startedIn);
  /** False if the monitor belongs to no node, so that {@code rafty jobs} does not find its jobs. */
  private final boolean hosted;
  private boolean finishing;

  private JobMonitor(Env env, boolean hosted, HealthConditions.Listener listener,
                     Consumer<List<JobMeasurement>> meters) {
    this.env = env;
    this.hosted = hosted;
    this.conditions = new HealthConditions(listener);
    this.meters = meters;
  }

  /** A monitor that belongs to no node, and logs the conditions. May be called from any thread. */
  public static JobMonitor logging(Env env) {
    return new JobMonitor(env, false, (kind, subject, detail, figure) -> {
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
      : (JobMonitor) local.hostJobs(env -> new JobMonitor(env, true,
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

  private Map<String, MonitoredJob> startedIn(String machine) {
    return jobs.entrySet().stream().filter(job -> job.getKey().machine().equals(machine))
      .filter(job -> !job.getValue().loops().isEmpty())
      .collect(Collectors.toMap(job -> job.getKey().name(), Map.Entry::getValue));
  }

  /** The access is never closed, because the records of jobs outlive the {@code RaftSharedData} that has made them. */
  void offerToOperators(String machine, StateAccess access) {
    directory.add(machine, access);
  }

  @Override
  public Future<JsonObject> list() {
    return env.call(() -> ExceptionSafeCalls.call(directory::list));
  }

  @Override
  public Future<JsonObject> control(Action action, Optional<String> machine, String name) {
    UnaryOperator<JobRecord> change = switch (action) {
      case PAUSE -> JobRecord::paused;
      case RESUME -> JobRecord::resumed;
      case RUN -> JobRecord::requested;
    };
    return env.call(() -> ExceptionSafeCalls.call(() -> directory.control(machine, name, change)));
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
      conditions.set(HealthConditionKind.JOB_OVERDUE, key.subject(), withCommand(job.overdueDetail()));
      conditions.set(HealthConditionKind.JOB_BLOCKED, key.subject(), job.blockedDetail());
      conditions.set(HealthConditionKind.JOB_SCHEDULE_FAILING, key.subject(), withCommand(job.checkSchedule()));
    });
    if (hosted) {
      conditions.set(HealthConditionKind.JOB_FAILED, summary("the last run has not succeeded for",
        MonitoredJob::hasFailed));
      conditions.set(HealthConditionKind.JOB_PAUSED, summary("runs are paused for", MonitoredJob::isPaused));
    }
    // A thread may return at any moment, so a job stays until its condition has been cleared.
    jobs.entrySet().removeIf(job -> job.getValue().hasEnded()
      && conditions.detail(HealthConditionKind.JOB_BLOCKED, job.getKey().subject()).isEmpty());
    if (!jobs.isEmpty()) {
      env.schedule(REPORT_MILLIS, this::report);
    }
    meters.accept(measurements());
  }

  /** Names the first jobs that pass a test; empty if none does. */
  private String summary(String beginning, Predicate<MonitoredJob> test) {
    List<String> labels = jobs.entrySet().stream().filter(job -> test.test(job.getValue()))
      .map(job -> JobDefinition.label(job.getKey().name())
        + (job.getKey().machine().isEmpty() ? "" : " of '" + job.getKey().machine() + "'")).sorted().toList();
    int shown = Math.min(labels.size(), MAX_NAMES_IN_CONDITION);
    return labels.isEmpty() ? "" : withCommand(beginning + " " + String.join(", ", labels.subList(0, shown))
      + (shown < labels.size() ? " and " + (labels.size() - shown) + " more" : ""));
  }

  private String withCommand(String detail) {
    return hosted && !detail.isEmpty() ? detail + ". See 'rafty jobs'" : detail;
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
