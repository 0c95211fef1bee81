package io.rafty.vertx.cluster;

import static io.rafty.vertx.cluster.Fleet.NODE_TIMEOUT;

import io.rafty.vertx.cluster.internal.group.MarkerHistory;
import io.rafty.vertx.cluster.internal.shared.DataGroup;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Makes one node of a healthy cluster fail several times. The cluster must treat each failure like the first, so
 * nothing that it has remembered of an earlier failure may hasten or prevent its reaction.
 */
final class Relapses {

  private enum Fault {
    FREEZE, CUT, RESTART
  }

  /** No node may be removed after this time, even if an election has fallen into it. */
  private static final long HARMLESS = NODE_TIMEOUT * 6 / 10;
  /** Enough for an election, the node timeout of the new leader, and a commit. */
  private static final long DECISIVE = 2 * NODE_TIMEOUT;

  private final Fleet fleet;
  private final RandomGenerator random;
  private Optional<String> victimAddress = Optional.empty();
  private boolean isDue;

  Relapses(Fleet fleet) {
    this.fleet = fleet;
    this.random = fleet.world.split("relapses");
  }

  /** Plays the failures as soon as the workload has formed its cluster. */
  void precedeTheWorkload() {
    isDue = true;
  }

  void playIfDue() {
    if (isDue) {
      isDue = false;
      play();
    }
  }

  /** In most cases, chooses the node that has failed before, if it is one of the candidates. */
  Optional<Integer> indexOfVictim(List<SimNode> candidates) {
    return victimAddress.flatMap(address -> IntStream.range(0, candidates.size()).boxed()
      .filter(index -> candidates.get(index).address.equals(address)).findFirst())
      .filter(index -> random.nextInt(4) > 0);
  }

  /** Plays two long failures, which are often of the same kind, and short failures around them. */
  void play() {
    String address = fleet.nodes().get(random.nextInt(fleet.nodes().size())).address;
    Fault usual = anyFault();
    for (int failure = 0; failure < 2; failure++) {
      flicker(fleet.at(address).orElseThrow());
      fail(fleet.at(address).orElseThrow(), random.nextInt(3) > 0 ? usual : anyFault());
    }
    flicker(fleet.at(address).orElseThrow());
    victimAddress = Optional.of(address);
  }

  private Fault anyFault() {
    return Fault.values()[random.nextInt(Fault.values().length)];
  }

  /** The node is silent for long enough to be missed, up to three times in a row, but it must stay a member. */
  private void flicker(SimNode victim) {
    int removals = fleet.rosters.removals(victim);
    int pauses = random.nextInt(4);
    for (int pause = 0; pause < pauses; pause++) {
      long millis = random.nextLong(NODE_TIMEOUT / 5, NODE_TIMEOUT * 2 / 5);
      victim.freeze(millis);
      fleet.run(millis + random.nextLong(NODE_TIMEOUT / 5, NODE_TIMEOUT / 2));
      checkNotRemoved(victim, removals);
    }
    if (pauses > 0) {
      fleet.settle();
    }
  }

  private void checkNotRemoved(SimNode victim, int removals) {
    fleet.check(fleet.rosters.removals(victim) == removals, Guarantee.FULL_TIMEOUT,
      () -> victim + " is removed after a short silence");
  }

  private void fail(SimNode victim, Fault fault) {
    List<SimNode> others = fleet.nodes().stream().filter(node -> !node.equals(victim)).toList();
    boolean isSpare = fleet.voters.canSpare(victim);
    boolean needsMarker = !fleet.options.getDataFolder().isEmpty()
      && victim.host.state(DataGroup.NAME).filter(state -> state.configuration().isVoter(state.id())).isPresent();
    long lastMarker = others.stream().mapToLong(this::lastSavedMarker).max().orElse(0);
    int removals = fleet.rosters.removals(victim);
    if (random.nextBoolean()) {
      fleet.work();
    }
    if (fault == Fault.RESTART && isSpare) {
      fleet.kill(victim);
    } else if (fault == Fault.CUT) {
      fleet.isolate(List.of(victim));
    } else {
      victim.freeze(DECISIVE + 1);
    }
    fleet.run(HARMLESS);
    checkNotRemoved(victim, removals);
    fleet.run(DECISIVE - HARMLESS);
    for (SimNode other : isSpare ? others : List.<SimNode>of()) {
      fleet.check(!other.told.contains(victim.id), Guarantee.IN_TIME, () -> other + " still lists " + victim);
      fleet.check(!needsMarker || lastSavedMarker(other) > lastMarker, Guarantee.SILENCE_IS_MARKED,
        () -> other + " has saved no marker since " + victim + " fell silent");
    }
    if (!victim.alive()) {
      fleet.startAt(victim.address);
    }
    fleet.settle();
  }

  /** The index of the last marker in the file of a node; 0 if there is none. */
  private long lastSavedMarker(SimNode node) {
    return Optional.ofNullable(fleet.markerFiles.get(fleet.folder(node.address))).stream()
      .flatMap(file -> file.history().markers().stream()).mapToLong(MarkerHistory.Marker::index).max().orElse(0);
  }
}
