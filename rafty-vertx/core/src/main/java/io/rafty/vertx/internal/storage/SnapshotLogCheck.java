package io.rafty.vertx.internal.storage;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/** Decides whether the newest snapshot and the log belong together, for a starting server and for a verifier. */
public final class SnapshotLogCheck {

  /** The advice for any damaged or mismatched data. */
  public static final String REJOIN = "start the server while the others have a leader: it repairs itself, or logs why"
    + " it cannot. If the others cannot elect a leader, restore a backup, or recover another surviving server";

  /** A mismatch: what was found, and what the operator should do. */
  public record Mismatch(String what, String remedy) {
  }

  private SnapshotLogCheck() {
  }

  /** Checks that the snapshot and the log belong to the same cluster. */
  public static Optional<Mismatch> otherCluster(Optional<SnapshotMeta> newest, HardState log) {
    return newest.map(meta -> meta.configuration().clusterId()).filter(cluster -> !cluster.equals(log.clusterId()))
      .map(cluster -> new Mismatch("the newest snapshot belongs to cluster " + cluster + ", but the log "
        + (log.fresh() ? "is empty" : "belongs to cluster " + log.clusterId()),
        (isOfReplacedCluster(newest, log) ? "if 'rafty recover' was interrupted, run it again. Otherwise, " : "")
          + "restore the log that belongs to the snapshot"));
  }

  /** True if the cluster of the log has replaced that of the snapshot. A recovery rewrites the snapshot last. */
  public static boolean isOfReplacedCluster(Optional<SnapshotMeta> newest, HardState log) {
    return newest.map(meta -> meta.configuration().clusterId())
      .filter(old -> !old.equals(log.clusterId()) && log.clusterId().endsWith(HardState.successorSuffix(old)))
      .isPresent();
  }

  /**
   * The last entry that a database can have applied. The entries of a restore or a recovery do not count until their
   * server has been a candidate: a database that has such an index has it from the old cluster.
   */
  public static long lastApplicable(Optional<SnapshotMeta> newest, RecoveredLog log) {
    if (isJustRestored(newest, log.hardState())) {
      return newest.orElseThrow().lastIncludedIndex();
    }
    // Only a recovery begins a term with a change of members.
    long term = log.hardState().term();
    return log.configurations().stream()
      .filter(entry -> hasNotVotedInSuccessor(log.hardState()) && entry.term() == term
        && TermRun.termAt(entry.index() - 1, log.termRuns(), log.baseTerm()) < term)
      .map(entry -> entry.index() - 1).findAny().orElse(log.lastIndex());
  }

  private static boolean hasNotVotedInSuccessor(HardState log) {
    return log.clusterId().contains(HardState.successorSuffix("")) && log.votedFor().equals(ServerId.NONE);
  }

  /**
   * True if the snapshot is a restored backup, and its server has never been a candidate. The log then has no command:
   * at most the entry that raises the numbers follows the snapshot.
   */
  public static boolean isJustRestored(Optional<SnapshotMeta> newest, HardState log) {
    return hasNotVotedInSuccessor(log)
      && newest.filter(meta -> meta.lastIncludedTerm() == log.term() && meta.configuration().everybody().stream()
        .allMatch(member -> member.serverId().equals(log.server()))).isPresent();
  }

  /** Checks that the snapshot covers all entries up to the base of the log. */
  public static Optional<Mismatch> gap(Optional<SnapshotMeta> newest, long baseIndex) {
    return baseIndex <= newest.map(SnapshotMeta::lastIncludedIndex).orElse(0L) ? Optional.empty()
      : Optional.of(new Mismatch("the log begins after entry " + baseIndex + ", but "
        + newest.map(meta -> "the newest snapshot ends with entry " + meta.lastIncludedIndex())
          .orElse("there is no snapshot"), "restore the snapshot folder that belongs to the log"));
  }

  /**
   * True if the log lacks the last entry that the snapshot covers, or has another entry in its place. Snapshot and log
   * are written one after the other, so a crash can leave a new snapshot beside the old log. Then the snapshot replaces
   * the log, as it would have without the crash (Raft paper, figure 13, rules 6 and 7).
   */
  public static boolean replacesLog(SnapshotMeta newest, long baseIndex, long lastIndex, LongUnaryOperator termAt) {
    long index = newest.lastIncludedIndex();
    return index > lastIndex || (index >= baseIndex && termAt.applyAsLong(index) != newest.lastIncludedTerm());
  }
}
