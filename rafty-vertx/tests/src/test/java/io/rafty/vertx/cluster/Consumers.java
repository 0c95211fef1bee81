package io.rafty.vertx.cluster;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Registers and looks up consumers, and judges every list that a node is given. */
final class Consumers {

  static final List<String> ADDRESSES = List.of("a", "b", "c", "d", "e", "f", "g", "h");

  private static final long NEVER = Long.MAX_VALUE;
  /** One round trip, after one that may be in flight, with room to spare; a heartbeat would take 100 ms. */
  private static final long ROUND_TRIPS = 5;
  private static final long LONGEST_LOOKUP = Fleet.NODE_TIMEOUT / 2 + 500;
  private static final long LONGEST_BUSY_LOOKUP = Fleet.NODE_TIMEOUT * 4 / 5 + 500;

  /** Its times are steps of {@link #clock}; the first is its sequence number. */
  static final class Consumer {
    private final SimNode node;
    private final String address;
    private final RegistrationInfo info;
    private long removing = NEVER;
    /** When, and by which cluster, the latest call was acknowledged. */
    private long acknowledged = NEVER;
    private String cluster = "";
    private String memberId = "";
    private int removalsOfNode;
    private int openCalls;

    private Consumer(SimNode node, String address, RegistrationInfo info) {
      this.node = node;
      this.address = address;
      this.info = info;
    }

    private boolean existsFor(SimNode asker) {
      return removing == NEVER && (node == asker || !info.localOnly());
    }

    @Override
    public String toString() {
      return "consumer " + info.seq() + " of " + node + " at '" + address + "'";
    }
  }

  private final Fleet fleet;
  private final Map<String, List<Consumer>> byAddress = new TreeMap<>();
  private long clock;

  Consumers(Fleet fleet) {
    this.fleet = fleet;
    ADDRESSES.forEach(address -> byAddress.put(address, new ArrayList<>()));
  }

  void use(SimNode node) {
    String address = fleet.any(ADDRESSES);
    switch (fleet.random.nextInt(6)) {
      case 0, 1 -> add(node, address, fleet.random.nextInt(8) == 0);
      case 2 -> byAddress.get(address).stream().filter(each -> each.node == node).toList().forEach(this::remove);
      case 3 -> {
        Consumer brief = add(node, address, false);
        fleet.world.after(fleet.random.nextInt(2) * 300, () -> node.run(() -> remove(brief)));
      }
      default -> lookUp(node, address);
    }
  }

  Consumer add(SimNode node, String address, boolean localOnly) {
    Consumer consumer = new Consumer(node, address, new RegistrationInfo(node.id, ++clock, localOnly));
    byAddress.get(address).add(consumer);
    consumer.openCalls++;
    node.manager.addRegistration(address, consumer.info).onSuccess(added -> {
      consumer.openCalls--;
      if (consumer.removing == NEVER && !localOnly) {
        acknowledged(consumer);
        checkSelectorsSoon(consumer);
      }
    });
    return consumer;
  }

  void remove(Consumer consumer) {
    if (consumer.removing == NEVER) {
      BooleanSupplier connected = consumer.node.staysConnected();
      consumer.removing = ++clock;
      consumer.acknowledged = NEVER;
      consumer.openCalls++;
      consumer.node.manager.removeRegistration(consumer.address, consumer.info).onSuccess(removed -> {
        consumer.openCalls--;
        if (connected.getAsBoolean()) {
          acknowledged(consumer);
        }
      });
    }
  }

  /** Another node sends at once, when its replica is most likely behind. */
  private void acknowledged(Consumer consumer) {
    consumer.acknowledged = ++clock;
    consumer.removalsOfNode = fleet.rosters.removals(consumer.node)
      - (consumer.node.replica().missesItsRemoval() ? 1 : 0);
    consumer.cluster = consumer.node.replica().cluster();
    consumer.memberId = consumer.node.host.state(Directory.GROUP).map(NodeState::id).orElse("");
    SimNode sender = fleet.any(fleet.nodes());
    if (sender.joined()) {
      sender.host.env().execute(() -> lookUp(sender, consumer.address));
    }
  }

  private void checkSelectorsSoon(Consumer consumer) {
    BooleanSupplier led = fleet.voters.staysLed();
    fleet.after(ROUND_TRIPS, () -> {
      if (fleet.gentle() && led.getAsBoolean() && isDue(consumer)) {
        fleet.staying().stream().filter(node -> node.wantsUpdatesFor(consumer.address)).forEach(node ->
          fleet.check(node.selectors.get(consumer.address).contains(consumer.info), Guarantee.CONSUMER_FOUND,
            () -> "the selector of " + node + " lacks " + consumer));
      }
    });
  }

  private boolean isDue(Consumer consumer) {
    return consumer.removing == NEVER && consumer.removalsOfNode == fleet.rosters.removals(consumer.node)
      && consumer.node.alive();
  }

