package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.cluster.internal.directory.Directory;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Running nodes give each other errors instead of responses, in each situation in which the cluster manager decides
 * whether a node is dead or absent. No node dies, so the data must keep a single history, and only one cluster may run
 * HA verticles.
 */
final class FailingPeers {

  /**
   * An outage lasts longer than a lease, and longer than the time after which a minority continues as an unconfirmed
   * cluster.
   */
  private static final int SHORTEST_OUTAGE_MILLIS = 20_000;

  private final Fleet fleet;

  FailingPeers(Fleet fleet) {
    this.fleet = fleet;
    fleet.data.neverApart();
    fleet.platform.supervise();
  }

  /** Plays the error of this seed on a cluster that grows from two nodes to seven. */
  void play() {
    fleet.errors.failCutLinksWith(PeerError.ofSeed(fleet.world.seed()));
    fleet.options.setDataFolder(fleet.random.nextInt(4) == 0 ? "data" : "");
    fleet.data.unusedUntil(fleet.random.nextInt(4) == 0 ? fleet.random.nextInt(80_000) : 0);
    Ordeal.begin(fleet, 2);
    split(fleet.some(1), fleet.random.nextBoolean());
    lockOut(1);
    split(fleet.some(1), true);
    cutOneLink();
    fleet.errors.failRaftMessages(fleet.some(1));
    waitAndHeal();
    lockOut(4);
    split(fleet.some(fleet.random.nextInt(1, 4)), fleet.random.nextBoolean());
  }

  /**
   * Plays the error of this seed on loopback addresses. Without discovery, a refused connection proves that a node is
   * dead, but no other error does. Refused connections are therefore played with option {@code peers}, whose loopback
   * addresses may be the ends of tunnels.
   */
  void playOnOneMachine() {
    PeerError error = PeerError.ofSeed(fleet.world.seed());
    fleet.options.setDns("");
    if (error == PeerError.REFUSED) {
      fleet.options.setPeers(List.of(loopbackAddress(0), loopbackAddress(1)));
    }
    fleet.errors.failCutLinksWith(error);
    for (int size : List.of(2, fleet.random.nextInt(3, 6))) {
      IntStream.range(fleet.nodes().size(), size).forEach(offset -> fleet.startAt(loopbackAddress(offset)));
      Ordeal.begin(fleet, 0);
      split(fleet.some(size / 2), false);
    }
    // To a new node, the remaining errors look like a free port, or like a port of another program.
    if (List.of(PeerError.DENIED, PeerError.CONNECT_TIMEOUT, PeerError.RESPONSE_TIMEOUT).contains(error)) {
      split(List.of(fleet.startAt(loopbackAddress(fleet.nodes().size()))), false);
    }
  }

  private String loopbackAddress(int portOffset) {
    return "127.0.0.1:" + (fleet.options.getPort() + portOffset);
  }

  private void split(List<SimNode> side, boolean dnsHidesOtherSide) {
    fleet.isolate(side);
    if (dnsHidesOtherSide) {
      fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
        .filter(node -> side.contains(node) == side.contains(asker)).toList()));
    }
    waitAndHeal();
  }

  /** New nodes may start an unconfirmed cluster only if they outnumber the old nodes. */
  private void lockOut(int count) {
    List<SimNode> old = fleet.nodes();
    fleet.isolate(fleet.start(count));
    if (count > old.size() && PeerError.ofSeed(fleet.world.seed()) == PeerError.DENIED) {
      // a denial keeps new nodes from starting, so it begins only when they have started
      fleet.errors.failCutLinksWith(PeerError.CONNECT_TIMEOUT);
      fleet.awaitJoins();
      fleet.errors.failCutLinksWith(PeerError.DENIED);
    }
    fleet.run(fleet.options.getJoinTimeout() / 2 + fleet.random.nextInt(5000, 40_000));
    List<SimNode> joined = fleet.nodes().stream().filter(node -> !old.contains(node) && node.joined()).toList();
    fleet.check(count > old.size() || joined.isEmpty(), Guarantee.ONE_CLUSTER,
      () -> joined + " have started without " + old);
    Ordeal.begin(fleet, 0);
  }

  /** Both nodes still reach the leader, so they stay members, and must find each other's consumers. */
  private void cutOneLink() {
    SimNode leader = fleet.leader(Directory.GROUP).orElseThrow();
    List<SimNode> followers = fleet.nodes().stream().filter(node -> node != leader).toList();
    fleet.happens("one link fails", followers);
    fleet.block(followers.get(0), followers.get(1));
    fleet.block(followers.get(1), followers.get(0));
    fleet.run(2 * NODE_TIMEOUT);
    Ordeal.begin(fleet, 0);
  }

  private void waitAndHeal() {
    fleet.run(SHORTEST_OUTAGE_MILLIS + Ordeal.moment(fleet, 30_000));
    Ordeal.begin(fleet, 0);
  }
}
