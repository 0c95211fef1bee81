package io.rafty.vertx.scenario.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Feature;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.sim.fault.Fault;
import io.rafty.vertx.sim.fault.Selection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs five servers for a minute of virtual time under faults, with one seed after another: a fixed number, for
 * {@code -Drafty.sim.seconds=N} and until all required events have happened. {@code -Drafty.seeds=N} runs N
 * seeds instead; {@code -Drafty.sim.from=S} begins with seed S. {@code -Drafty.sim.seed=S} runs a single seed, prints
 * its story and writes its page.
 */
@Simulated
class SimulatorTest {

  private static final long SECONDS = Long.getLong("rafty.sim.seconds", 0);

  /** A number, not a time, so that a busy machine tests as much as an idle one. */
  private static final long FEWEST = Depth.of(0, 22, 22);
  private static final long SEEDS_PER_PART = 30;

  /**
   * Seeds that together cover all required events; they run first. If a change alters their runs, the batch continues
   * until all events have happened, and prints the seeds to write here.
   */
  private static final List<Long> RICHEST = List.of(1133L, 311L, 671L, 1L, 5L, 6L, 47L, 54L, 109L, 131L, 3L);

  /** An event that has not happened in this many seeds never happens: fewer have always been enough. */
  private static final long NEVER = 3_000;
  /** In this many seeds, every pair of features runs together. */
  private static final long ALL_PAIRS = 1_000;
  private static final long FROM = Depth.firstSeed("rafty.sim.from");
  private static final int SOME = 2;
  private static final int REPORTS = 3;
  private static final Path FOLDER = Path.of("target", "sim");
  private static final List<String> MUST_HAPPEN = List.of("leaders elected", "log tails replaced", "requests forwarded",
    "requests answered", "requests rejected", "requests made again", "requests rejected as too many",
    "conditions that failed",
    "requests with unknown outcome", "partitions", "links cut one way",
    "slow links", "narrow links", "connections reset", "leaders replaced as soon as a connection broke",
    "power failures", "killed processes", "pauses", "blackouts", "stalled disks",
    "nodes stopped by their disk", "joins", "joins while the network is parted", "members removed", "addresses changed",
    "disks lost", "flipped bits found", "writes recovered that nobody was told of", "votes after a restart",
    "reads confirmed by a round", "reads by a follower", "reads by lease", "reads bounded by staleness",
    "reads of local state", "reads rejected", "logs compacted", "logs replaced by a snapshot", "snapshots restored",
    "leadership handed over", "transfers given up", "leaders stopped",
    "joint configurations in force", "members replaced in one step", "leaders replaced", "changes refused",
    "changes put off", "votes of a witness", "terms led by a witness", "logs of a witness shortened",
    "snapshots given up on a full disk", "snapshots given up after a failed fsync", "snapshots of leaders given up",
    "stalled disks of snapshots", "damaged snapshots found", "sessions begun",
    "commands that come again after they were applied", "commands of sessions that were forgotten",
    "requests made again under their key",
    "keys forgotten before the outcome was known", "keys that were made new",
    "events: RoleChanged", "events: LeaderChanged",
    "events: ConfigurationChanged", "events: SnapshotStored", "events: FollowerLost", "events: FollowerBehind",
    "events: FollowerBack", "events: DiskStalled", "events: SnapshotsFailing", "events: Stopped",
    "heartbeats of a leader at rest", "batches of several commands", "syncs of a database", "copies of a database",
    "servers set up twice", "machines back after they were replaced", "machines suspended with their clocks",
    "logs lost without their snapshots", "snapshots lost without their log", "halves of a disk refused",
    "folders set aside by their server",
    "damaged hard states", "destroyed entries", "addresses of another cluster", "messages of another cluster",
    "servers that left", "clusters with journals", "reads at deposed leaders", "clusters over HTTP",
    "clusters behind a proxy", "exchanges of a leader broken", "clean restarts after a read", "clusters that erase");

