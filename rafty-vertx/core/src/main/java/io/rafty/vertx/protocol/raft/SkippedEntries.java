package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.spi.SnapshotMeta;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The entries that an operator has had all servers skip, and which of them this server's state lacks. The configuration
 * lists them, but unlike members they count only once it is committed and on this server's disk: a state machine cannot
 * undo a command.
 *
 * <p>A database that is beyond such an entry does not tell whether it has applied it. So a server whose state is on
 * disk first notes in a snapshot that it will pass over the entry. Without that note, the database contains it.
 */
public final class SkippedEntries {

  private final Replica replica;
  /** The skipped entries that this state lacks, or will lack when it has come that far. */
  private final NavigableSet<Long> passed = new TreeSet<>();
  /** The last entry that a database had when the server started, unless the state has been replaced since. */
  private long stored;
  private boolean notesFirst;

  SkippedEntries(Replica replica) {
    this.replica = replica;
  }

  /** The state was restored from a snapshot, or will be next. */
  void restored(SnapshotMeta meta) {
    passed.clear();
    passed.addAll(meta.configuration().skipped());
    stored = 0;
  }

  /**
   * Before the first input: a database has come that far.
   *
   * @param noted true for an entry that the server has passed over, or was about to, before it started
   */
  public void startedWith(long lastStored, LongPredicate noted) {
    stored = lastStored;
    wanted().stream().filter(index -> noted.test(index) || replica.membership().skippedBy(index) <= lastStored)
      .forEach(passed::add);
  }

  /** The skipped entries that a database is beyond, although nothing says that it has passed over them. */
  public List<Long> storedWithoutNote() {
    return wanted().stream().filter(index -> index < stored && !passed.contains(index)).toList();
  }

  /** The entry of the first configuration that is known to skip an entry. */
  public long decidedBy(long index) {
    return replica.membership().skippedBy(index);
  }

  /** Sets whether an entry must be {@link #noted} before it is passed over. */
  public void notesFirst(boolean on) {
    notesFirst = on;
  }

  /** The entries for which a snapshot with a note is due. */
  public List<Long> unnoted() {
    return !notesFirst ? List.of() : decided().stream().filter(index -> !passed.contains(index)).toList();
  }

  /** The state contains none of these entries, and a restart will know that. */
  public void noted(List<Long> indexes) {
    passed.addAll(indexes);
  }

  private List<Long> wanted() {
    return replica.configuration().skipped();
  }

  /** The entries that all servers skip. */
  public List<Long> decided() {
    if (wanted().isEmpty()) {
      return List.of();
    }
    long onDisk = Math.min(replica.commitIndex(), replica.log().durableIndex());
    return Stream.concat(replica.membership().at(onDisk).skipped().stream(), passed.stream()).distinct().toList();
  }

  /** The last entry up to {@code index} that may be applied, after {@code lastApplied}. */
  long applicable(long lastApplied, long index) {
    if (wanted().isEmpty()) {
      return index;
    }
    if (contained(lastApplied).isPresent()) {
      return lastApplied;
    }
    List<Long> decided = decided();
    return wanted().stream().filter(skipped -> skipped > lastApplied && !passed.contains(skipped)
        && (notesFirst || !decided.contains(skipped))).min(Long::compare)
      .map(undecided -> Math.min(index, undecided - 1)).orElse(index);
  }

  /** The state machine has been spared these entries. */
  public void passedOver(long index) {
    passed.add(index);
  }

  /** An entry that all others skip, but that this server has applied: its state differs from theirs. */
  Optional<Long> contained(long lastApplied) {
    return wanted().isEmpty() || replica.options().isWitness() ? Optional.empty() : decided().stream()
      .filter(index -> index <= Math.max(lastApplied, stored) && !passed.contains(index)).findFirst();
  }

  /** True if a snapshot at that entry would list all skipped entries that its state lacks, as it must. */
  boolean areListedAt(long lastApplied) {
    return passed.isEmpty()
      || replica.membership().inState(lastApplied).skipped().containsAll(passed.headSet(lastApplied + 1));
  }
}
