package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Clones a machine with a data folder on a healthy network. The usual checks apply, so the data must keep a single
 * history.
 */
final class Clones {

  /** The address of the original, and then the addresses of its clones. */
  final List<String> addresses = new ArrayList<>();

  private final Fleet fleet;
  private final List<SimNode> rivals = new ArrayList<>();

  /** Copies the folder of a node, which is stopped first unless {@code running} is true. */
  Clones(Fleet fleet, SimNode original, boolean running, int count) {
    this.fleet = fleet;
    if (running) {
      rivals.add(original);
    } else {
      stop(fleet, List.of(original));
    }
    addresses.add(original.address);
    for (int clone = 0; clone < count; clone++) {
      // The smallest address bootstraps a cluster, so the clones sort on both sides of the original.
      addresses.add(fleet.any(List.of("a", "z")) + clone + original.address);
      fleet.copyFolder(original.address, addresses.get(clone + 1));
    }
  }

  /** Clones a stopped or running node, and boots the machines in a random order. */
  static void play(Fleet fleet) {
    fleet.options.setDataFolder("data");
    fleet.data.neverApart();
    Ordeal.begin(fleet, fleet.any(List.of(1, 1, 2, 3, 3, 4, 5)));
    fleet.run(Ordeal.moment(fleet, 5000));
    boolean running = fleet.random.nextInt(3) == 0;
    List<SimNode> others = new ArrayList<>(fleet.nodes());
    SimNode original = Ordeal.victim(fleet);
    others.remove(original);
    List<SimNode> stopped = running || fleet.random.nextBoolean() ? List.of() : others;
    stop(fleet, stopped);
    Clones clones = new Clones(fleet, original, running, fleet.random.nextInt(1, 3));
    List<String> due = new ArrayList<>(clones.addresses.subList(running ? 1 : 0, clones.addresses.size()));
    stopped.forEach(node -> due.add(node.address));
    while (!due.isEmpty()) {
      fleet.run(Ordeal.moment(fleet, 12_000));
      clones.boot(due.remove(fleet.random.nextInt(due.size())));
    }
    SimNode winner = clones.awaitWinner();
    fleet.check(!running || winner.equals(original), Guarantee.ONE_FOLDER, () -> winner + " has displaced " + original);
    clones.rivals.stream().filter(node -> !node.equals(winner)).forEach(loser -> followAdvice(fleet, loser));
  }

  static void stop(Fleet fleet, List<SimNode> nodes) {
    nodes.stream().filter(node -> node.alive() && !node.leaving())
      .forEach(fleet.random.nextBoolean() ? fleet::kill : SimNode::leave);
    fleet.await(Guarantee.IN_TIME, 2 * NODE_TIMEOUT,
      () -> nodes.stream().filter(SimNode::alive).findAny().map(node -> node + " has not left"));
  }

  /** Restarts a node with an empty folder. */
  static SimNode followAdvice(Fleet fleet, SimNode loser) {
    if (loser.alive() && !loser.leaving()) {
      loser.leave();
    }
    stop(fleet, List.of(loser));
    fleet.swapFolders(loser.address, "kept by " + loser.id);
    return fleet.startAt(loser.address);
  }

  SimNode boot(String address) {
    SimNode node = fleet.startAt(address);
    if (addresses.contains(address)) {
      rivals.add(node);
    }
    return node;
  }

  /**
   * Waits until exactly one of the nodes that share the folder is ready, and all the other nodes name its address in
   * their refusals.
   */
  SimNode awaitWinner() {
    fleet.await(Guarantee.ONE_FOLDER, 8 * NODE_TIMEOUT, () -> {
      List<SimNode> ready = rivals.stream().filter(SimNode::ready).toList();
      fleet.check(ready.size() < 2, Guarantee.ONE_FOLDER, () -> ready + " are ready with one folder");
      return ready.isEmpty() ? Optional.of("none of " + rivals + " is ready") : rivals.stream()
        .filter(node -> !ready.contains(node) && !node.refusal().orElse("").contains(" " + ready.get(0).address))
        .findFirst().map(node -> node + " does not name " + ready + ": " + node.refusal());
    });
    return rivals.stream().filter(SimNode::ready).findFirst().orElseThrow();
  }
}