  /** The deeper levels run these seeds as part of the batch that must cover all events. */
  static List<Long> quickSeeds() {
    return Long.getLong("rafty.sim.seed") == null ? RICHEST.subList(0, Depth.of(2, 0, 0)) : List.of();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("quickSeeds")
  void noSeedOfTheQuickSearchBreaksAnInvariant(long seed) {
    Batch batch = new Batch(seed, 1, () -> Plant.NONE);
    batch.run();
    assertNoFailures(batch);
  }

  @Test
  @Tag("full")
  void noSeedBreaksAnInvariant() {
    Long single = Long.getLong("rafty.sim.seed");
    if (single != null) {
      report(single);
    } else {
      runSeeds(FROM, SECONDS);
    }
  }

  /** The long search continues in parts, so that each part stays far below the time limit of a test. */
  static LongStream firstSeedsOfParts() {
    return LongStream.range(0, Depth.of(0, 0, 6)).map(part -> FROM + FEWEST - RICHEST.size() + part * SEEDS_PER_PART);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("firstSeedsOfParts")
  void noSeedOfTheLongSearchBreaksAnInvariant(long firstSeed) {
    Batch batch = new Batch(firstSeed, SEEDS_PER_PART, () -> Plant.NONE);
    batch.run();
    assertNoFailures(batch);
  }

  static void runSeeds(long from, long seconds) {
    Long seeds = Long.getLong("rafty.seeds");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    Batch batch = seeds != null ? new Batch(from, seeds, () -> Plant.NONE)
      : new Batch(RICHEST, from, run -> run.done() >= FEWEST && System.nanoTime() >= end
        && (run.missed(MUST_HAPPEN).isEmpty() || run.done() >= NEVER), () -> Plant.NONE);
    Coverage coverage = batch.run();
    assertNoFailures(batch);
    System.out.println("What happened in " + batch.done() + " simulated clusters:\n" + coverage);
    assertEquals(Set.of(), batch.missed(MUST_HAPPEN), "events that never happened");
    if (batch.done() >= ALL_PAIRS) {
      assertEquals(Set.of(), batch.missed(Feature.pairs(Set.of(Feature.values()))), "features that never met");
    }
    List<Long> richest = batch.richest(MUST_HAPPEN);
    if (seeds == null && !RICHEST.containsAll(richest)) {
      System.out.println("RICHEST no longer covers all events; replace it by: " + richest);
    }
  }

  private static void assertNoFailures(Batch batch) {
    if (!batch.failures().isEmpty()) {
      String reports = batch.failures().keySet().stream().limit(REPORTS)
        .map(seed -> new SeedReport(seed, () -> Plant.NONE, Selection.ALL).write(FOLDER))
        .collect(Collectors.joining("\n"));
      fail(batch.failures().size() + " of " + batch.done() + " seeds failed:\n" + batch.list() + "\n\n" + reports);
    }
  }

  private static void report(long seed) {
    SimRun run = new SimRun(seed, Plant.NONE, Selection.ofProperties());
    Optional<Violation> violation = SeedReport.violation(run);
    String report = new SeedReport(seed, () -> Plant.NONE, Selection.ofProperties()).write(FOLDER);
    violation.ifPresent(broken -> fail(report, broken));
    System.out.println(report + "\n" + run.cluster().coverage());
  }

  @Test
  @Tag("full")
  void theSameSeedGivesTheSameRun() {
    for (long seed = 0; seed < SOME; seed++) {
      SimRun one = new SimRun(seed, Plant.NONE).run();
      SimRun other = new SimRun(seed, Plant.NONE).detailed().run();
      assertEquals(one.cluster().world().digest(), other.cluster().world().digest(), "seed " + seed);
    }
  }

  @Test
  @Tag("full")
  void leavingOutAFaultDoesNotShiftTheOthers() {
    for (long seed = 0; seed < SOME; seed++) {
      Map<Integer, Long> all = times(new SimRun(seed, Plant.NONE).run());
      List<Integer> half = all.keySet().stream().filter(number -> number % 2 == 0).toList();
      Map<Integer, Long> kept = times(new SimRun(seed, Plant.NONE, Selection.ALL.only(half)).run());
      assertTrue(half.containsAll(kept.keySet()), kept + " of " + half);
      kept.forEach((number, time) -> assertEquals(all.get(number), time, "fault " + number));
    }
  }

  private static Map<Integer, Long> times(SimRun run) {
    return run.faults().stream().collect(Collectors.toMap(Fault::number, Fault::micros));
  }
}
