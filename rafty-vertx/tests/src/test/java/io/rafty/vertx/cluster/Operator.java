package io.rafty.vertx.cluster;

import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Declares nodes dead. It acts by itself only after a death that allows the cluster to wait for an operator. */
final class Operator {

  private static final long REACTION_MILLIS = 4 * Fleet.NODE_TIMEOUT;
  private static final String RESTART_ADVICE = "stop all nodes that report this message";

  private final Fleet fleet;
  private boolean onCall;
  private boolean onCallWithoutQuorum;
  private long nextCheck;

  Operator(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Lasts until the cluster is healthy again. */
  void mayBeNeeded() {
    onCall = true;
  }

  /** The same, but only for {@link Voters#lackConfirmedQuorum}, which a death can cause together with a partition. */
  void mayBeNeededWithoutQuorum() {
    onCallWithoutQuorum = true;
  }

  void networkHealed() {
    nextCheck = fleet.now() + REACTION_MILLIS;
  }

  void clusterHealed() {
    onCall = false;
    onCallWithoutQuorum = false;
  }

  /**
   * Follows the manual: on one node that waits, declares the addresses dead at which no process runs. If only new nodes
   * are left, follows the advice in their message.
   */
  void helpIfNeeded() {
    if (fleet.now() < nextCheck || !(onCall || (onCallWithoutQuorum && fleet.voters.lackConfirmedQuorum()))) {
      return;
    }
    nextCheck = fleet.now() + REACTION_MILLIS;
    List<SimNode> waiting = fleet.staying().stream().filter(node -> node.joined()
      && (!node.manager.overview().ready() || (node.manager.cluster().isEmpty() && fleet.data.inUse()))).toList();
    if (!waiting.isEmpty()) {
      SimNode survivor = fleet.any(waiting);
      Set<String> dead = new TreeSet<>(survivor.manager.self().fates().addresses());
      dead.removeIf(address -> fleet.at(address).isPresent() || fleet.isForeign(address));
      fleet.happens("declares nodes dead", "the operator, on " + survivor + ", " + dead);
      survivor.run(() -> survivor.manager.self().declareDead(dead));
    } else if (fleet.nodes().stream().allMatch(node -> node.manager.overview().trouble().contains(RESTART_ADVICE))) {
      fleet.happens("restarts the new nodes", "the operator");
      List<SimNode> all = fleet.nodes();
      all.forEach(fleet::kill);
      all.forEach(node -> fleet.startAt(node.address));
    }
  }

  /** Declares these nodes dead, whether they are or not. */
  Future<Void> declareDead(SimNode survivor, List<SimNode> dead) {
    return survivor.await(node -> node.manager.self().declareDead(new TreeSet<>(Fleet.addresses(dead).result())));
  }
}
