package io.rafty.vertx.internal.util;

/** Assertions that stay on in production: a node that finds a broken invariant stops before it can do harm. */
public final class Invariant {

  /** A bug of the library, which must never be treated as a failure of the application. */
  public static final class BrokenException extends IllegalStateException {
    private BrokenException(String message) {
      super(message);
    }
  }

  private Invariant() {
  }

  public static void check(boolean holds, String invariant, long left, long right) {
    if (!holds) {
      throw broken(invariant + ": " + left + " and " + right);
    }
  }

  /** The exception for an invariant that does not hold. */
  public static IllegalStateException broken(String invariant) {
    return new BrokenException("broken invariant: " + invariant);
  }
}
