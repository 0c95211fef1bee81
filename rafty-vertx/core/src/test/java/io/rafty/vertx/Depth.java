package io.rafty.vertx;

/**
 * Tells each random search how far to go. Every build runs the everyday counts. The profiles {@code search} and {@code
 * trials} set {@code -Drafty.search.long=true}, and so run the same tests with the long ones.
 */
public final class Depth {

  private static final boolean LONG = Boolean.getBoolean("rafty.search.long");

  private Depth() {
  }

  /** The number of seeds, runs or states of a search. */
  public static int of(int everyday, int inLongSearch) {
    return LONG ? inLongSearch : everyday;
  }

  /** The number in this system property, or else that of {@link #of(int, int)}. */
  public static int of(String property, int everyday, int inLongSearch) {
    return Integer.getInteger(property, of(everyday, inLongSearch));
  }
}
