package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StatePairs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories with crashes. {@code -Drafty.seeds=20000} runs more of them, {@code
 * -Drafty.log.seed=17} replays one.
 */
@Simulated
class FileLogCrashTest {

  private static final int SEEDS = Depth.seedCount(1000, 3000);
  private static final Optional<Long> ONE_SEED = Optional.ofNullable(Long.getLong("rafty.log.seed"));
  private static final int STEPS = 30;

  @Test
  void afterEveryCrashTheLogHasAllDurableEntries() {
    Map<String, Integer> counts = CrashHistory.counts();
    LongStream seeds = ONE_SEED.map(LongStream::of).orElseGet(() -> Depth.seeds(SEEDS).asLongStream());
    seeds.forEach(seed -> run(seed, UnaryOperator.identity(), counts));
    if (ONE_SEED.isEmpty()) {
      for (String event : List.of("power cut", "killed", "closed", "disk full", "sync failed", "failed to open",
        "append was lost", "append was kept", "only the cut was kept", "compaction was lost", "compaction was kept",
        "reset was lost", "reset was kept", "used a file again", "noticed a changed bit",
        "lost a file of the hard state", "damaged the hard state", "ended a segment early")) {
        assertTrue(counts.getOrDefault(event, 0) > 0, "never happened: " + event + " in " + counts);
      }
    }
  }

  /** Replay one seed with {@code -Drafty.search.from=SEED -Drafty.seeds=1}. */
  @Test
  @Tag("full")
  void theLogKeepsItsPromisesInEachPairOfStates() {
    StatePairs<Set<LogStates.State>> pairs = LogStates.create();
    Depth.seeds(Depth.seedCount(300, 5_000)).forEach(seed -> VariedLogHistory.run(seed, pairs));
    pairs.check(20_000, seed -> VariedLogHistory.run(seed, pairs));
  }

  @Test
  @Tag("full")
  void theSameSeedGivesTheSameHistory() {
    for (long seed = 0; seed < 20; seed++) {
      String first = run(seed, UnaryOperator.identity(), CrashHistory.counts());
      assertEquals(first, run(seed, UnaryOperator.identity(), CrashHistory.counts()));
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void aBugInTheLogIsCaught(DiskBug bug) {
    for (long seed = 0; seed < 1000; seed++) {
      try {
        run(seed, bug::plant, CrashHistory.counts());
      } catch (AssertionError caught) {
        return;
      }
    }
    throw new AssertionError("not caught: " + bug);
  }

  private static String run(long seed, UnaryOperator<Disk> bug, Map<String, Integer> counts) {
    CrashHistory history = new CrashHistory(seed, bug, counts);
    try {
      history.run(STEPS);
      return history.story();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ", replay with -Dtest=FileLogCrashTest -Drafty.log.seed=" + seed + ": "
        + e.getMessage() + "\n" + history.story(), e);
    }
  }
}
