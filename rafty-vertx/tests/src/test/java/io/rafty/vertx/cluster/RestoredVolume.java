package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.NodeState;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Shared data that forks, because a snapshot of a volume is started behind a partition. This class has its own checks,
 * since {@link LocksAndCounters} would rightly object to the fork.
 */
final class RestoredVolume {

  /** The nodes on one side of the partition, and the keys that must be in their map. */
  record Side(List<SimNode> nodes, Set<String> keys) {

    Side() {
      this(new ArrayList<>(), new TreeSet<>(Set.of("before")));
    }
  }

  final Side withOriginal = new Side();
  final Side withCopy = new Side();
  final SimNode original;
  final SimNode copy;

  private final Fleet fleet;
  private final Map<SimNode, FencedLock> locks = new LinkedHashMap<>();
  private Optional<JobAcrossFork> job = Optional.empty();
  private int writes;

  /**
   * Creates the fork, and returns when both sides serve. The side with the copy has a quorum only with the copy's vote.
   */
  RestoredVolume(Fleet fleet, int size) {
    this(fleet, size, () -> fleet.some(size / 2));
  }

  /** {@code cutOff} chooses the minority that the copy joins. */
  RestoredVolume(Fleet fleet, int size, Supplier<List<SimNode>> cutOff) {
    this(fleet, size, cutOff, false);
  }

  /**
   * With {@code sameName}, the copy has the name of its original, and each side resolves that name to its own machine.
   */
  RestoredVolume(Fleet fleet, int size, Supplier<List<SimNode>> cutOff, boolean sameName) {
    this.fleet = fleet;
    fleet.respondsToEveryPoll = true;
    fleet.options.setDataFolder("data");
    fleet.data.unusedUntil(Long.MAX_VALUE);
    fleet.start(size);
    fleet.awaitJoins();
    put(fleet.any(fleet.nodes()), "before");
    fleet.settle();
    fleet.run(NODE_TIMEOUT / 5);
    withCopy.nodes.addAll(cutOff.get());
    fleet.nodes().stream().filter(node -> !withCopy.nodes.contains(node)).forEach(withOriginal.nodes::add);
    original = fleet.any(withOriginal.nodes);
    String address = fleet.any(List.of("a", "z")) + original.address;
    fleet.copyFolder(original.address, address);
    fleet.dns(1, asker -> Fleet.addresses(fleet.nodes().stream()
      .filter(node -> withOriginal.nodes.contains(node) == withOriginal.nodes.contains(asker)).toList()));
    fleet.isolate(withOriginal.nodes);
    fleet.run(Ordeal.moment(fleet, 15_000));
    if (sameName) {
      fleet.options.setPublicHost(original.address.split(":")[0]);
      fleet.resolver = (caller, target) ->
        target.equals(original.address) && !withOriginal.nodes.contains(caller) ? address : target;
    }
    copy = fleet.startAt(address);
    fleet.options.setPublicHost("");
    withCopy.nodes.add(copy);
    fleet.isolate(withOriginal.nodes);
    awaitReady(fleet.nodes());
    // A node is protected only once it has saved the marker of its side's election, so wait for that.
    fleet.run(NODE_TIMEOUT / 10);
  }

  /** Either side may be idle or busy, a job may run, and nodes may restart or die before the network is back. */
  static void play(Fleet fleet) {
    play(fleet, new RestoredVolume(fleet, fleet.any(List.of(1, 3, 3, 3, 5))));
  }

  /** The same, after one of the nodes that are cut off has already failed several times. All nodes hold locks. */
  static void playAfterRelapses(Fleet fleet) {
    int size = fleet.any(List.of(3, 3, 3, 5));
    RestoredVolume volume = new RestoredVolume(fleet, size, () -> {
      fleet.relapses.play();
      return fleet.some(size / 2);
    });
    fleet.nodes().forEach(volume::takeOwnLock);
    play(fleet, volume);
  }

  /** A call of a node without a quorum may still be waiting when that node gives way. */
  private void askUntilLocked(SimNode holder) {
    holder.host.env().schedule(NODE_TIMEOUT / 10, () -> holder.manager.lock("lock of " + holder.id, NODE_TIMEOUT)
      .onComplete(lock -> locks.put(holder, lock), failure -> askUntilLocked(holder)));
  }

