package io.rafty.vertx.cluster;

import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as one node sees it, for operators.
 *
 * @param nodeId  the id of that node
 * @param trouble why the node is not ready; empty if it has joined, is up to date, and is not isolated
 * @param nodes   in the order in which they joined
 */
public record ClusterOverview(String nodeId, String trouble, List<Node> nodes) {

  /**
   * A Vert.x node.
   *
   * @param address       of its cluster manager
   * @param memberId      the id of its Raft node
   * @param eventBus      empty until its event bus has started
   * @param registrations the number of its consumers, without local ones
   */
  public record Node(String id, String address, String memberId, Optional<NodeInfo> eventBus, boolean votes,
                     int registrations) {
  }

  /** Copies the list. */
  public ClusterOverview {
    nodes = List.copyOf(nodes);
  }
}
