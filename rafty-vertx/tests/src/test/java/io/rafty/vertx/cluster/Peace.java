package io.rafty.vertx.cluster;

import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What must hold within a bound after any faults: one cluster of exactly the live nodes, in which everything works. A
 * person only chooses between the data of clusters that were founded apart, and declares a lost majority dead.
 */
final class Peace {

  private static final long PATIENCE = 12 * Fleet.NODE_TIMEOUT;

  private final Fleet fleet;
  private long calmSince;

  Peace(Fleet fleet) {
    this.fleet = fleet;
    this.calmSince = fleet.now();
  }

  void demand() {
    fleet.operator.networkHealed();
    fleet.await(Guarantee.HEALS, PATIENCE, this::complaint);
    if (!fleet.gentle()) {
      // A message that was held up by a fault may still cause an election.
      fleet.run(Fleet.NODE_TIMEOUT / 2);
      fleet.await(Guarantee.HEALS, PATIENCE, this::complaint);
    }
    fleet.operator.clusterHealed();
    fleet.data.everyNodeHasAll();
    for (SimNode node : fleet.some(2)) {
      SimNode other = fleet.any(fleet.nodes());
      fleet.check(other.info().equals(succeeds(node, asker -> asker.manager.nodeInfo(other.id))), Guarantee.HEALS,
        () -> node + " has a wrong address of " + other);
      if (fleet.data.inUse()) {
        succeeds(node, fleet.data::count);
        succeeds(node, fleet.data::findKeys);
        succeeds(node, asker -> fleet.data.lock(asker, 4 * Fleet.NODE_TIMEOUT).compose(FencedLock::unlock));
      }
    }
    fleet.await(Guarantee.HEALS, Fleet.NODE_TIMEOUT, this::complaint);
    fleet.data.checkKept();
    fleet.run(0);
  }

  /** Once all nodes are in one cluster, an operator follows either advice of those that have set their data aside. */
  private void choose() {
    Set<String> ids = fleet.nodes().stream().map(node -> node.id).collect(Collectors.toSet());
    Map<Boolean, List<SimNode>> aside = fleet.nodes().stream().collect(Collectors.partitioningBy(SimNode::setAside));
    boolean calm = !aside.get(true).isEmpty() && !aside.get(false).isEmpty()
      && first(node -> complaint(node, ids)).isEmpty()
      && aside.get(false).stream().allMatch(node -> node.manager.overview().ready());
    calmSince = calm ? calmSince : fleet.now();
    if (fleet.now() - calmSince > 2 * Fleet.NODE_TIMEOUT) {
      fleet.data.checkKept();
      fleet.check(fleet.data.mayBeApart(), Guarantee.HEALS, () -> aside.get(true) + " wait for a person");
      boolean restart = fleet.random.nextBoolean();
      fleet.happens(restart ? "discards the data set aside" : "discards the data in service", "the operator");
      aside.get(restart).forEach(fleet.data::discard);
      if (!restart) {
        aside.get(false).forEach(fleet.data::giveUpDataInService);
      }
      aside.get(restart).forEach(SimNode::leave);
      fleet.start(restart ? aside.get(true).size() : 0);
      calmSince = fleet.now();
      // A node that has died meanwhile may have had the other data.
      fleet.operator.mayBeNeeded();
    }
  }

  private <T> T succeeds(SimNode node, Function<SimNode, Future<T>> work) {
    Future<T> result = node.await(work);
    if (result.failed()) {
      throw fleet.broken(Guarantee.HEALS, "a call of " + node + " fails in peace: " + result.cause());
    }
    return result.result();
  }

  private Optional<String> complaint() {
    choose();
    fleet.operator.helpIfNeeded();
    Set<SimNode> live = Set.copyOf(fleet.nodes());
    Set<String> ids = live.stream().map(node -> node.id).collect(Collectors.toCollection(TreeSet::new));
    return first(node -> complaint(node, ids))
      .or(() -> fleet.voters.difference(Directory.GROUP)).or(() -> fleet.voters.difference(DataGroup.NAME))
      .or(fleet.consumers::openCall).or(() -> first(node -> fleet.consumers.difference(node, live)))
      .or(() -> first(node -> Optional.of(node.manager.overview().trouble()).filter(trouble -> !trouble.isEmpty())
        .map(trouble -> node + " is not ready: " + trouble)));
  }

  private Optional<String> complaint(SimNode node, Set<String> live) {
    if (!node.joined() || !node.connected() || !node.awakeSince(fleet.now())) {
      return Optional.of(node + " is not in the cluster: " + node.manager.overview().trouble());
    }
    List<String> listed = node.manager.view().now().nodes();
    if (node.manager.cluster().isEmpty() && fleet.data.inUse()) {
      return Optional.of(node + " is in doubt, and would run no HA verticle");
    }
    return node.told.equals(live) && Set.copyOf(listed).equals(live) ? Optional.empty()
      : Optional.of(node + " lists " + listed + " and was told of " + node.told + ", but " + live + " are alive");
  }

  private Optional<String> first(Function<SimNode, Optional<String>> complaint) {
    return fleet.nodes().stream().map(complaint).flatMap(Optional::stream).findFirst();
  }
}