  private void takeOwnLock(SimNode holder) {
    holder.await(node -> node.manager.lock("lock of " + node.id, NODE_TIMEOUT))
      .onSuccess(lock -> locks.put(holder, lock));
  }

  private static void play(Fleet fleet, RestoredVolume volume) {
    if (fleet.random.nextBoolean()) {
      volume.startJob();
    }
    for (Side side : List.of(volume.withCopy, volume.withOriginal)) {
      volume.write(side, fleet.any(List.of(0, 1, 5, 150)));
    }
    Side preferred = volume.withOriginal;
    switch (fleet.random.nextInt(6)) {
      case 0 -> volume.restart(fleet.any(volume.withCopy.nodes));
      case 1 -> volume.restart(fleet.any(volume.withOriginal.nodes));
      case 2 -> {
        fleet.kill(volume.copy);
        volume.restartSome(volume.withCopy);
      }
      case 3, 4 -> {
        boolean spare = volume.canSpareOriginal();
        fleet.kill(volume.original);
        volume.restartSome(volume.withOriginal);
        // The side of the original wins as long as its leader has not stepped down. It then waits for the killed node,
        // as any cluster would.
        fleet.run(NODE_TIMEOUT);
        boolean led = Voters.states(DataGroup.NAME, volume.withOriginal.nodes.stream().filter(SimNode::alive).toList())
          .stream().anyMatch(NodeState::isLeader);
        preferred = led || spare ? volume.withOriginal : volume.withCopy;
      }
      default -> fleet.happens("both sides stay up", volume.copy);
    }
    fleet.run(Ordeal.moment(fleet, 15_000));
    fleet.heal();
    volume.rejoin(volume.awaitOneSide(preferred));
  }

  /** Returns when the job has run on both sides. Nodes that are restarted later start the job too. */
  void startJob() {
    job = Optional.of(new JobAcrossFork(fleet, 1000));
    fleet.nodes().forEach(job.get()::startOn);
    Stream.of(withCopy, withOriginal).map(Side::nodes).forEach(job.get()::awaitRunOn);
  }

  void write(Side side, int count) {
    for (int write = 0; write < count; write++) {
      String key = "<key " + ++writes + ">";
      put(fleet.any(side.nodes), key);
      side.keys.add(key);
    }
  }

  private void put(SimNode writer, String key) {
    Future<Void> written = writer.await(node -> node.manager.sharedData().compose(data -> data.getAsyncMap("sides"))
      .compose(map -> map.put(key, Buffer.buffer(key))));
    if (written.failed()) {
      throw fleet.broken(Guarantee.HEALS, writer + " cannot write: " + written.cause());
    }
  }

  SimNode restart(SimNode node) {
    List<SimNode> side = (withCopy.nodes.contains(node) ? withCopy : withOriginal).nodes;
    fleet.at(node.address).ifPresent(fleet::kill);
    SimNode next = fleet.startAt(node.address);
    side.set(side.indexOf(node), next);
    job.ifPresent(running -> running.startOn(next));
    if (locks.containsKey(node)) {
      askUntilLocked(next);
    }
    return next;
  }

  /**
   * True if the original's side has removed the voters of the other side, and has a quorum even without the original
   * node.
   */
  private boolean canSpareOriginal() {
    List<String> voters = original.host.state(DataGroup.NAME).orElseThrow().configuration().voters();
    List<SimNode> partners = withOriginal.nodes.stream().filter(node -> !node.equals(original)).toList();
    return 2 * Voters.states(DataGroup.NAME, partners).stream().map(NodeState::id).filter(voters::contains).count()
      > voters.size();
  }

  private void restartSome(Side side) {
    side.nodes.stream().filter(node -> node.alive() && fleet.random.nextBoolean()).toList().forEach(this::restart);
  }

  private void awaitReady(List<SimNode> nodes) {
    fleet.await(Guarantee.HEALS, 8 * NODE_TIMEOUT, () -> nodes.stream().filter(node -> !node.ready()).findFirst()
      .map(node -> node + " is not ready: " + node.manager.overview().trouble()));
  }

