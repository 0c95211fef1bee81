package io.rafty.vertx;

import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Tells each random search where to begin, and how far to go. The system property {@code rafty.search} chooses the
 * level: {@code quick} in a plain {@code verify}, {@code full} in CI, and {@code long} in the profiles {@code search}
 * and {@code trials}. The property {@code rafty.search.from} is the first seed, by default 0. The profile
 * {@code search} sets it to {@code random}, which draws a new first seed in each JVM. The property {@code rafty.seeds}
 * sets the number of seeds of every search that runs.
 */
public final class Depth {

  /** A quick search tries this share of the seeds of a full search. */
  private static final int QUICK_DIVISOR = 5;
  private static final String LEVEL = System.getProperty("rafty.search", "full");

  private static final String FROM = "rafty.search.from";
  /** A random first seed is at least this large, so that it lies above the seeds that tests and trials use anyway. */
  private static final int LOWEST_DRAWN_SEED = 2_000_000;
  /** This limit leaves room for tests that multiply an int seed by a small factor. */
  private static final int HIGHEST_FIRST_SEED = 100_000_000;
  private static final int FIRST_SEED = parseFirstSeed(System.getProperty(FROM, "0"));

  static {
    // Postmortem prints this property in the command that repeats a failed test.
    System.getProperties().replace(FROM, String.valueOf(FIRST_SEED));
  }

  private Depth() {
  }

  static int parseFirstSeed(String text) {
    if (text.equals("random")) {
      return new SplittableRandom().nextInt(LOWEST_DRAWN_SEED, HIGHEST_FIRST_SEED);
    }
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) > HIGHEST_FIRST_SEED) {
      throw new IllegalArgumentException(FROM + " is '" + text + "'; allowed: random, or 0 to " + HIGHEST_FIRST_SEED);
    }
    return Integer.parseInt(text);
  }

  /** The first seed of every search. A seed that reproduces a known bug must not depend on it. */
  public static int firstSeed() {
    return FIRST_SEED;
  }

  /** The number in this system property, or else {@link #firstSeed()}. */
  public static long firstSeed(String property) {
    return Long.getLong(property, FIRST_SEED);
  }

  /** This many consecutive seeds, from {@link #firstSeed()} on. */
  public static IntStream seeds(int count) {
    return IntStream.range(FIRST_SEED, FIRST_SEED + count);
  }

  /** Returns the number of seeds, runs or states for the current level. A quick search gets a share of {@code full}. */
  public static int of(int full, int inLongSearch) {
    return of((full + QUICK_DIVISOR - 1) / QUICK_DIVISOR, full, inLongSearch);
  }

  /** Returns the argument that belongs to the current level. */
  public static int of(int quick, int full, int inLongSearch) {
    return switch (LEVEL) {
      case "quick" -> quick;
      case "full" -> full;
      case "long" -> inLongSearch;
      default -> throw new IllegalArgumentException("rafty.search is '" + LEVEL + "'; allowed: quick, full or long");
    };
  }

  /** Returns the property {@code rafty.seeds}, or else the usual number of seeds. */
  public static int seedCount(int usual) {
    return Integer.getInteger("rafty.seeds", usual);
  }

  /** Returns the property {@code rafty.seeds}, or else {@link #of(int, int)}. */
  public static int seedCount(int full, int inLongSearch) {
    return seedCount(of(full, inLongSearch));
  }

  /** Returns the property {@code rafty.seeds}, or else {@link #of(int, int, int)}. */
  public static int seedCount(int quick, int full, int inLongSearch) {
    return seedCount(of(quick, full, inLongSearch));
  }
}
