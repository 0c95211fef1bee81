package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Tracks the entries that an operator has told all servers to skip, and which of them this server has really left out.
 * The configuration lists the skipped entries. Unlike a membership change, a skip takes effect only once its
 * configuration is committed and on this server's disk, because a state machine cannot undo a command.
 *
 * <p>A database whose index is past such an entry does not show whether the entry was applied. So a server with an
 * on-disk state first records in a snapshot that it will skip the entry. Without that record, the database is assumed
 * to contain the entry.
 */
public final class SkippedEntryTracker {

  private final Replica replica;
  /** The skipped entries that this server has left out, or will leave out when it reaches them. */
  private final NavigableSet<Long> leftOut = new TreeSet<>();
  /** The last entry in the database when the server started; 0 if the state has been replaced since. */
  private long stored;
  private boolean notesFirst;

  SkippedEntryTracker(Replica replica) {
    this.replica = replica;
  }

  /** Called when the state was restored from a snapshot, or is about to be restored. */
  void restored(SnapshotMeta meta) {
    leftOut.clear();
    leftOut.addAll(meta.configuration().skipped());
    stored = 0;
  }

  /**
   * Sets the last entry that the database has stored. Called before the first input.
   *
   * @param noted true for an entry that the server had skipped, or was about to skip, before it started
   */
  public void startedWith(long lastStored, LongPredicate noted) {
    stored = lastStored;
    configured().stream().filter(index -> noted.test(index) || replica.membership().skippedBy(index) <= lastStored)
      .forEach(leftOut::add);
  }

  /** The skipped entries that lie before the database's last entry, although no record says that they were left out. */
  public List<Long> storedWithoutNote() {
    return configured().stream().filter(index -> index < stored && !leftOut.contains(index)).toList();
  }

  /** The index of the first known configuration that skips the entry. */
  public long decidedBy(long index) {
    return replica.membership().skippedBy(index);
  }

  /** Sets whether a skip must be recorded with {@link #noted} before it takes effect. */
  public void notesFirst(boolean on) {
    notesFirst = on;
  }

  /** The entries whose skip still has to be recorded in a snapshot. */
  public List<Long> unnoted() {
    return !notesFirst ? List.of() : decided().stream().filter(index -> !leftOut.contains(index)).toList();
  }

  /** Records that the state contains none of these entries, and that this fact is durable. */
  public void noted(List<Long> indexes) {
    leftOut.addAll(indexes);
  }

  private List<Long> configured() {
    return replica.configuration().skipped();
  }

  /** The entries that all servers skip. */
  public List<Long> decided() {
    if (configured().isEmpty()) {
      return List.of();
    }
    long onDisk = Math.min(replica.commitIndex(), replica.log().durableIndex());
    return Stream.concat(replica.membership().at(onDisk).skipped().stream(), leftOut.stream()).distinct().toList();
  }

  /** Returns the index of the last entry that may be applied now, which is at most {@code index}. */
  long applicable(long lastApplied, long index) {
    if (configured().isEmpty()) {
      return index;
    }
    if (contained(lastApplied).isPresent()) {
      return lastApplied;
    }
    List<Long> decided = decided();
    return configured().stream().filter(skipped -> skipped > lastApplied && !leftOut.contains(skipped)
        && (notesFirst || !decided.contains(skipped))).min(Long::compare)
      .map(undecided -> Math.min(index, undecided - 1)).orElse(index);
  }

  /** Records that the entry was not passed to the state machine. */
  public void passedOver(long index) {
    leftOut.add(index);
  }

  /**
   * Returns an entry that this server has applied although all other servers skip it. If there is such an entry, this
   * server's state differs from theirs.
   */
  Optional<Long> contained(long lastApplied) {
    return configured().isEmpty() || replica.options().isWitness() ? Optional.empty() : decided().stream()
      .filter(index -> index <= Math.max(lastApplied, stored) && !leftOut.contains(index)).findFirst();
  }

  /**
   * True if the configuration of a snapshot at this index would list every entry that this server has left out. A
   * snapshot may be taken only in that case.
   */
  boolean areListedAt(long lastApplied) {
    return leftOut.isEmpty()
      || replica.membership().inState(lastApplied).skipped().containsAll(leftOut.headSet(lastApplied + 1));
  }
}
