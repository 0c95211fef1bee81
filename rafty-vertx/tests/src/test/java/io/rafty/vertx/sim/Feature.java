package io.rafty.vertx.sim;

import java.util.List;
import java.util.Set;

/** The features that a {@link SimRun} combines. Most bugs in production appear only where two features meet. */
public enum Feature {

  /** The logs write through a journal, and a majority bootstraps the cluster while a server is down. */
  GROUP,
  /** The state machine has a version, like the state machine of a {@code Service} with {@code @Since}. */
  VERSIONS,
  REPAIR,
  DATABASE,
  ZONES,
  READ_REPLICA,
  WITNESSES,
  LEASE_READS,
  IDLE,
  /** Disks fill up, besides failing and stalling. */
  FULL_DISKS,
  /** A repair cannot move the snapshots into the folder of the log. */
  TWO_FILE_SYSTEMS,
  /** Most servers have the option eraseWithin. */
  ERASURE;

  /** Returns the name of each pair of these features, as {@link Coverage} counts it. */
  public static List<String> pairs(Set<Feature> features) {
    return features.stream().sorted().flatMap(one -> features.stream().sorted()
      .filter(other -> one.compareTo(other) < 0).map(other -> "features: " + one + " with " + other)).toList();
  }
}
