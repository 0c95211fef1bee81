package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.rafty.vertx.cluster.internal.group.Timing;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds a second condition to the nodes that a workload has put into a rare state: they pause, get calls, begin to lead,
 * or leave. Meanwhile, all nodes compete for several locks, and hold them for long enough to meet the faults.
 */
final class Ambushes {

  private static final int LOCKS = 6;
  private static final long INTERVAL_MILLIS = 50;

  private final Fleet fleet;
  private final RandomGenerator random;
  private long stallsUntil;
  private int stallsLeft = 2;
  private long nextElection;
  private boolean hasFrozenHolder;

  Ambushes(Fleet fleet) {
    this.fleet = fleet;
    this.random = fleet.world.split("ambushes");
  }

  /** Acts whenever the applications work, until the end of the run. */
  void begin() {
    // without a read index, a new replica receives the data, but never finishes its copy
    fleet.lostDataRequests = kind -> kind.equals(PeerRequestType.COMMAND) && fleet.busy() && fleet.now() < stallsUntil;
    visitAll();
  }

  private void visitAll() {
    fleet.after(INTERVAL_MILLIS, this::visitAll);
    for (SimNode node : fleet.staying()) {
      if (fleet.busy() && node.awakeSince(fleet.now())) {
        visit(node);
      }
    }
  }

  private void visit(SimNode node) {
    int choice = random.nextInt(100);
    if (choice < 6) {
      call(node, () -> holdLock(node));
    } else if (choice < 14 && FleetStates.isRare(node)) {
      strike(node);
    } else if (choice < 40 && stallsLeft > 0 && fleet.now() > stallsUntil && FleetStates.isCopying(node)) {
      stallsLeft--;
      stallCopies(random.nextLong(3 * NODE_TIMEOUT));
    }
  }

  /** For so long, no new replica of the data finishes its copy. */
  void stallCopies(long millis) {
    stallsUntil = fleet.now() + millis;
    fleet.happens("the data's forwarded requests are lost", "until " + stallsUntil);
  }

  private void strike(SimNode node) {
    switch (random.nextInt(8)) {
      case 0 -> node.freeze(pause());
      case 1 -> {
        // a node that has set its data aside should stay for long enough to meet other faults
        if (!node.setAside() || random.nextInt(6) == 0) {
          leave(node);
        }
      }
      case 2, 3 -> elect(node);
      case 4 -> register(node);
      default -> call(node, () -> fleet.data.use(node));
    }
  }

  /** A pause that makes the node's ticks late, or in rare cases costs it its quorum. */
  private long pause() {
    return random.nextInt(6) > 0 ? 3 * Timing.of(fleet.options).tick() : random.nextLong(2 * NODE_TIMEOUT);
  }

  /** Makes the node the leader of the directory, as any election could. Then a neighbor falls silent twice. */
  private void elect(SimNode node) {
    List<SimNode> neighbors = fleet.staying().stream().filter(other -> !other.equals(node)).toList();
    if (fleet.now() < nextElection || neighbors.isEmpty() || node.host.state(Directory.GROUP)
      .filter(state -> state.configuration().isVoter(state.id())).flatMap(NodeState::leaderId).isEmpty()) {
      return;
    }
    nextElection = fleet.now() + NODE_TIMEOUT;
    fleet.happens("takes the lead", node);
    node.run(() -> node.manager.replicas().filter(own -> own.machine() instanceof Directory)
      .forEach(own -> own.node().transferLeadership(own.id())));
    SimNode neighbor = neighbors.get(random.nextInt(neighbors.size()));
    freezeAfter(INTERVAL_MILLIS, neighbor, NODE_TIMEOUT * 3 / 10);
    freezeAfter(NODE_TIMEOUT * 4 / 10, neighbor, NODE_TIMEOUT * 3 / 10);
  }

  private void register(SimNode node) {
    if (node.joined()) {
      node.run(() -> fleet.consumers.use(node));
    }
  }

  private void call(SimNode node, Runnable call) {
    if (node.joined() && fleet.data.inUse()) {
      node.run(call);
    }
  }

  private void holdLock(SimNode node) {
    long millis = random.nextLong(3 * NODE_TIMEOUT);
    fleet.data.lock(node, "long lock " + random.nextInt(LOCKS), 100).onSuccess(held -> {
      node.host.env().schedule(millis, held::release);
      if (!hasFrozenHolder && fleet.busy() && random.nextInt(4) == 0) {
        hasFrozenHolder = true;
        // the others remove the holder, which is back before its lease has ended
        freezeAfter(1, node, NODE_TIMEOUT * 6 / 5);
      }
    });
  }

  void freezeAfter(long delay, SimNode node, long millis) {
    fleet.after(delay, () -> {
      if (fleet.busy() && node.alive() && !node.leaving()) {
        node.freeze(millis);
      }
    });
  }

  /** The node makes its last calls as it leaves, like an application that is undeployed. Another may replace it. */
  void leave(SimNode node) {
    boolean isLost = node.setAside() || FleetStates.isInDoubt(node);
    if (fleet.staying().size() > 2 && (isLost || fleet.voters.canSpare(node))) {
      if (node.setAside()) {
        fleet.data.discard(node);
      }
      Ordeal.mayDie(fleet, node);
      register(node);
      call(node, () -> fleet.data.use(node));
      fleet.operator.mayBeNeededWithoutQuorum();
      node.leave();
      fleet.start(fleet.nodes().size() < Storm.MOST_NODES ? 1 : 0);
    }
  }
}
