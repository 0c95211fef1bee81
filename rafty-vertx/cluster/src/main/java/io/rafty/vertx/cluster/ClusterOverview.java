package io.rafty.vertx.cluster;

import io.vertx.core.spi.cluster.NodeInfo;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as one node sees it, for operators. An isolated node shows what it knew last.
 *
 * @param nodeId     the id of that node
 * @param trouble    why the node is not ready; empty if it has joined, is not isolated, and has the shared data and HA
 *                   that the application uses
 * @param nodes      in the order in which they joined
 * @param addresses  the number of event bus addresses with a consumer; may be a second old
 * @param isolations how often that node has been isolated, or taken for dead
 * @param insecure   true if that node has the option {@code security.insecure}. That does not affect its readiness
 */
public record ClusterOverview(String clusterName, String nodeId, String trouble, List<Node> nodes, int addresses,
                              int isolations, boolean insecure) {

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

  /**
   * An address of the event bus.
   *
   * @param registrations the number of its consumers, without local ones
   * @param nodeIds       the nodes that have them
   */
  public record Address(String name, int registrations, List<String> nodeIds) {

    /** Copies the list. */
    public Address {
      nodeIds = List.copyOf(nodeIds);
    }
  }

  /** Copies the list. */
  public ClusterOverview {
    nodes = List.copyOf(nodes);
  }

  /** True if there is no trouble. */
  public boolean ready() {
    return trouble.isEmpty();
  }

  /** The number of nodes that vote. */
  public int voters() {
    return (int) nodes.stream().filter(Node::votes).count();
  }

  /** The number of consumers on all nodes, without local ones. */
  public int registrations() {
    return nodes.stream().mapToInt(Node::registrations).sum();
  }
}
