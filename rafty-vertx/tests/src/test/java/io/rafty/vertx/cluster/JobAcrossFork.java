package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.shared.JobRun;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A periodic job on both sides of a fork, as a database that rejects old fencing tokens would see it. */
final class JobAcrossFork {

  private static final long RUN_MILLIS = 400;

  private record Run(SimNode node, long begin, JobRun handle) {
  }

  private final Fleet fleet;
  private final long periodMillis;
  private final List<Run> runs = new ArrayList<>();

  JobAcrossFork(Fleet fleet, long periodMillis) {
    this.fleet = fleet;
    this.periodMillis = periodMillis;
  }

  void startOn(SimNode node) {
    node.run(() -> node.manager.jobs().start(new JobDefinition("job", Duration.ofMillis(periodMillis), run -> {
      runs.add(new Run(node, fleet.now(), run));
      return Future.<Void>future(ended -> node.host.env().schedule(RUN_MILLIS, ended::complete));
    }, (name, work) -> {
      work.run();
      return () -> { };
    })));
  }

  void awaitRunOn(List<SimNode> side) {
    fleet.await(Guarantee.HEALS, 8 * NODE_TIMEOUT, () -> Optional.of("the job does not run on " + side)
      .filter(complaint -> runs.stream().noneMatch(run -> side.contains(run.node()))));
  }

  /**
   * Checks the next runs of the job. They must happen on nodes that serve the data, and at least a period apart. Their
   * tokens must be larger than the tokens of all earlier runs on both sides.
   */
  void checkNextRuns() {
    int first = runs.size();
    fleet.await(Guarantee.HEALS, 8 * NODE_TIMEOUT,
      () -> Optional.of("the job does not run after the fork").filter(complaint -> runs.size() < first + 3));
    for (int index = first; index < runs.size(); index++) {
      Run run = runs.get(index);
      long token = run.handle().token();
      fleet.check(run.node().ready(), Guarantee.ONE_FOLDER, () -> run.node() + " runs the job, but does not serve");
      runs.subList(0, index).stream().filter(earlier -> earlier.handle().token() >= token).findFirst()
        .ifPresent(earlier -> fleet.broken(Guarantee.LOCKS_AND_COUNTERS, run.node() + " runs the job with token "
          + token + ", after " + earlier.node() + " with " + earlier.handle().token()));
      // The clocks of the nodes drift, and a run begins a moment after its claim.
      long gap = run.begin() - runs.get(index - 1).begin();
      fleet.check(gap >= periodMillis * 0.9, Guarantee.LOCKS_AND_COUNTERS, () -> "two runs are " + gap + " ms apart");
    }
    fleet.run(0);
  }
}
