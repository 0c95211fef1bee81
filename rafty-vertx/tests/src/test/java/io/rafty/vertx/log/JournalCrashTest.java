package io.rafty.vertx.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.Depth;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StatePairs;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random histories of groups that share a journal. {@code -Drafty.seeds=20000} runs more of them. */
@Simulated
class JournalCrashTest {

  @Test
  void afterEveryCrashAndFailureEachLogHasWhatItPromised() {
    Set<String> events = new TreeSet<>();
    for (long seed : Depth.seeds(Depth.seedCount(70, 200)).toArray()) {
      JournalHistory history = new JournalHistory(seed);
      history.run();
      events.addAll(history.events);
    }
    assertEquals(Set.of("a group failed", "a group was made anew", "entries were parked", "the journal failed",
      "the journal was full", "a segment was ended early"), events);
  }

  /** Replay one seed with {@code -Drafty.search.from=SEED -Drafty.seeds=1}. */
  @Test
  @Tag("full")
  void eachLogKeepsItsPromisesInEachPairOfStates() {
    StatePairs<JournalStates.Moment> pairs = JournalStates.create();
    Depth.seeds(Depth.seedCount(150, 2_000)).forEach(seed -> VariedJournalHistory.run(seed, pairs));
    pairs.check(20_000, seed -> VariedJournalHistory.run(seed, pairs));
  }

  /** One seed of that test, for planted bugs. */
  void playVariedHistory(int seed) {
    VariedJournalHistory.run(seed, JournalStates.create());
  }

  @Test
  @Tag("full")
  void thePowerMayFailAtEveryStepOfAHistory() {
    for (int steps = 0; steps < 300; steps++) {
      new JournalHistory(1).cutPowerAfter(steps);
    }
  }

  /** Few power cuts of a random history fall into the short time in which a failure is handled. */
  @Test
  @Tag("full")
  void thePowerMayFailAtEveryStepAfterTheDiskOfAGroupHasFailed() {
    for (int seed : Depth.seeds(Depth.seedCount(150, 1_500)).toArray()) {
      new JournalHistory(seed).cutPowerAfterAFailure(seed % 30);
    }
  }
}
