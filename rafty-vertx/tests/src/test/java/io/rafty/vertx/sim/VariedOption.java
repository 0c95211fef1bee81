package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A departure from the default options that {@link Circumstances} can draw, and recognize on a server. */
enum VariedOption {

  LEASE_READS(options -> options.setLeaseReads(true), RaftOptions::isLeaseReads),
  WITNESS(options -> options.setWitness(Set.of("3", "c").contains(options.getNodeId())), RaftOptions::isWitness),
  PRIORITIES(options -> options.setPriority(third(options)), options -> options.getPriority() > 0),
  ZONES(options -> options.setZone("z" + third(options)), options -> !options.getZone().isEmpty()),
  IDLE_SLOWDOWN(options -> options.setIdleSlowdown(4), options -> options.getIdleSlowdown() > 1),
  SHORT_TIMEOUTS(options -> options.setHeartbeatInterval(50).setMinElectionTimeout(150).setMaxElectionTimeout(300),
    options -> options.getMinElectionTimeout() < RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT),
  SMALL_APPENDS(options -> options.setMaxEntriesPerAppend(4).setMaxAppendsInFlight(2),
    options -> options.getMaxEntriesPerAppend() <= 4),
  FREQUENT_SNAPSHOTS(options -> options.setTailBytes(0).setSegmentBytes(4096).getSnapshots().setLogBytes(4_000),
    options -> options.getTailBytes() == 0 && options.getSnapshots().getLogBytes() > 0),
  TIMED_SNAPSHOTS(options -> options.getSnapshots().setInterval(3_000),
    options -> options.getSnapshots().getInterval() > 0),
  ONE_HOP(options -> options.setMaxHops(1), options -> options.getMaxHops() == 1),
  NO_COMPARISON(options -> options.setCompareReplicas(false), options -> !options.isCompareReplicas());

  private final Consumer<RaftOptions> change;
  private final Predicate<RaftOptions> probe;

  VariedOption(Consumer<RaftOptions> change, Predicate<RaftOptions> probe) {
    this.change = change;
    this.probe = probe;
  }

  /** Divides the servers into three groups. Consecutive ids are in different groups. */
  private static int third(RaftOptions options) {
    return Math.floorMod(options.getNodeId().hashCode(), 3);
  }

  void applyTo(RaftOptions options) {
    change.accept(options);
  }

  boolean isSetIn(RaftOptions options) {
    return probe.test(options);
  }
}
