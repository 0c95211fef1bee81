package io.rafty.vertx.cluster;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Partitions of any length with default options, during which nodes start, close, die, restart and change sides. The
 * shared data must keep a single history, and only one cluster may run HA verticles.
 *
 * <p>The simulation leaves out only the cases that the manual lists as indistinguishable from a first start or a
 * restart. New nodes are never left without a member on their side while DNS hides the other side, no address is
 * reassigned while its process lives, and one address of each side stays on that side.
 */
final class Partitions {

  /** What discovery does with a node that is alive, but cut off. */
  enum Dns {
    /** Discovery keeps the node, as Kubernetes does with publishNotReadyAddresses. */
    KEEPS_ALL,
    /**
     * Discovery drops the node, as Consul does, or Kubernetes without publishNotReadyAddresses. The control plane may
     * be on either side of the partition.
     */
    DROPS_UNHEALTHY,
    /** Each host has its own view of the nodes, as in Docker Swarm. */
    OF_EACH_HOST
  }

  private record Response(long time, Future<List<String>> addresses) {
  }

  private static final int MAX_NODES = 8;

  private final Fleet fleet;
  private final Dns dns;
  /** The addresses on the side of the control plane. */
  private final Set<String> left = new HashSet<>();
  private final Set<String> pinned = new HashSet<>();
  private final Map<Boolean, Response> caches = new HashMap<>();
  private long cacheMillis;
  private boolean ended;

  Partitions(Fleet fleet, Dns dns) {
    this.fleet = fleet;
    this.dns = dns;
  }

  void play() {
    fleet.data.neverApart();
    fleet.data.unusedUntil(fleet.random.nextInt(4) == 0 ? fleet.random.nextInt(40_000) : 0);
    Ordeal.begin(fleet, fleet.random.nextInt(2, 7));
    fleet.some(fleet.random.nextInt(1, fleet.nodes().size())).forEach(node -> left.add(node.address));
    Stream.of(true, false).forEach(side -> pinned.add(fleet.any(side(side)).address));
    cacheMillis = dns != Dns.OF_EACH_HOST && fleet.random.nextBoolean() ? 30_000 : 0;
    boolean probed = fleet.random.nextBoolean();
    long noticedAt = fleet.now() + fleet.random.nextInt(8000);
    if (fleet.random.nextInt(4) == 0) {
      closeOneSide();
    }
    cut();
    fleet.dns(1, asker -> caches.compute(isLeft(asker), (side, cached) ->
      cached != null && fleet.now() - cached.time < cacheMillis ? cached : new Response(fleet.now(),
        fleet.now() < noticedAt ? fleet.listing() : lookUp(side, probed))).addresses);
    for (int events = fleet.random.nextInt(8); events > 0; events--) {
      fleet.run(Ordeal.moment(fleet, 14_000));
      change(fleet.any(fleet.staying()));
    }
    fleet.run(fleet.random.nextInt(fleet.random.nextInt(40) == 0 ? 500_000 : 35_000));
    if (ended && fleet.staying().stream().allMatch(node -> node.manager.cluster().isEmpty())) {
      fleet.operator.mayBeNeeded();
    }
  }

  /**
   * Closes all nodes of one side, and starts the partition while they are closing. They may still admit new nodes on
   * their side.
   */
  private void closeOneSide() {
    boolean side = fleet.random.nextBoolean();
    List<SimNode> closing = side(side);
    closing.forEach(node -> ended = Ordeal.mayDie(fleet, node));
    // mayDie considers one node at a time, so it misses that closing all these nodes may lose the majority
    fleet.data.mayLoseLastWrites(closing.get(0));
    fleet.operator.mayBeNeeded();
    closing.forEach(SimNode::leave);
    long micros = fleet.world.micros() + fleet.random.nextInt(3000);
    fleet.runUntil(3, () -> fleet.world.micros() >= micros);
    cut();
    fleet.run(100);
    if (closing.stream().anyMatch(SimNode::alive)) {
      List<SimNode> fresh = fleet.start(2);
      fresh.forEach(node -> place(node.address, side));
      cut();
      fleet.run(1500);
      fresh.stream().filter(node -> !node.connected()).forEach(fleet::kill);
    }
  }

  private Future<List<String>> lookUp(boolean side, boolean probed) {
    List<SimNode> healthy = side(true).stream().filter(node -> !probed || node.manager.overview().ready()).toList();
    return switch (dns) {
      case KEEPS_ALL -> fleet.listing();
      case DROPS_UNHEALTHY -> healthy.isEmpty() ? Future.failedFuture("no such name") : Fleet.addresses(healthy);
      case OF_EACH_HOST -> Fleet.addresses(side(side));
    };
  }

  private void change(SimNode node) {
    boolean side = isLeft(node);
    boolean crosses = !pinned.contains(node.address) && fleet.random.nextBoolean();
    switch (fleet.random.nextInt(7)) {
      case 0, 1 -> start(side);
      case 2 -> {
        start(side);
        fleet.run(Ordeal.moment(fleet, 14_000));
        end(node, true);
      }
      case 3 -> end(node, fleet.random.nextBoolean());
      case 4, 5 -> {
        boolean next = side != crosses;
        if ((maySeeNoMember() || (hasMember(next, node) && !cacheHidesMembers(next, node))) && end(node, false)) {
          place(node.address, next);
          fleet.startAt(node.address);
          cut();
        }
      }
      default -> {
        if (crosses && node.joined() && mayGo(node)) {
          fleet.happens("changes sides", node);
          place(node.address, !side);
          cut();
        }
      }
    }
  }

  private void start(boolean side) {
    if (fleet.nodes().size() < MAX_NODES && (maySeeNoMember() || hasMember(side, null))) {
      place(fleet.start(1).get(0).address, side);
      cut();
    }
  }

  /** Closes or kills a node, if that is allowed. During a partition, closing can have the same effect as dying. */
  private boolean end(SimNode node, boolean closes) {
    if (!mayGo(node) || fleet.staying().stream().noneMatch(other -> other != node && other.joined())) {
      return false;
    }
    ended = Ordeal.mayDie(fleet, node);
    if (closes) {
      node.leave();
    } else {
      fleet.kill(node);
    }
    return true;
  }

  private boolean mayGo(SimNode node) {
    return maySeeNoMember() || hasMember(isLeft(node), node)
      || side(isLeft(node)).stream().allMatch(other -> other == node || other.leaving());
  }

  /** True if the cached DNS response would show a new process its own address, but no member on its side. */
  private boolean cacheHidesMembers(boolean side, SimNode node) {
    List<String> cached = cacheMillis == 0 || !caches.containsKey(side) ? List.of()
      : caches.get(side).addresses.otherwise(List.of()).result();
    return cached.contains(node.address)
      && side(side).stream().noneMatch(other -> other != node && other.joined() && cached.contains(other.address));
  }

  private boolean maySeeNoMember() {
    return dns == Dns.KEEPS_ALL;
  }

  private boolean hasMember(boolean side, SimNode except) {
    return side(side).stream().anyMatch(node -> node != except && node.joined() && !node.leaving());
  }

  private void place(String address, boolean side) {
    if (side) {
      left.add(address);
    } else {
      left.remove(address);
    }
  }

  private void cut() {
    fleet.network.heal();
    fleet.isolate(side(true));
  }

  private boolean isLeft(SimNode node) {
    return left.contains(node.address);
  }

  private List<SimNode> side(boolean side) {
    return fleet.nodes().stream().filter(node -> isLeft(node) == side).toList();
  }
}
