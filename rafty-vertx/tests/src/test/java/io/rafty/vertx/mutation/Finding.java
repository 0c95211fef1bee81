package io.rafty.vertx.mutation;

/**
 * The result of planting a bug.
 *
 * @param seeds     the number of seeds that it took
 * @param invariant the invariant that caught the bug
 * @param seen      the message of the violation
 */
record Finding(Mutation mutation, int seeds, String invariant, String seen) {

  boolean asExpected() {
    return mutation.caught().contains(invariant);
  }

  @Override
  public String toString() {
    return mutation.name() + ": after " + seeds + " seeds " + invariant + ", should be " + mutation.caught() + "\n"
      + seen + "\n";
  }
}
