package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.spi.HardState;

/**
 * How another cluster is related to this cluster, derived from the ids of restored clusters. It does not prove which of
 * them is authoritative.
 */
enum ClusterLineage {
  /** This cluster was restored or recovered from the other cluster. */
  PREDECESSOR,
  /** The other cluster was restored or recovered from this cluster. */
  SUCCESSOR,
  /** Both clusters were restored or recovered from the same cluster. */
  SIBLING,
  /** The ids show no relation. */
  UNRELATED;

  private static final String MARK = HardState.successorSuffix("");

  /** The relation of two different clusters. */
  static ClusterLineage of(String other, String own) {
    if (other.isEmpty() || own.isEmpty()) {
      return UNRELATED;
    } else if (own.endsWith(HardState.successorSuffix(other))) {
      return PREDECESSOR;
    } else if (other.endsWith(HardState.successorSuffix(own))) {
      return SUCCESSOR;
    }
    return isRestored(own) && other.endsWith(own.substring(own.indexOf(MARK))) ? SIBLING : UNRELATED;
  }

  /** True if the cluster was created by a restore or a recovery. */
  static boolean isRestored(String clusterId) {
    return clusterId.contains(MARK);
  }
}
