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
record ObservedState(int version, Map<String, MachineResponse> views) {

  static final String DIGEST = "stateDigest()";
  static final String SNAPSHOT = "the bytes of the snapshot";

  /** Describes the first view that differs, as a phrase that can follow "differ in". */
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
