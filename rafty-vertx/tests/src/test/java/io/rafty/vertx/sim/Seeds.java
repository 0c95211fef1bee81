package io.rafty.vertx.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Runs seeds on all cores, starting at {@code -Drafty.sim.from=S}. With {@code -Drafty.sim.seed=S}, runs only that
 * seed, and shows its events.
 */
public final class Seeds {

  private Seeds() {
  }

  public static void check(String test, long count, LongConsumer run) {
    Long single = Long.getLong("rafty.sim.seed");
    if (single != null) {
      run.accept(single);
      return;
    }
    check(test, Depth.firstSeed("rafty.sim.from"), count, run);
  }

  /** Runs {@code count} seeds, starting at {@code from}. */
  public static void check(String test, long from, long count, LongConsumer run) {
    check(test, LongStream.range(from, from + count), run);
  }

  /** Runs these seeds. */
  public static void check(String test, LongStream seeds, LongConsumer run) {
    List<Optional<String>> outcomes = seeds.parallel().mapToObj(seed -> failure(seed, run))
      .peek(outcome -> outcome.ifPresent(System.out::println)).toList();
    List<String> failures = outcomes.stream().flatMap(Optional::stream).toList();
    assertTrue(failures.isEmpty(), () -> failures.size() + " of " + outcomes.size() + " seeds failed:\n"
      + String.join("\n", failures) + "\nrepeat one with: ./mvnw -B -f rafty-vertx test -Dtest=" + test
      + " -Drafty.sim.seed=S");
  }

  private static Optional<String> failure(long seed, LongConsumer run) {
    try {
      run.accept(seed);
      return Optional.empty();
    } catch (Violation broken) {
      return Optional.of("seed " + seed + ": " + broken.getMessage().lines().findFirst().orElse(""));
    }
  }
}