  /**
   * Waits until one side serves exactly its own writes, and the other side has kept its writes. A side that has
   * acknowledged no write, or whose node is still starting, may lose although it is {@code preferred}.
   *
   * @return the side that serves
   */
  Side awaitOneSide(Side preferred) {
    boolean certain = preferred.nodes.stream().filter(SimNode::alive).allMatch(SimNode::ready);
    fleet.run(6 * NODE_TIMEOUT);
    List<SimNode> ready = fleet.nodes().stream().filter(SimNode::ready).toList();
    if (ready.isEmpty()) {
      throw fleet.broken(Guarantee.ONE_FOLDER, "no side serves: " + fleet.nodes().stream()
        .map(node -> node + " " + node.manager.overview().trouble()).toList());
    }
    Set<String> served = keys(ready.get(0));
    Side other = preferred == withCopy ? withOriginal : withCopy;
    Side winner = !certain && other.nodes.stream().anyMatch(node -> ready.contains(node)) && served.equals(other.keys)
      && (preferred.nodes.stream().anyMatch(node -> node.refusal().isPresent())) ? other : preferred;
    Side loser = winner == preferred ? other : preferred;
    for (SimNode node : ready) {
      Set<String> keys = keys(node);
      fleet.check(keys.equals(winner.keys), Guarantee.ONE_FOLDER, () -> node + " has " + keys + ", not " + winner.keys);
    }
    winner.nodes.stream().filter(SimNode::alive).forEach(node -> fleet.check(ready.contains(node), Guarantee.ONE_FOLDER,
      () -> node + " is not ready: " + node.manager.overview().trouble()));
    fleet.nodes().forEach(node -> fleet.check(ready.contains(node) || node.refusal().isPresent(), Guarantee.ONE_FOLDER,
      () -> node + " neither serves nor refuses: " + node.manager.overview().trouble()));
    long leaders = Voters.states(DataGroup.NAME, fleet.nodes()).stream().filter(NodeState::isLeader).count();
    fleet.check(leaders == 1, Guarantee.ONE_FOLDER, () -> "the shared data has " + leaders + " leaders");
    checkKept(loser);
    locks.forEach((holder, lock) -> fleet.check(!holder.alive() || holder.refusal().isEmpty() || !lock.isHeld(),
      Guarantee.ONE_FOLDER, () -> holder + " has given way, but still holds its lock"));
    // If all nodes of the other side have exited, the tokens are raised only when the next node starts.
    job.filter(running -> loser.nodes.stream().anyMatch(SimNode::alive)).ifPresent(JobAcrossFork::checkNextRuns);
    fleet.run(0);
    return winner;
  }

  /**
   * Checks that every folder of the losing side still has that side's writes. Each write was stored by a majority, and
   * such a small side needs all of its folders for a majority.
   */
  private void checkKept(Side loser) {
    loser.nodes.forEach(node -> loser.keys.forEach(key -> fleet.check(
      FolderCopy.contains(fleet.folder(node.address), key), Guarantee.ONE_FOLDER,
      () -> "the folder of " + node + " has not kept " + key)));
  }

  Set<String> keys(SimNode reader) {
    Future<Set<String>> keys = reader.await(node -> node.manager.sharedData()
      .compose(data -> data.getAsyncMap("sides")).compose(map -> map.keys()));
    return Optional.ofNullable(keys.result())
      .orElseThrow(() -> fleet.broken(Guarantee.HEALS, reader + " cannot read: " + keys.cause()));
  }

  /** Follows the advice on all nodes that refuse to serve. Afterwards every node has the writes of the winning side. */
  void rejoin(Side winner) {
    Stream.concat(withCopy.nodes.stream(), withOriginal.nodes.stream()).filter(node -> !node.ready()).toList()
      .forEach(node -> Clones.followAdvice(fleet, node));
    awaitReady(fleet.nodes());
    fleet.nodes().forEach(node -> {
      Set<String> keys = keys(node);
      fleet.check(keys.equals(winner.keys), Guarantee.ONE_FOLDER, () -> node + " has rejoined with " + keys);
    });
    job.ifPresent(JobAcrossFork::checkNextRuns);
    fleet.run(0);
  }
}
