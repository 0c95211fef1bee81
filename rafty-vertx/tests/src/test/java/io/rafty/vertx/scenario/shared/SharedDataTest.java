package io.rafty.vertx.scenario.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SharedRun;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients in every process use all features of shared data under all faults; no guarantee may be broken. */
@Simulated
@Tag("full")
public class SharedDataTest {

  private static final long SEEDS = Depth.seedCount(1, 5);
  private static final long FROM = Depth.firstSeed("rafty.sim.from");

  /** A seed that covers all required events. If a change alters its run, the test continues with more seeds. */
  private static final long RICHEST = 56;
  private static final long NEVER = 100;
  private static final List<String> MUST_HAPPEN = List.of("granted: lock", "granted: semaphore",
    "granted: election", "lost: lock", "lost: semaphore", "lost: election", "not granted: TIMEOUT",
    "leaders asked for", "late writes refused", "counter: get", "counter: compareAndSet true",
    "counter: compareAndSet false", "map: get", "map: put", "map: putIfAbsent", "map: not done: putIfAbsent",
    "map: replace", "map: not done: replace", "map: replaceIfPresent", "map: not done: replaceIfPresent",
    "map: remove", "map: removeIfPresent", "map: state", "told: PUT", "told: REMOVED", "told: EXPIRED",
    "watches that told all", "in peace: time to live", "services: registered", "services: closed",
    "services: looked up", "services: certainly listed", "services: told", "in peace: discovery",
    "snapshots restored", "not granted: NO_MAJORITY", "limits: written", "limits: refused", "limits: listed");

  @Test
  void allGuaranteesHoldUnderFaults() {
    checkGuarantees(FROM, SEEDS);
  }

  public static void checkGuarantees(long from, long seeds) {
    Coverage coverage = run(LongStream.concat(LongStream.of(RICHEST), LongStream.range(from, from + seeds)));
    for (long next = from + seeds; next < from + NEVER && !missing(coverage).isEmpty(); next += seeds) {
      coverage = coverage.plus(run(LongStream.range(next, next + seeds)));
    }
    System.out.println("What happened in simulated clusters that share data:\n" + coverage);
    assertEquals(List.of(), missing(coverage), "events that never happened");
  }

  private static Coverage run(LongStream seeds) {
    return seeds.parallel().mapToObj(seed -> {
      SharedRun run = new SharedRun(seed, Plant.NONE);
      try {
        return run.run().coverage();
      } catch (Throwable e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }).reduce(new Coverage(), Coverage::plus);
  }

  private static List<String> missing(Coverage coverage) {
    return MUST_HAPPEN.stream().filter(what -> coverage.of(what) == 0).toList();
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertEquals(new SharedRun(3, Plant.NONE).run().digest(), new SharedRun(3, Plant.NONE).run().digest());
  }
}
