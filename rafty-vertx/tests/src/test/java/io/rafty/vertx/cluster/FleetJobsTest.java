package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.SimJobs;
import io.rafty.vertx.sim.Violation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests periodic jobs of the cluster manager while nodes and replicas come and go. */
@Simulated
@Tag("full")
class FleetJobsTest {

  private static final long SEEDS = Depth.seedCount(4, 40);
  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final int EVENTS = 8;
  /**
   * The maximum number of seeds. Below this limit, the test plays more seeds until all required events have happened.
   */
  private static final long NEVER = 40;
  private static final List<String> MUST_HAPPEN = List.of("job: succeeded", "job: failed", "job: moved",
    "job: interrupted", "job: closed during a run", "killed", "frozen", "cut off", "leaves");

  @Test
  void theRulesHoldUnderFaultsAndRollingUpdates() {
    Coverage coverage = new Coverage();
    for (long seed = FROM; seed < FROM + SEEDS || (seed < FROM + NEVER && !missing(coverage).isEmpty()); seed++) {
      try {
        coverage = coverage.plus(new Story(seed, seed % 4 == 0).play());
      } catch (Violation | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    System.out.println("What happened in simulated fleets with periodic jobs:\n" + coverage);
    assertEquals(List.of(), missing(coverage), "events that never happened");
  }

  private static List<String> missing(Coverage coverage) {
    return MUST_HAPPEN.stream().filter(what -> coverage.of(what) == 0).toList();
  }

  @Test
  void afterALossOfDataAJobWaitsUntilTheOldLeasesHaveExpired() {
    Fleet fleet = new Fleet(1);
    fleet.skipAnHour();
    List<SimNode> nodes = Stream.of("a:7700", "b:7700", "c:7700").map(fleet::startAt).toList();
    fleet.awaitJoins();
    SimNode survivor = nodes.get(0);
    List<Long> runs = new ArrayList<>();
    survivor.run(() -> survivor.manager.jobs().start(new JobDefinition("job", Duration.ofMillis(100), run -> {
      runs.add(fleet.now());
      return Future.succeededFuture();
    }, (name, work) -> {
      work.run();
      return () -> { };
    })));
    fleet.run(3 * NODE_TIMEOUT);
    assertTrue(runs.size() > 10, runs::toString);
    nodes.subList(1, 3).forEach(fleet::kill);
    fleet.run(4 * NODE_TIMEOUT);
    runs.clear();

    long declaredAt = fleet.now();
    survivor.await(on -> on.manager.self().declareDead(Set.of("b:7700", "c:7700"))).await();
    fleet.runUntil(12 * NODE_TIMEOUT, () -> !runs.isEmpty());

    assertEquals(1, runs.size(), "the job runs again");
    assertTrue(runs.get(0) - declaredAt >= SharedDataOptions.DEFAULT_LEASE_MILLIS * 0.99,
      () -> "the job has run after " + (runs.get(0) - declaredAt) + " ms");
  }

  @Test
  void anOverdueRunIsAWarningOfItsNodeWhileItLasts() {
    Fleet fleet = new Fleet(1);
    SimNode node = fleet.start(3).get(0);
    fleet.awaitJoins();
    Promise<Void> work = Promise.promise();
    node.run(() -> node.manager.jobs().start(new JobDefinition("job", Duration.ofSeconds(1), run -> work.future(),
      (name, thread) -> {
        thread.run();
        return () -> { };
      })));
    fleet.runUntil(90_000, () -> !node.manager.warnings().isEmpty());
    assertTrue(node.manager.warnings().get(0).startsWith("job 'job' is overdue"));
    assertTrue(node.ready());

    work.complete();
    fleet.run(2_000);

    assertEquals(List.of(), node.manager.warnings());
  }

  /** A fleet in which every node starts the jobs. A minority of the nodes suffers one event at a time. */
  private static final class Story {

    private final Fleet fleet;
    private final boolean calm;
    private final SimJobs jobs;
    private final Map<SimNode, List<SimJobs.Participant>> participants = new HashMap<>();
    private SimNode latestRunner;

    Story(long seed, boolean calm) {
      this.fleet = new Fleet(seed);
      this.calm = calm;
      this.jobs = new SimJobs(fleet.world, fleet.coverage, calm,
        violation -> fleet.broken(Guarantee.LOCKS_AND_COUNTERS, violation.getMessage()));
      fleet.options.setSharedData(new SharedDataOptions().setLeaseMillis(SimJobs.LEASE_MILLIS));
    }

    Coverage play() {
      start(3 + fleet.random.nextInt(4));
      await(fleet.now());
      for (int event = 0; event < EVENTS; event++) {
        SimNode victim = latestRunner.alive() && fleet.random.nextBoolean() ? latestRunner : fleet.any(fleet.staying());
        strike(victim, calm ? 0 : fleet.random.nextInt(4));
        fleet.run(fleet.random.nextLong(1, NODE_TIMEOUT));
      }
      await(fleet.now());
      jobs.checkCounters();
      fleet.run(1);
      return fleet.coverage;
    }

    private void strike(SimNode victim, int how) {
      long millis = fleet.random.nextLong(1, 2 * NODE_TIMEOUT);
      switch (how) {
        case 0 -> {
          start(1);
          victim.leave();
          participants.get(victim).forEach(job -> job.wasClosed(fleet.options.getLeaveTimeout() / 5));
          fleet.runUntil(2 * NODE_TIMEOUT, () -> !victim.alive());
        }
        case 1 -> {
          fleet.kill(victim);
          fleet.run(2 * NODE_TIMEOUT);
          start(1);
        }
        case 2 -> victim.freeze(millis);
        default -> fleet.isolate(List.of(victim));
      }
      fleet.run(how < 2 ? 0 : millis);
      fleet.heal();
      fleet.await(Guarantee.HEALS, 12 * NODE_TIMEOUT, () -> fleet.staying().stream()
        .filter(node -> !node.manager.overview().ready()).findFirst().map(node -> node + " is not ready"));
      fleet.run(calm ? 0 : NODE_TIMEOUT);
    }

    private void start(int count) {
      List<SimNode> started = fleet.start(count);
      fleet.awaitJoins();
      started.forEach(node -> node.run(() -> participants.put(node, jobs.start(node.host.env(), node::alive,
        job -> node.manager.jobs().start(new JobDefinition(job.name(), job.period(), run -> {
          latestRunner = node;
          return job.job().run(run);
        }, job.threads()))))));
    }

    private void await(long since) {
      fleet.await(Guarantee.HEALS, 12 * NODE_TIMEOUT,
        () -> Optional.of("not all jobs run").filter(complaint -> !jobs.allRanTwiceSince(since)));
    }
  }
}
