package io.rafty.vertx.internal.node.peers;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.message.JoinResponse;
import java.util.Optional;

/**
 * Decides whether the only voter of a restored or recovered cluster must stop serving. The restore or recovery may have
 * been a mistake, so the server stops if it finds a related cluster with a quorum. Once other servers have joined it,
 * the server is part of a quorum itself, and only an operator can choose between the clusters.
 *
 * @param untouched true if the server has never led, and so has acknowledged nothing
 */
record RestoreConflictCheck(String clusterId, String address, Stage stage, boolean untouched) {

  /**
   * The progress of a server's startup. If several servers were restored, the server that has come furthest keeps
   * serving.
   */
  enum Stage { STARTING, LISTENING, LEADING }

  /**
   * The check for this server; empty unless it is the only voter of a restored cluster. That voter votes for itself
   * before it leads, so {@code hasVoted} shows whether it may have led.
   */
  static Optional<RestoreConflictCheck> of(String id, String address, Configuration own, Stage stage,
                                                   boolean hasVoted) {
    return ClusterLineage.isRestored(own.clusterId()) && isAlone(own) && own.isVoter(id)
      ? Optional.of(new RestoreConflictCheck(own.clusterId(), address, stage,
        !hasVoted && own.removed().isEmpty()))
      : Optional.empty();
  }

  static boolean isAlone(Configuration members) {
    return !members.joint() && members.voters().size() == 1;
  }

  /** Why this server must stop serving, given the response of another cluster at that address; empty if it need not. */
  Optional<String> givesWayTo(String at, JoinResponse answer) {
    Configuration theirs = answer.configuration();
    boolean led = !answer.leaderAddress().isEmpty();
    String found = at + " belongs to cluster " + theirs.clusterId();
    ClusterLineage lineage = ClusterLineage.of(theirs.clusterId(), clusterId);
    if (lineage == ClusterLineage.SIBLING && isAlone(theirs)) {
      int order = (led ? Stage.LEADING : Stage.LISTENING).compareTo(stage);
      return order > 0 || (order == 0 && theirs.clusterId().compareTo(clusterId) < 0)
        ? Optional.of(refusal(found + ", which was made from the same cluster. Restore or recover only one server,"
          + " and let the others join it", lineage)) : Optional.empty();
    }
    boolean concerned = lineage == ClusterLineage.PREDECESSOR || lineage == ClusterLineage.SIBLING
      || theirs.everybody().stream().anyMatch(member -> Addresses.same(member.address(), address));
    return led && concerned ? Optional.of(refusal(found + ", which has a leader", lineage)) : Optional.empty();
  }

  /** Like {@link #givesWayTo}, for a message from a leader, which does not contain the leader's address. */
  Optional<String> givesWayToLeaderOf(String other) {
    ClusterLineage lineage = ClusterLineage.of(other, clusterId);
    return lineage == ClusterLineage.PREDECESSOR || lineage == ClusterLineage.SIBLING
      ? Optional.of(refusal("the leader of cluster " + other + " still contacts it as a member", lineage))
      : Optional.empty();
  }

  /**
   * True if this server loses no data by giving way to the other cluster. Only the cluster that the data came from is
   * known to have all of it. Any other cluster may come from an older backup.
   */
  boolean losesNothingTo(String other) {
    return untouched && ClusterLineage.of(other, clusterId) == ClusterLineage.PREDECESSOR;
  }

  private String refusal(String why, ClusterLineage other) {
    return "this server was restored or recovered, and does not serve: " + why + ". " + advice(other);
  }

  private String advice(ClusterLineage other) {
    String join = "move this data folder and any database aside, and start this server with that cluster's servers as"
      + " its peers";
    String choose = "keep all data folders, and choose a cluster as 'Two clusters' in the manual says";
    if (!untouched) {
      return "This server has led cluster " + clusterId + ", so it may have acknowledged commands that the other"
        + " cluster lacks: " + choose;
    }
    return other == ClusterLineage.PREDECESSOR ? "It joins that cluster by itself if it is a member. Otherwise, " + join
      : "That cluster may lack commands that this server has. Only if that cluster was made from the same backup or"
        + " from newer data, " + join + ". Otherwise, " + choose;
  }
}
