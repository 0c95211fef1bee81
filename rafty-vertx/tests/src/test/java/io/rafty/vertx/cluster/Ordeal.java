package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.testkit.internal.Network.Weather;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The kinds of random runs. Each ends in {@link Peace}. */
enum Ordeal {

  /** A hundred nodes come, go and die; leaders and voters far more often than their share. */
  CROWD {
    @Override
    void inflict(Fleet fleet) {
      // The second group doubles the cost of a run.
      fleet.data.unusedUntil(fleet.world.seed() % 4 == 0 ? 0 : Long.MAX_VALUE);
      begin(fleet, 5);
      fleet.beGentle();
      while (fleet.nodes().size() < 100) {
        fleet.start(Math.min(100 - fleet.nodes().size(), fleet.random.nextInt(10, 60)));
        fleet.run(fleet.random.nextInt(300));
      }
      churn(fleet, 3, 8);
    }
  },

  /** The same with few nodes, for longer. */
  CHURN {
    @Override
    void inflict(Fleet fleet) {
      begin(fleet, fleet.random.nextInt(7, 10));
      fleet.beGentle();
      churn(fleet, 4, 2);
    }
  },

  /** All start at about the same time, and must found one cluster; then most leave at once, while others start. */
  RUSH {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.unusedUntil(moment(fleet, 10_000));
      for (int round = 0; round < 3; round++) {
        for (int node = fleet.random.nextInt(1, 8); node > 0; node--) {
          fleet.start(1);
          fleet.run(moment(fleet, 3000));
        }
        fleet.awaitJoins();
        fleet.check(fleet.rosters.founded() == 1, Guarantee.HEALS, () -> "several clusters were founded");
        fleet.run(moment(fleet, 2000));
        fleet.some(Math.max(0, fleet.staying().size() - fleet.random.nextInt(1, 3))).forEach(node -> {
          node.leave();
          fleet.run(moment(fleet, 8));
        });
      }
      fleet.settle();
      fleet.nodes().forEach(fleet.data::discard);
      fleet.nodes().forEach(SimNode::leave);
      fleet.await(Guarantee.IN_TIME, 1000, () -> fleet.nodes().stream().findAny().map(node -> node + " has not left"));
    }
  },

  /** DNS shows each node only a part of the others, so that several clusters are founded. */
  MERGER {
    @Override
    void inflict(Fleet fleet) {
      int parts = fleet.random.nextInt(2, 4);
      boolean slow = fleet.random.nextBoolean();
      fleet.data.unusedUntil(slow ? 0 : fleet.random.nextInt(12_000));
      fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
        .filter(node -> (node.address.hashCode() - asker.address.hashCode()) % parts == 0).toList()));
      fleet.start(fleet.random.nextInt(2, 9));
      fleet.run(fleet.random.nextInt(1500, 8000));
      fleet.heal();
      if (slow) {
        // Decisions take a while, and newcomers change the sizes by which they are made.
        List<SimNode> connected = fleet.nodes().stream().filter(SimNode::connected).toList();
        fleet.network.weather(new Weather(0, 0, 10_000, 10_000, 0));
        fleet.runUntil(2 * NODE_TIMEOUT, () -> !connected.stream().allMatch(SimNode::connected));
        fleet.run(fleet.random.nextInt(100));
        fleet.start(Math.min(9 - fleet.nodes().size(), fleet.random.nextInt(1, 4)));
      }
      new Storm(fleet, fleet.voters::canSpare).rage(fleet.random.nextInt(8));
    }
  },

  /**
   * A cluster grows and shrinks by any factor, and network policies admit its new nodes late. Three of four seeds have
   * default options.
   */
  AUTOSCALING {
    @Override
    void inflict(Fleet fleet) {
      fleet.options.setJoinTimeout(RaftClusterOptions.DEFAULT_JOIN_TIMEOUT);
      fleet.data.neverApart();
      begin(fleet, fleet.random.nextInt(1, 4));
      fleet.options.setExpectedNodes(fleet.world.seed() % 4 == 0 ? 2 : 0);
      for (int round = 0; round < 2; round++) {
        List<SimNode> old = fleet.staying();
        admitLate(fleet, old, fleet.start(fleet.random.nextInt(1, fleet.any(List.of(3, 6, 12)))));
        begin(fleet, 0);
        fleet.some(fleet.random.nextInt(fleet.nodes().size())).forEach(SimNode::leave);
        fleet.run(moment(fleet, 3000));
      }
    }
  },

  /** A rolling update, in which the other nodes stay ready. Then all leave their data to one that is still joining. */
  ROLLING {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.neverApart();
      begin(fleet, fleet.random.nextInt(1, 7));
      for (SimNode old : fleet.staying()) {
        fleet.start(1);
        fleet.awaitJoins();
        old.leave();
        staysReady(fleet, 100 + moment(fleet, 2000));
      }
      begin(fleet, 0);
      List<SimNode> last = fleet.staying();
      SimNode heir = fleet.start(1).get(0);
      fleet.runUntil(NODE_TIMEOUT, () -> last.stream().allMatch(node -> node.host.state(Directory.GROUP).orElseThrow()
        .configuration().members().stream().anyMatch(member -> Replica.nodeAddress(member).equals(heir.address))));
      fleet.run(moment(fleet, 8));
      last.forEach(SimNode::leave);
    }
  },

  /** A list of peers names only some of the nodes. These come back after the faults, and may found a second cluster. */
  UNLISTED {
    @Override
    void inflict(Fleet fleet) {
      List<String> peers = List.of("p1:7700", "p2:7700", "p3:7700").subList(0, fleet.random.nextInt(1, 4));
      fleet.options.setDns("").setPeers(peers);
      peers.forEach(fleet::startAt);
      begin(fleet, fleet.random.nextInt(1, 5));
      new Storm(fleet, fleet.voters::canSpare).rage(6);
      for (String peer : peers) {
        fleet.at(peer).filter(fleet.voters::canSpare).ifPresent(SimNode::leave);
        fleet.run(moment(fleet, 3000));
      }
      fleet.await(Guarantee.IN_TIME, 4 * NODE_TIMEOUT,
        () -> fleet.nodes().stream().filter(SimNode::leaving).findAny().map(node -> node + " has not left"));
      peers.stream().filter(peer -> fleet.at(peer).isEmpty()).forEach(fleet::startAt);
    }
  },

  /** All faults, but no death that takes the majority for good. */
  STORM {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.unusedUntil(moment(fleet, 30_000));
      fleet.start(fleet.random.nextInt(1, 10));
      fleet.run(fleet.random.nextInt(5000));
      new Storm(fleet, fleet.voters::canSpare).rage(14);
    }
  },

  /** All faults and any deaths, under {@code CONTINUE}. */
  CARNAGE {
    @Override
    void inflict(Fleet fleet) {
      fleet.options.setOnLostMajority(OnLostMajority.CONTINUE);
      fleet.start(fleet.random.nextInt(1, 10));
      fleet.run(fleet.random.nextInt(5000));
      new Storm(fleet, victim -> fleet.staying().size() > 1).rage(14);
    }
  },

  /** One long cut, in which each side must keep its event bus. */
  SPLIT {
    @Override
    void inflict(Fleet fleet) {
      begin(fleet, fleet.random.nextInt(2, 10));
      fleet.run(moment(fleet, 5000));
      fleet.settle();
      List<SimNode> side = fleet.some(fleet.random.nextInt(1, fleet.nodes().size()));
      fleet.isolate(side);
      Map<Boolean, Set<SimNode>> sides = fleet.nodes().stream()
        .collect(Collectors.partitioningBy(side::contains, Collectors.toSet()));
      fleet.await(Guarantee.BUS_WITHOUT_MAJORITY, 2 * NODE_TIMEOUT, () -> fleet.nodes().stream()
        .flatMap(node -> fleet.consumers.difference(node, sides.get(side.contains(node))).stream()).findFirst());
      fleet.work();
      fleet.run(moment(fleet, 15_000));
    }
  },

  /** Two nodes, of which one is restarted at its address again and again. */
  PAIR {
    @Override
    void inflict(Fleet fleet) {
      begin(fleet, 2);
      for (int round = 0; round < 3; round++) {
        fleet.run(moment(fleet, 5000));
        SimNode victim = fleet.any(fleet.nodes());
        fleet.kill(victim);
        fleet.run(moment(fleet, 12_000));
        fleet.startAt(victim.address);
        begin(fleet, 0);
      }
    }
  },

  /** With data folders: restarts of one node or all, after which the counter continues. */
  FOLDERS {
    @Override
    void inflict(Fleet fleet) {
      fleet.options.setDataFolder("data");
      begin(fleet, fleet.random.nextInt(1, 7));
      for (int round = 0; round < 3; round++) {
        fleet.run(moment(fleet, 5000));
        List<SimNode> victims = fleet.random.nextBoolean() ? fleet.nodes() : fleet.some(1);
        victims.forEach(fleet.random.nextBoolean() ? fleet::kill : SimNode::leave);
        fleet.await(Guarantee.IN_TIME, 2 * NODE_TIMEOUT,
          () -> victims.stream().filter(SimNode::alive).findAny().map(node -> node + " has not left"));
        for (SimNode victim : victims) {
          fleet.run(moment(fleet, 8000));
          fleet.startAt(victim.address);
        }
        begin(fleet, 0);
      }
    }
  },

  /** All but a few are killed at once. Each comes back at its address or another, or another application gets it. */
  MASSACRE {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.neverApart();
      begin(fleet, fleet.random.nextInt(2, 8));
      for (int round = 0; round < 2; round++) {
        fleet.run(moment(fleet, 5000));
        List<SimNode> victims = fleet.some(fleet.nodes().size() - fleet.random.nextInt(1, 3));
        // so that the survivors lack the last entries, and perhaps the grant of a lock
        boolean unequal = fleet.random.nextBoolean();
        fleet.isolate(unequal ? fleet.staying().stream().filter(node -> !victims.contains(node)).limit(1).toList()
          : fleet.some(fleet.random.nextInt(3)));
        fleet.run(unequal ? 2000 : moment(fleet, 2000));
        victims.stream().filter(victim -> mayDie(fleet, victim)).forEach(fleet::kill);
        fleet.heal();
        for (SimNode victim : victims) {
          fleet.run(moment(fleet, 6000));
          int fate = fleet.random.nextInt(4);
          if (fate == 0) {
            fleet.startForeign(victim.address);
          }
          if (fate < 2) {
            fleet.start(1);
          } else {
            fleet.startAt(victim.address);
          }
        }
        fleet.run(moment(fleet, 15_000));
        begin(fleet, 0);
      }
    }
  },

  /** The same with data folders, which come back at any address: nothing may be lost. */
  MASSACRE_WITH_FOLDERS {
    @Override
    void inflict(Fleet fleet) {
      fleet.options.setDataFolder("data");
      fleet.data.neverApart();
      begin(fleet, fleet.random.nextInt(2, 7));
      List<String> unproven = new ArrayList<>();
      for (int round = 0; round < 2; round++) {
        fleet.run(moment(fleet, 5000));
        fleet.operator.mayDeclareOnly(unproven);
        List<SimNode> victims = fleet.some(fleet.random.nextInt(fleet.nodes().size() / 2, fleet.nodes().size()));
        List<SimNode> heirs = victims.stream().filter(victim -> victim.host.state(DataGroup.NAME)
          .filter(state -> !Replica.nodeId(state.id()).equals(victim.id)).isPresent()).toList();
        victims.forEach(fleet::kill);
        for (SimNode victim : victims) {
          fleet.run(moment(fleet, 12_000));
          String address = fleet.random.nextBoolean() ? victim.address : "m" + victim.address;
          if (heirs.contains(victim) && !address.equals(victim.address)) {
            // a folder names only its first node, so the nodes that start later cannot know who else has used it
            unproven.add(victim.address);
          }
          fleet.swapFolders(victim.address, address);
          fleet.startAt(address);
        }
        begin(fleet, 0);
      }
    }
  },

  /** A stopped or running node with a data folder is cloned, and the machines boot in any order. */
  CLONES {
    @Override
    void inflict(Fleet fleet) {
      Clones.play(fleet);
    }
  },

  /** A snapshot of a volume starts behind a partition, so that the shared data forks. */
  RESTORED_VOLUME {
    @Override
    void inflict(Fleet fleet) {
      RestoredVolume.play(fleet);
    }
  },

  /** All faults and any deaths, with default options. */
  HAVOC {
    @Override
    void inflict(Fleet fleet) {
      begin(fleet, fleet.random.nextInt(2, 8));
      new Storm(fleet, victim -> fleet.staying().size() > 1 && mayDie(fleet, victim)).rage(10);
    }
  },

  /** Partitions and replacements, while DNS keeps listing the nodes that are cut off. */
  DNS_KEEPS_ALL {
    @Override
    void inflict(Fleet fleet) {
      new Partitions(fleet, Partitions.Dns.KEEPS_ALL).play();
    }
  },

  /** The same, while DNS drops the nodes that its control plane does not reach. */
  DNS_DROPS_UNHEALTHY {
    @Override
    void inflict(Fleet fleet) {
      new Partitions(fleet, Partitions.Dns.DROPS_UNHEALTHY).play();
    }
  },

  /** The same, while the DNS of each side drops the other side. */
  DNS_OF_EACH_HOST {
    @Override
    void inflict(Fleet fleet) {
      new Partitions(fleet, Partitions.Dns.OF_EACH_HOST).play();
    }
  },

  /** An operator declares running nodes dead. Both sides go on, and neither may lose a write when they meet. */
  FORK {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.unusedUntil(Long.MAX_VALUE);
      int size = fleet.random.nextInt(3, 7);
      Fork fork = new Fork(fleet, size, fleet.random.nextInt(1, (size + 1) / 2));
      fork.grow(fleet.random.nextInt(4), fleet.random.nextInt(2));
      fleet.run(moment(fleet, 5000));
      fork.heal();
      fork.checkThatTheMajorityServes();
      fork.choose(fleet.random.nextBoolean());
    }
  },

  /** Long cuts while DNS is stale or fails, and the larger side renews its nodes. The smaller must not go on. */
  BLIND_SPLIT {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.neverApart();
      fleet.data.unusedUntil(moment(fleet, 40_000));
      begin(fleet, fleet.random.nextInt(1, 4));
      Future<List<String>> early = fleet.listing();
      int dns = fleet.random.nextInt(4);
      fleet.dns(1, asker -> dns == 1 ? early : fleet.listing());
      fleet.start(fleet.random.nextInt(2, 5));
      fleet.awaitJoins();
      fleet.run(2 * NODE_TIMEOUT);
      List<SimNode> side = fleet.some((Math.min(5, fleet.nodes().size()) - 1) / 2);
      fleet.isolate(side);
      if (dns == 2) {
        fleet.dns(moment(fleet, 8000), asker -> Future.failedFuture("no answer"));
      }
      if (dns == 3) {
        fleet.dns(1, asker -> side.contains(asker) ? early : fleet.listing());
      }
      for (SimNode old : dns == 0 ? fleet.staying() : List.<SimNode>of()) {
        if (!side.contains(old)) {
          SimNode next = fleet.start(1).get(0);
          fleet.isolate(side);
          fleet.runUntil(4 * NODE_TIMEOUT, next::joined);
          fleet.run(2 * NODE_TIMEOUT);
          old.leave();
        }
      }
      fleet.run(fleet.random.nextInt(15_000, 90_000));
    }
  },

  /** Most nodes stand still, and must keep their votes, whether DNS lists them or not. */
  STANDSTILL {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.neverApart();
      begin(fleet, fleet.random.nextInt(3, 7));
      List<SimNode> awake = fleet.some(1);
      boolean listed = fleet.random.nextBoolean();
      fleet.dns(1, asker -> listed ? fleet.listing() : Fleet.addresses(awake));
      fleet.run(fleet.random.nextInt(20_000));
      long millis = fleet.random.nextInt(40_000);
      fleet.nodes().stream().filter(node -> !awake.contains(node)).forEach(node -> node.freeze(millis));
      fleet.start(listed ? fleet.random.nextInt(3) : 0);
      fleet.run(millis + NODE_TIMEOUT);
    }
  },

  /** DNS lists a pod that never starts. The event bus must heal beside it; shared data begins once it is deleted. */
  GHOST {
    @Override
    void inflict(Fleet fleet) {
      fleet.data.unusedUntil(Long.MAX_VALUE);
      fleet.list("ghost:7700");
      fleet.startForeign("other:7700");
      begin(fleet, fleet.random.nextInt(2, 6));
      // A new node alone would rightly wait for that pod.
      new Storm(fleet, victim -> fleet.staying().stream().anyMatch(node -> node != victim && node.joined())).rage(8);
      begin(fleet, 0);
      fleet.operator.mayBeNeeded();
      fleet.unlist("ghost:7700");
      fleet.data.unusedUntil(fleet.now());
      fleet.run(moment(fleet, 5000));
    }
  },

  /** Running nodes give each other errors, wherever the cluster manager decides whether a node is dead. */
  PEER_ERRORS {
    @Override
    void inflict(Fleet fleet) {
      new FailingPeers(fleet).play();
    }
  },

  /** Running nodes on loopback addresses give each other errors. */
  LOCAL_ERRORS {
    @Override
    void inflict(Fleet fleet) {
      new FailingPeers(fleet).playOnOneMachine();
    }
  },

  /** One of the workloads with cut links, in which these links return errors instead of being silent. */
  CUTS_WITH_ERRORS {
    @Override
    void inflict(Fleet fleet) {
      fleet.errors.failCutLinksWith(PeerError.ofSeed(fleet.world.seed()));
      fleet.any(List.of(HAVOC, MASSACRE, AUTOSCALING, BLIND_SPLIT, DNS_KEEPS_ALL, DNS_DROPS_UNHEALTHY,
        DNS_OF_EACH_HOST)).inflict(fleet);
    }
  },

  /** A platform restarts the nodes in turn, and restarts those that exceed the default {@code joinTimeout}. */
  RESTARTS {
    @Override
    void inflict(Fleet fleet) {
      new RestartsInTurn(fleet).play();
    }
  },

  /** The leader of a large state pauses once, on disks with a low bandwidth. */
  SLOW_DISKS {
    @Override
    void inflict(Fleet fleet) {
      ElectionOnSlowDisks.play(fleet);
    }
  },

  /** One node fails several times. Then another workload begins, which prefers that node as its victim. */
  AFTER_RELAPSES {
    @Override
    void inflict(Fleet fleet) {
      fleet.relapses.precedeTheWorkload();
      ofSeed(fleet, FOLDERS, SPLIT, MASSACRE_WITH_FOLDERS, MASSACRE, CLONES, HAVOC, STANDSTILL, ROLLING, PAIR)
        .inflict(fleet);
    }
  },

  /** The same for {@link #RESTORED_VOLUME}: the copy joins a node that has failed before. */
  FORK_AFTER_RELAPSES {
    @Override
    void inflict(Fleet fleet) {
      RestoredVolume.playAfterRelapses(fleet);
    }
  },

  /** While locks are held for long, a node that is in a rare state pauses, leaves, or gets calls. */
  AMBUSHES {
    @Override
    void inflict(Fleet fleet) {
      Ambushes ambushes = new Ambushes(fleet);
      ambushes.begin();
      if (fleet.world.seed() % 4 == 0) {
        TroubledMerger.play(fleet, ambushes);
      } else {
        ofSeed(fleet, MERGER, HAVOC, STORM_WITH_FOLDERS).inflict(fleet);
      }
    }
  },

  /** The faults of {@link #STORM}, with data folders. A folder stays a member, so all nodes return in the end. */
  STORM_WITH_FOLDERS {
    @Override
    void inflict(Fleet fleet) {
      fleet.options.setDataFolder("data");
      begin(fleet, fleet.random.nextInt(3, 7));
      new Storm(fleet, fleet.voters::canSpare).rage(10);
      fleet.heal();
      fleet.await(Guarantee.IN_TIME, 4 * NODE_TIMEOUT,
        () -> fleet.nodes().stream().filter(SimNode::leaving).findAny().map(node -> node + " has not left"));
      fleet.vacated().forEach(fleet::startAt);
    }
  };

  abstract void inflict(Fleet fleet);

  void run(Fleet fleet) {
    fleet.shortLogs(fleet.random.nextInt(this == CROWD ? 8 : 2) == 0);
    fleet.work();
    inflict(fleet);
    fleet.settle();
  }

  /** Always true. Tells the judges if this death may cost a majority. */
  static boolean mayDie(Fleet fleet, SimNode victim) {
    if (!fleet.voters.canSpare(victim)) {
      fleet.data.mayLoseLastWrites(victim);
      fleet.operator.mayBeNeeded();
    }
    return true;
  }

  static void begin(Fleet fleet, int nodes) {
    fleet.start(nodes);
    fleet.settle();
    fleet.relapses.playIfDue();
    fleet.work();
  }

  /** Consecutive seeds play the workloads in turn. */
  private static Ordeal ofSeed(Fleet fleet, Ordeal... workloads) {
    return workloads[Math.floorMod(fleet.world.seed(), workloads.length)];
  }

  private static void staysReady(Fleet fleet, long millis) {
    fleet.runUntil(millis, () -> {
      for (SimNode node : fleet.staying()) {
        String trouble = node.manager.overview().trouble();
        fleet.check(trouble.isEmpty(), Guarantee.STAYS_READY, () -> node + " is not ready: " + trouble);
      }
      return false;
    });
  }

  /**
   * New nodes give up after 60 seconds. With {@code expectedNodes}, they take fewer addresses than that for dead after
   * 30, unless they hear from them.
   */
  private static void admitLate(Fleet fleet, List<SimNode> old, List<SimNode> fresh) {
    BiConsumer<SimNode, SimNode> policy = fleet.random.nextBoolean() ? fleet::reject : fleet::block;
    String directions = fleet.any(List.of("in", "out", "in and out"));
    fleet.happens("admitted late: " + directions, fresh);
    for (SimNode newcomer : fresh) {
      if (directions.startsWith("in")) {
        old.forEach(node -> policy.accept(newcomer, node));
      }
      if (directions.endsWith("out")) {
        old.forEach(node -> policy.accept(node, newcomer));
      }
    }
    boolean takenForDead = directions.equals("in and out") && old.size() < fleet.options.getExpectedNodes();
    fleet.run(fleet.random.nextInt(takenForDead ? 28_000 : 45_000));
  }

  /** Races need short pauses, timeouts long ones. */
  static long moment(Fleet fleet, int longest) {
    return fleet.random.nextInt(fleet.any(List.of(Math.min(4, longest), Math.min(200, longest), longest, longest)));
  }

  /** Deaths are exactly a node timeout apart. Just before and after each, other nodes are replaced. */
  private static void churn(Fleet fleet, int deaths, int mostAtOnce) {
    for (int death = 0; death < deaths; death++) {
      long next = fleet.now() + NODE_TIMEOUT;
      SimNode dead = victim(fleet);
      fleet.kill(dead);
      fleet.run(moment(fleet, 2000));
      if (fleet.random.nextBoolean()) {
        fleet.startAt(dead.address);
      } else {
        fleet.start(1);
      }
      replace(fleet, mostAtOnce);
      if (death < deaths - 1) {
        fleet.run(next - fleet.now() - moment(fleet, 1000));
        replace(fleet, mostAtOnce);
        fleet.run(next - fleet.now());
      }
    }
  }

  private static void replace(Fleet fleet, int mostAtOnce) {
    int count = fleet.random.nextInt(mostAtOnce + 1);
    for (int node = 0; node < count && fleet.staying().stream().filter(SimNode::joined).count() > 4; node++) {
      victim(fleet).leave();
      fleet.start(1);
    }
  }

  /** A leader, a voter, or any node. */
  static SimNode victim(Fleet fleet) {
    String group = fleet.data.inUse() ? fleet.any(Voters.GROUPS) : Directory.GROUP;
    Predicate<NodeState> wanted = fleet.any(List.of(NodeState::isLeader,
      state -> state.configuration().isVoter(state.id()), state -> false));
    List<SimNode> chosen = fleet.staying().stream().filter(node -> node.host.state(group).filter(wanted).isPresent())
      .toList();
    return fleet.any(chosen.isEmpty() ? fleet.staying() : chosen);
  }
}
