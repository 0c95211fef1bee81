package io.rafty.vertx;

/**
 * Tells each random search how far to go. The system property {@code rafty.search} chooses the level: {@code quick} in
 * a plain {@code verify}, {@code full} in CI, and {@code long} in the profiles {@code search} and {@code trials}.
 */
public final class Depth {

  /** A quick search tries this share of the seeds of a full search. */
  private static final int QUICK_DIVISOR = 5;
  private static final String LEVEL = System.getProperty("rafty.search", "full");

  private Depth() {
  }

  /** The number of seeds, runs or states of a search. */
  public static int of(int full, int inLongSearch) {
    return of((full + QUICK_DIVISOR - 1) / QUICK_DIVISOR, full, inLongSearch);
  }

  /** A number that is chosen for each level. */
  public static int of(int quick, int full, int inLongSearch) {
    return switch (LEVEL) {
      case "quick" -> quick;
      case "full" -> full;
      case "long" -> inLongSearch;
      default -> throw new IllegalArgumentException("rafty.search is '" + LEVEL + "'; allowed: quick, full or long");
    };
  }

  /** The number in this system property, or else that of {@link #of(int, int)}. */
  public static int of(String property, int full, int inLongSearch) {
    return Integer.getInteger(property, of(full, inLongSearch));
  }
}
