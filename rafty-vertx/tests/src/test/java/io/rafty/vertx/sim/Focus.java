package io.rafty.vertx.sim;

import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Ordinary random runs, but only those that are rich in some kinds of faults: for bugs that few seeds show. */
public enum Focus {

  /** Members change often. */
  CHANGES_OF_MEMBERS(mix -> mix.members() >= 5 && mix.partitions() == 0 && mix.gapMillis() < 1_500),

  /** Leaders are often congested, while many commands share long sessions. */
  LATE_COPIES(mix -> mix.partitions() >= 3 && mix.gapMillis() < 3_000 && mix.sessionMillis() > SimRun.FAULTS_MILLIS
    && mix.clients() >= 4 && mix.thinkMillis() < 200);

  private static final long APART = 10_000;

  private final Predicate<Mix> rich;

  Focus(Predicate<Mix> rich) {
    this.rich = rich;
  }

  /** Runs the first fitting seed of the range with this number. */
  public void run(long number, Plant plant) {
    long fitting = LongStream.range(number * APART, (number + 1) * APART)
      .filter(seed -> rich.test(Mix.draw(SimCluster.of(seed).world().split()))).findFirst().orElseThrow();
    new SimRun(fitting, plant).run();
  }
}
