package io.rafty.vertx.testkit;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The externally observable state of a state machine.
 *
 * @param version the state machine's version: digests and snapshots of different versions are not compared
 * @param views responses by description, most informative first: queries, then the digest or the snapshot
 */
record StateMachineObservations(int version, Map<String, StateMachineResponse> views) {

  static final String DIGEST = "stateDigest()";
  static final String SNAPSHOT = "the bytes of the snapshot";
  private static final String SAME_BYTES = "\n  If equal states can produce snapshots with different bytes, as"
    + " databases do, implement stateDigest(), or use queries and TestOptions.setCompareSnapshots(false).";

  /** Describes the first view that differs, as a phrase that can follow "differ in". */
  Optional<String> difference(String who, StateMachineObservations other, String whoElse) {
    for (Map.Entry<String, StateMachineResponse> view : views.entrySet()) {
      if (version != other.version && (view.getKey().equals(DIGEST) || view.getKey().equals(SNAPSHOT))) {
        continue;
      }
      StateMachineResponse ours = view.getValue();
      StateMachineResponse theirs =
        other.views.getOrDefault(view.getKey(), StateMachineResponse.refusal("there is none"));
      // compare snapshots as sorted bytes, because equal hash maps may write their entries in different orders
      if (!ours.equals(theirs) && !(view.getKey().equals(SNAPSHOT) && Arrays.equals(sorted(ours), sorted(theirs)))) {
        return Optional.of(view.getKey() + ours.beside(who, theirs, whoElse)
          + (view.getKey().equals(SNAPSHOT) ? SAME_BYTES : ""));
      }
    }
    return Optional.empty();
  }

  private static byte[] sorted(StateMachineResponse response) {
    byte[] bytes = response.bytes().getBytes();
    Arrays.sort(bytes);
    return bytes;
  }
}
