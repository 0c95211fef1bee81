package io.rafty.vertx.metrics;

import io.rafty.vertx.spi.JobMeasurement;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The meters of the periodic jobs of one node. The name of a job is in the tag {@code name}, because Prometheus uses
 * the label {@code job} itself.
 */
final class JobMeters {

  private final String prefix;
  private final Function<JobMeasurement, MeterSet> newSet;
  private final Map<List<String>, OfJob> jobs = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** {@code newSet} creates an empty set of meters with the tags of a job. */
  JobMeters(String prefix, Function<JobMeasurement, MeterSet> newSet) {
    this.prefix = prefix;
    this.newSet = newSet;
  }

  /** Shows the measurements of these jobs, and removes the meters of all other jobs. */
  void update(List<JobMeasurement> measurements) {
    Set<List<String>> gone = new HashSet<>(jobs.keySet());
    for (JobMeasurement job : measurements) {
      List<String> key = List.of(job.machine(), job.name());
      gone.remove(key);
      jobs.computeIfAbsent(key, first -> new OfJob(job)).latest = job;
    }
    // Another thread may have closed the meters meanwhile.
    remove(closed ? jobs.keySet() : gone);
  }

  void close() {
    closed = true;
    remove(jobs.keySet());
  }

  private void remove(Set<List<String>> keys) {
    keys.forEach(key -> Optional.ofNullable(jobs.remove(key)).ifPresent(job -> job.meters.close()));
  }

  private static double seconds(Optional<Duration> time) {
    return time.map(known -> known.toMillis() / 1000.0).orElse(Double.NaN);
  }

  private final class OfJob {

    private final MeterSet meters;
    private volatile JobMeasurement latest;

    private OfJob(JobMeasurement first) {
      latest = first;
      meters = newSet.apply(first);
      meters.total(prefix + "runs", "Runs of a periodic job that have begun on this node", () -> latest.runs());
      meters.total(prefix + "failures", "Runs of a periodic job on this node that have failed or timed out",
        () -> latest.failures());
      meters.gauge(prefix + "duration", "seconds", "Duration of the last run of a periodic job on any node, or NaN",
        () -> seconds(latest.lastDuration()));
      meters.gauge(prefix + "success.age", "seconds",
        "Time since a periodic job last succeeded on any node, NaN before its first success",
        () -> seconds(latest.successAge()));
      meters.gauge(prefix + "failing", "",
        "1 if the last run of a periodic job on any node has not succeeded, or its schedule fails",
        () -> NodeMeters.bit(latest.failing()));
      meters.gauge(prefix + "paused", "", "1 while a periodic job is paused", () -> NodeMeters.bit(latest.paused()));
      meters.gauge(prefix + "overdue", "", "1 while a run of a periodic job on this node is overdue",
        () -> NodeMeters.bit(latest.overdue()));
      meters.gauge(prefix + "blocked.threads", "", "Abandoned threads of a periodic job on this node that still block",
        () -> latest.blockedThreads());
    }
  }
}
