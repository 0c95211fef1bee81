package io.rafty.vertx.internal.node.snapshots;

import static io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Reason.REQUEST;
import static io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Reason.SKIPPED_ENTRY;

import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a server begins a snapshot. Other classes only report which reasons and vetoes hold. A snapshot
 * begins for the most urgent reason that passes all vetoes.
 *
 * <p>To add a reason, add a constant to {@link Reason}, and report it in {@code SnapshotTaker.reasons}. If it can arise
 * without new commands, report it in {@code hasReasonWhileIdle} too. It passes only the vetoes that list it. Vetoes
 * come from {@code Applier.endBatch} if they concern a state machine, and otherwise from {@code
 * SnapshotCoordinator.withOwnVetoes}.
 */
public final class SnapshotPolicy {

  /** Why a snapshot is wanted, the most urgent first. */
  enum Reason {
    /** A state on disk must record that it has skipped an entry, before the cluster can continue. */
    SKIPPED_ENTRY("an entry was skipped"),
    /** A follower, an operator, a backup or a repair waits for a snapshot. */
    REQUEST("a server or a caller has requested one"),
    ERASURE("option eraseWithin requires one"),
    INTERVAL("option snapshots.interval has passed"),
    LOG_SIZE("the log has grown enough"),
    /** The servers of a large state take their snapshots one after another. */
    OWN_TURN("the log has almost grown enough, and it is this server's turn");

    /** The words for the log. */
    final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /** What speaks against a snapshot now, with the reasons that are urgent enough to pass anyway. */
  public enum Veto {
    /** The cluster has reached a version that this code lacks, or the data is too old for this code. */
    OUTDATED_CODE,
    /** A database already contains later entries than the snapshot would claim to end with. */
    DATABASE_AHEAD,
    /** A later entry may show that this code has misread the data, which a snapshot would make permanent. */
    SCHEMA_UNCONFIRMED(SKIPPED_ENTRY, REQUEST),
    /** The previous code could not restore its data from the snapshot, so this server could not be rolled back. */
    SCHEMA_BLOCKS_ROLLBACK(SKIPPED_ENTRY),
    /** Another snapshot is being taken or received. */
    STORE_BUSY,
    /** The state is about to be replaced, or is not a state of this cluster. */
    STATE_UNUSABLE,
    /** No configuration lists a skipped entry yet, so no other server could use the snapshot. */
    SKIP_UNLISTED(SKIPPED_ENTRY),
    /** The newest snapshot ends at the same entry, but is damaged or not whole. */
    NO_NEW_ENTRIES(SKIPPED_ENTRY, REQUEST),
    /** The newest snapshot ends at the same entry, and can serve any request. */
    NEWEST_IS_CURRENT(SKIPPED_ENTRY);

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Reason> passedBy;

    Veto(Reason... passedBy) {
      this.passedBy = Set.of(passedBy);
    }
  }

  /** A snapshot that must begin. {@link SnapshotTaker} defines "whole". */
  record Decision(Reason reason, boolean isWhole) {
  }

  private SnapshotPolicy() {
  }

  /**
   * Returns the snapshot to take, if any.
   *
   * @param prefersWhole true if no state is on disk, or a witness needs a new copy
   */
  static Optional<Decision> decide(Set<Reason> reasons, Set<Veto> vetoes, boolean prefersWhole) {
    boolean isWhole = (prefersWhole || reasons.contains(REQUEST)) && !vetoes.contains(Veto.SKIP_UNLISTED);
    return reasons.stream().sorted().filter(reason -> passes(reason, vetoes)).findFirst()
      .map(reason -> new Decision(reason, isWhole));
  }

  static boolean passes(Reason reason, Set<Veto> vetoes) {
    return vetoes.stream().allMatch(veto -> veto.passedBy.contains(reason));
  }
}
