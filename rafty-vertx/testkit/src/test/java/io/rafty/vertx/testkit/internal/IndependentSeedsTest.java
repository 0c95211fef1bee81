package io.rafty.vertx.testkit.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Different seeds must draw independent random numbers, or a thousand seeds would not test a thousand scenarios. */
class IndependentSeedsTest {

  private static final int SEEDS = 100;
  private static final int DRAWS = 200;

  private final Map<Long, String> drawnBy = new HashMap<>();

  @Test
  void noTwoSeedsOrConcernsShareADrawAtAnyPlace() {
    for (long seed = -SEEDS / 2; seed < SEEDS / 2; seed++) {
      World world = new World(seed);
      // the names "Aa" and "BB" have the same hash code
      for (String concern : List.of("", "faults", "life 1", "life 2", "Aa", "BB")) {
        drawsNothingKnown(world.split(concern), "'" + concern + "' of seed " + seed);
        drawsNothingKnown(world.split(concern).split(), "a part of '" + concern + "' of seed " + seed);
      }
      drawsNothingKnown(world.split(), "the first part of seed " + seed);
      drawsNothingKnown(world.split(), "the second part of seed " + seed);
    }
  }

  private void drawsNothingKnown(RandomGenerator random, String who) {
    for (int i = 0; i < DRAWS; i++) {
      assertNull(drawnBy.put(random.nextLong(), who), () -> who + " repeats a draw");
    }
  }

  @Test
  void theFirstChoiceOfASeedSaysNothingAboutThatOfTheNext() {
    int alike = 0;
    for (long seed = 0; seed < 4_000; seed++) {
      alike += new World(seed).split("faults").nextInt(4) == new World(seed + 1).split("faults").nextInt(4) ? 1 : 0;
    }
    assertTrue(alike > 900 && alike < 1_100, alike + " of 4,000 neighbours choose alike; a quarter should");
  }

  @Test
  void aConcernDrawsTheSameWhateverWasDrawnBefore() {
    World used = new World(7);
    used.split();
    used.split("network").nextLong();
    assertEquals(new World(7).split("faults").nextLong(), used.split("faults").nextLong());
  }
}
