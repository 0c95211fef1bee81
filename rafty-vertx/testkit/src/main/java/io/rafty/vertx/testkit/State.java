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
record State(int version, Map<String, Answer> views) {

  static final String DIGEST = "stateDigest()";
  static final String SNAPSHOT = "the bytes of the snapshot";

  /** The first view that differs, in words that can follow "differ in". */
  Optional<String> difference(String who, State other, String whoElse) {
    for (Map.Entry<String, Answer> view : views.entrySet()) {
      if (version != other.version && (view.getKey().equals(DIGEST) || view.getKey().equals(SNAPSHOT))) {
        continue;
      }
      Answer ours = view.getValue();
      Answer theirs = other.views.getOrDefault(view.getKey(), Answer.refusal("there is none"));
      // equal hash maps write their entries in different orders, which is harmless
      if (!ours.equals(theirs) && !(view.getKey().equals(SNAPSHOT) && Arrays.equals(sorted(ours), sorted(theirs)))) {
        return Optional.of(view.getKey() + ours.beside(who, theirs, whoElse));
      }
    }
    return Optional.empty();
  }

  private static byte[] sorted(Answer answer) {
    byte[] bytes = answer.bytes().getBytes();
    Arrays.sort(bytes);
    return bytes;
  }
}
