package io.rafty.vertx.fuzz;

import io.rafty.vertx.Depth;

/**
 * Runs a test with a fixed number of seeds, or until its number of inputs has reached {@code -Drafty.fuzz.inputs=N}.
 * The first seed is {@code -Drafty.fuzz.from=S}.
 */
final class Rounds {

  private static final long FROM = Depth.firstSeed("rafty.fuzz.from");
  private static final long INPUTS = Long.getLong("rafty.fuzz.inputs", 0);

  /** One round of a test, which depends on its seed alone. Returns its number of inputs. */
  @FunctionalInterface
  interface Round {

    long play(long seed) throws Exception;
  }

  private Rounds() {
  }

  /** Plays one round for each seed. A failure names the command that repeats it. */
  static void play(String test, int seeds, Round round) {
    long begin = System.nanoTime();
    long inputs = 0;
    long seed = FROM;
    while (INPUTS > 0 ? inputs < INPUTS : seed < FROM + seeds) {
      try {
        inputs += round.play(seed);
      } catch (Exception | Error e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\nrepeat it with: ./mvnw -B -f rafty-vertx"
          + " test -Dtest='" + test + "' -Drafty.fuzz.inputs=1 -Drafty.fuzz.from=" + seed, e);
      }
      seed++;
    }
    System.out.printf("%s: %,d inputs of seeds %d to %d, %,.0f a second%n", test, inputs, FROM, seed - 1,
      inputs * 1e9 / (System.nanoTime() - begin));
  }
}
