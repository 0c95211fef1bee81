package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.entries.Entries;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What this server's state machine has applied, and whether it has failed. After a failure, nothing more is applied.
 *
 * <p>An operator can have all servers skip an entry ({@code Skipping}). The configuration lists such entries, but
 * unlike members they count only once the configuration is committed: the state machine cannot undo a command.
 */
public final class AppliedState {

  /** What an operator must do about a failure. */
  public enum Cure {
    /** Correct the machine or the code, or skip the entry. */
    REPAIR,
    /** Start a newer version. A server with that version may have acknowledged the entry. */
    UPGRADE,
    /** Replace the disk: the state contains an entry that the others skip. */
    REPLACE
  }

  private final Replica replica;
  /** The skipped entries that this state does not contain. */
  private final List<Long> lacking = new ArrayList<>();
  private long restoredTo;
  private long restoreBegan;
  private long lastApplied;
  private long failedAt;
  private long delay;
  private String trouble = "";
  private Cure cure = Cure.REPAIR;
  private Buffer opening = Buffer.buffer();

  AppliedState(Replica replica, Optional<SnapshotMeta> snapshot, long lastApplied) {
    this.replica = replica;
    this.lastApplied = lastApplied;
    snapshot.ifPresent(this::restored);
  }

  /** The state was restored from a snapshot, or will be next. */
  public void restored(SnapshotMeta meta) {
    lacking.clear();
    lacking.addAll(meta.configuration().skipped());
    restoredTo = meta.lastIncludedIndex();
    restoreBegan = replica.now();
  }

  /** True if this server could not answer commands as the leader, although its log may be up to date. */
  boolean unavailable() {
    return failedAt > 0 || restoresSlowly();
  }

  private boolean restoresSlowly() {
    return lastApplied < restoredTo && replica.now() - restoreBegan > replica.options().getMinElectionTimeout();
  }

  /** Sets the data of the entry with which this server begins a term: what the state machines tell their peers. */
  public void openWith(Buffer data) {
    opening = data;
  }

  /** Before the first input: this server knows from its previous life that the entry is committed. */
  public void wasCommitted(long index) {
    replica.commitTo(Math.min(index, replica.log().lastIndex()));
  }

  Buffer opening() {
    return opening;
  }

  public long lastApplied() {
    return lastApplied;
  }

  /** The last entry that is known to be committed. */
  public long commitIndex() {
    return replica.commitIndex();
  }

  /** How many entries of the log have yet to be applied one by one. */
  public long backlog() {
    return replica.log().lastIndex() - Math.max(lastApplied, restoredTo);
  }

  /** How many of them could be applied now. */
  public long committedBacklog() {
    return lastApplicable() - Math.max(lastApplied, restoredTo);
  }

  /** Sets how many milliseconds the state machine will need for the committed entries. */
  public void delay(long millis) {
    delay = millis;
  }

  /** How long a command would wait for this state machine; 0 if that is not worth mentioning. */
  long delay() {
    return unavailable() ? Integer.MAX_VALUE : delay > replica.options().getHeartbeatInterval() ? delay : 0;
  }

  /** True if the state machine works, but so far behind that an election would cost callers less than waiting. */
  boolean farBehind() {
    return !unavailable() && delay > replica.options().getMaxElectionTimeout();
  }

  /** Every entry up to {@code index} was applied, or skipped as decided. */
  public void appliedTo(long index) {
    Invariant.check(index > lastApplied, "entries are applied in order", index, lastApplied);
    for (long skipped : passedOver()) {
      if (skipped > lastApplied && skipped <= index && !restored(skipped)) {
        lacking.add(skipped);
      }
    }
    lastApplied = index;
    replica.membership().applied(index);
    replica.checkInvariants();
  }

  /** Entries to apply, from {@code index} on, if they are in memory; otherwise they must be read from the log. */
  public Optional<Entries> inMemory(long index) {
    return replica.log().inMemory(index) ? Optional.of(replica.log().slice(index)) : Optional.empty();
  }

  /** The last entry that may be applied: committed, durable here, and before any whose skipping is undecided. */
  public long lastApplicable() {
    if (failedAt > 0) {
      return lastApplied;
    }
    long durablyCommitted = Math.min(replica.commitIndex(), replica.log().durableIndex());
    List<Long> wanted = replica.configuration().skipped();
    if (wanted.isEmpty()) {
      return durablyCommitted;
    }
    List<Long> decided = passedOver();
    return wanted.stream().filter(index -> index > lastApplied && !decided.contains(index)).findFirst()
      .map(undecided -> Math.min(durablyCommitted, undecided - 1)).orElse(durablyCommitted);
  }

  /** True if a snapshot taken now would list all skipped entries that its state lacks, as it must. */
  public boolean complete() {
    return (lacking.isEmpty() || replica.membership().at(lastApplied).skipped().containsAll(lacking))
      && appliedThoughPassedOver().isEmpty();
  }

  /** The entries that all servers skip. */
  public List<Long> passedOver() {
    return replica.configuration().skipped().isEmpty() ? List.of()
      : replica.membership().at(replica.commitIndex()).skipped();
  }

  /** An entry that all others skip, but that this server had applied before: its state differs from theirs. */
  public Optional<Long> appliedThoughPassedOver() {
    List<Long> skipped = passedOver();
    return skipped.isEmpty() || replica.options().isWitness() ? Optional.empty() : skipped.stream()
      .filter(index -> index <= lastApplied && !lacking.contains(index)).findFirst();
  }

  /** True if the snapshot from which the state was last restored covers that entry. */
  public boolean restored(long index) {
    return index <= restoredTo;
  }

  /** The state machine has failed at an entry: the one after the last applied one, or a later one in its batch. */
  public void fail(long now, long index, String why) {
    replica.now(now);
    failAt(index, "the state machine has failed at entry " + index + " (" + why + "): start this server with a"
      + " version that can apply the entry or, if all servers fail at it, skip it with rafty skip", Cure.REPAIR);
  }

  /** The state machine cannot go on because of an entry; {@code why} tells the operator what to do. */
  public void failAt(long index, String why, Cure how) {
    cure = how;
    failedAt = index;
    trouble = why;
  }

  /** The cure for the failure, if there is one. */
  public Cure cure() {
    return cure;
  }

  /** The entry at which the state machine has failed, 0 if it has not. */
  public long failedAt() {
    return failedAt;
  }

  /** Why the state is unavailable, and what the operator should do; empty if it is available. */
  String trouble() {
    return trouble.isEmpty() && restoresSlowly() ? "restoring the leader's snapshot" : trouble;
  }

  /** Rejects commands and reads after a failure. Names the leader, unless that is this server. */
  public RejectedException refusal() {
    boolean leads = replica.leaderId().equals(replica.selfId());
    return new RejectedException(RejectedException.Reason.STOPPED, "the state machine of server '" + replica.selfId()
      + "' has failed at entry " + failedAt + ": " + (leads
        ? cure == Cure.UPGRADE ? "it needs a newer version"
        : "no server can continue until this is fixed, or the entry is skipped with rafty skip" : "ask another server"),
      leads ? Member.NO_ID : replica.leaderId());
  }
}