  /** A process has ended, and its machine refuses connections. */
  void checkAvoidedSoon(SimNode dead) {
    List<SimNode> senders = fleet.nodes().stream().filter(node -> fleet.gentle() && node.connected()).toList();
    fleet.after(1000, () -> senders.stream().filter(node -> node.alive() && node.connected()).forEach(node ->
      fleet.check(node.selectors.values().stream().flatMap(List::stream).noneMatch(to -> to.nodeId().equals(dead.id)),
        Guarantee.IN_TIME, () -> node + " still sends to " + dead)));
  }

  /** A node that goes to another cluster leaves its Raft group at once, and the list only after the node timeout. */
  private static boolean hasMovedAway(Consumer consumer, SimNode asker) {
    return (!consumer.node.connected() || !consumer.node.replica().cluster().equals(consumer.cluster))
      && asker.host.state(Directory.GROUP).flatMap(state -> state.configuration().member(consumer.memberId)).isEmpty();
  }

  /** A first send. */
  Future<List<RegistrationInfo>> lookUp(SimNode node, String address) {
    long asked = ++clock;
    BooleanSupplier connected = node.staysConnected();
    long begin = fleet.now();
    // A node that has stood still, or hears its leader, takes the cluster for busy, and is isolated later.
    Future<List<RegistrationInfo>> lookup = node.inTime("a lookup", LONGEST_BUSY_LOOKUP,
      node.manager.registrations(address));
    node.host.atMost(LONGEST_LOOKUP - 300, lookup).onComplete(late -> {
      if (!lookup.isComplete() && node.awakeSince(begin - Fleet.NODE_TIMEOUT)
        && node.host.state(Directory.GROUP).flatMap(NodeState::leaderId).isEmpty()) {
        node.host.atMost(300, lookup).onComplete(over -> fleet.check(lookup.isComplete() || !node.awakeSince(begin)
          || node.host.state(Directory.GROUP).flatMap(NodeState::leaderId).isPresent(), Guarantee.IN_TIME,
          () -> "a lookup without a leader takes " + node + " more than " + LONGEST_LOOKUP + " ms"));
      }
    });
    return lookup.onSuccess(found -> {
      node.registrationsChanged(address, found);
      if (!connected.getAsBoolean()) {
        fleet.coverage.count("lookup without a majority");
      } else {
        fleet.coverage.count("lookup");
        byAddress.get(address).stream()
          .filter(each -> each.acknowledged < asked && each.cluster.equals(node.replica().cluster())).forEach(each -> {
            boolean there = found.contains(each.info);
            fleet.check(there || !isDue(each) || hasMovedAway(each, node) || fleet.refusedLately(node, each.node),
              Guarantee.CONSUMER_FOUND, () -> node + " does not find " + each);
            fleet.check(!there || each.removing == NEVER, Guarantee.OWN_ORDER, () -> node + " finds removed " + each);
          });
      }
    });
  }

  /** A list with a consumer shows all that its node has done before; and all that the asking node has done. */
  void checkList(SimNode node, String address, List<RegistrationInfo> found) {
    if (node.leaving()) {
      return;
    }
    checkListed(node, found);
    Map<String, Long> latest = new HashMap<>();
    BitSet listed = new BitSet();
    for (RegistrationInfo info : found) {
      latest.merge(info.nodeId(), info.seq(), Math::max);
      listed.set((int) info.seq());
    }
    for (Consumer each : byAddress.get(address)) {
      long shown = each.node == node ? NEVER : latest.getOrDefault(each.node.id, 0L);
      boolean there = listed.get((int) each.info.seq());
      if (there ? each.removing < shown : each.existsFor(node) && each.info.seq() < shown) {
        fleet.broken(Guarantee.OWN_ORDER, node + (there ? " still has " : " lacks ") + each + " in " + listed);
      }
    }
  }

  void checkListed(SimNode node, List<RegistrationInfo> found) {
    if (node.connected() && !found.isEmpty()) {
      List<String> listed = node.replica().listed();
      found.forEach(info -> fleet.check(info.nodeId().equals(node.id) || listed.contains(info.nodeId()),
        Guarantee.NO_STALE_CONSUMER, () -> node + " has a consumer of " + info.nodeId() + ", which is gone"));
    }
  }

  /** A complaint, unless the node and its selectors have exactly the consumers of these nodes. */
  Optional<String> difference(SimNode node, Set<SimNode> owners) {
    return ADDRESSES.stream().flatMap(address -> {
      List<Long> expected = byAddress.get(address).stream()
        .filter(each -> each.existsFor(node) && owners.contains(each.node)).map(each -> each.info.seq()).toList();
      return Stream.of(node.manager.view().registrations(address), node.selectors.get(address))
        .filter(Objects::nonNull).map(found -> found.stream().map(RegistrationInfo::seq).sorted().toList())
        .filter(found -> !found.equals(expected))
        .map(found -> node + " has the consumers " + found + " at '" + address + "' instead of " + expected);
    }).findFirst();
  }

  Optional<String> openCall() {
    return byAddress.values().stream().flatMap(List::stream).filter(each -> each.openCalls > 0 && each.node.alive())
      .findFirst().map(each -> "a call for " + each + " has not succeeded");
  }
}
