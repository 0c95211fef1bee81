package io.rafty.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A simulated operator, who declares nodes dead. Unless a test asks for it, the operator acts only after a node has
 * died in a way that may leave the cluster waiting for an operator.
 */
final class Operator {

  private static final long REACTION_MILLIS = 4 * Fleet.NODE_TIMEOUT;
  private static final Pattern ADVICE = Pattern.compile("option 'deadNodes' set to (\\[.*?])");

  private final Fleet fleet;
  private boolean onCall;
  private boolean onCallWithoutQuorum;
  private List<String> declarable = List.of();
  private long nextCheck;

  Operator(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Puts the operator on call until the cluster is healthy again. */
  void mayBeNeeded() {
    onCall = true;
  }

  /**
   * Like {@link #mayBeNeeded}, but the operator acts only if {@link Voters#lackConfirmedQuorum} holds. A node's death
   * together with a partition can cause that.
   */
  void mayBeNeededWithoutQuorum() {
    onCallWithoutQuorum = true;
  }

  /** Like {@link #mayBeNeeded}, but the operator declares no other addresses dead. */
  void mayDeclareOnly(List<String> addresses) {
    declarable = List.copyOf(addresses);
  }

  void networkHealed() {
    nextCheck = fleet.now() + REACTION_MILLIS;
  }

  void clusterHealed() {
    onCall = false;
    onCallWithoutQuorum = false;
    declarable = List.of();
  }

  /**
   * Follows the manual: picks one waiting node, and tells it that all addresses without a running process are dead. If
   * only new nodes are left, follows the advice in their message.
   */
  void helpIfNeeded() {
    if (fleet.now() < nextCheck) {
      return;
    }
    boolean isNeeded = onCall || (onCallWithoutQuorum && fleet.voters.lackConfirmedQuorum());
    if (!isNeeded && declarable.isEmpty()) {
      return;
    }
    nextCheck = fleet.now() + REACTION_MILLIS;
    List<SimNode> waiting = fleet.staying().stream().filter(node -> node.joined()
      && (!node.manager.overview().ready() || (node.manager.cluster().isEmpty() && fleet.data.inUse()))).toList();
    if (!waiting.isEmpty()) {
      SimNode survivor = fleet.any(waiting);
      Set<String> dead = new TreeSet<>(isNeeded ? survivor.manager.self().fates().addresses() : declarable);
      dead.removeIf(address -> fleet.at(address).isPresent() || fleet.isForeign(address));
      fleet.happens("declares nodes dead", "the operator, on " + survivor + ", " + dead);
      survivor.run(() -> survivor.manager.self().declareDead(dead));
    } else if (isNeeded && fleet.nodes().stream().allMatch(node -> !advisedDeadNodes(node).isEmpty())) {
      restartWithDeadNodes(fleet.any(fleet.nodes()));
    }
  }

  private static List<String> advisedDeadNodes(SimNode node) {
    return ADVICE.matcher(node.manager.overview().trouble()).results()
      .flatMap(advice -> new JsonArray(advice.group(1)).stream()).map(String::valueOf).toList();
  }

  /** Follows the advice of a node that cannot start, and leaves the option in the configuration of all later nodes. */
  SimNode restartWithDeadNodes(SimNode node) {
    fleet.happens("restarts a new node", "the operator");
    fleet.options.setDeadNodes(advisedDeadNodes(node));
    fleet.kill(node);
    return fleet.startAt(node.address);
  }

  /** Declares these nodes dead, even if they are still running. */
  Future<Void> declareDead(SimNode survivor, List<SimNode> dead) {
    return survivor.await(node -> node.manager.self().declareDead(new TreeSet<>(Fleet.addresses(dead).result())));
  }
}
