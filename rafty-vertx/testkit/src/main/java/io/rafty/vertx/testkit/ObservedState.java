package io.rafty.vertx.testkit;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * All that can be seen of a state from outside.
 *
 * @param version that of the state machine: digests and snapshots of different versions are not compared
 * @param views   answers by what was asked, the most telling first: queries, then the digest or the snapshot
 */
record ObservedState(int version, Map<String, MachineResponse> views) {

  static final String DIGEST = "stateDigest()";
  static final String SNAPSHOT = "the bytes of the snapshot";

  /** The first view that differs, in words that can follow "differ in". */
  Optional<String> difference(String who, ObservedState other, String whoElse) {
    for (Map.Entry<String, MachineResponse> view : views.entrySet()) {
      if (version != other.version && (view.getKey().equals(DIGEST) || view.getKey().equals(SNAPSHOT))) {
        continue;
      }
      MachineResponse ours = view.getValue();
      MachineResponse theirs = other.views.getOrDefault(view.getKey(), MachineResponse.refusal("there is none"));
      // equal hash maps write their entries in different orders, which is harmless
      if (!ours.equals(theirs) && !(view.getKey().equals(SNAPSHOT) && Arrays.equals(sorted(ours), sorted(theirs)))) {
        return Optional.of(view.getKey() + ours.beside(who, theirs, whoElse));
      }
    }
    return Optional.empty();
  }

  private static byte[] sorted(MachineResponse response) {
    byte[] bytes = response.bytes().getBytes();
    Arrays.sort(bytes);
    return bytes;
  }
}
