package io.rafty.vertx.explore;

import io.rafty.vertx.mutation.Trial;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.util.Locale;

/** The fuzzer as the judge of a planted bug. The seeds 0 to 99 together include the runs of {@link FuzzerTest}. */
public final class FuzzerRuns implements Trial {

  private static final int RUNS = 50;

  @Override
  public void run(long seed, Plant plant) {
    Fuzzer fuzzer = new Fuzzer(FuzzerTest.JUDGES);
    run(fuzzer, seed);
    run(fuzzer.withReadsAndLateMessages(), seed);
  }

  private static void run(Fuzzer fuzzer, long seed) {
    for (long run = seed * RUNS; run < (seed + 1) * RUNS; run++) {
      fuzzer.run(run).map(Fuzzer.Failure::verdict).ifPresent(verdict -> {
        throw new Violation(verdict.judge().name().toLowerCase(Locale.ROOT).replace('_', ' '), verdict.seen());
      });
    }
  }
}
