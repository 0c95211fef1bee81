package io.rafty.vertx.protocol.raft;

/** Assertions that stay on in production: a node that finds a broken invariant stops before it can do harm. */
public final class Invariant {

  private Invariant() {
  }

  public static void check(boolean holds, String invariant, long left, long right) {
    if (!holds) {
      throw new IllegalStateException("broken invariant: " + invariant + ": " + left + " and " + right);
    }
  }
}
