package io.rafty.vertx.cluster;

import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Declares nodes dead. It acts by itself only after a death that allows the cluster to wait for an operator. */
final class Operator {

  private static final long REACTION_MILLIS = 4 * Fleet.NODE_TIMEOUT;

  private final Fleet fleet;
  private boolean onCall;
  private long nextCheck;

  Operator(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Lasts until the cluster is healthy again. */
  void mayBeNeeded() {
    onCall = true;
  }

  void networkHealed() {
    nextCheck = fleet.now() + REACTION_MILLIS;
  }

  void clusterHealed() {
    onCall = false;
  }

  /** Follows the manual: on one node that waits, declares the addresses dead at which no process runs. */
  void helpIfNeeded() {
    if (!onCall || fleet.now() < nextCheck) {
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
    }
  }

  /** Declares these nodes dead, whether they are or not. */
  Future<Void> declareDead(SimNode survivor, List<SimNode> dead) {
    return survivor.await(node -> node.manager.self().declareDead(new TreeSet<>(Fleet.addresses(dead).result())));
  }
}
