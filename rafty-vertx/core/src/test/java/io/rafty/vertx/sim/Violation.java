package io.rafty.vertx.sim;

/** An invariant is broken. */
public final class Violation extends AssertionError {

  private final String invariant;

  /** A violation of the named invariant, with a description. */
  public Violation(String invariant, String description) {
    super(invariant + ": " + description);
    this.invariant = invariant;
  }

  /** The name of the invariant. */
  public String invariant() {
    return invariant;
  }
}
