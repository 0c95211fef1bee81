package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.internal.util.ShellWord;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What this server's state machine has applied, and whether it has failed. After a failure, nothing more is applied.
 * An outvoted state serves no requests either, but it keeps applying entries, so that its log can be compacted.
 */
public final class AppliedState {

  /** What an operator must do about a failure. */
  public enum Cure {
    /** Correct the machine or the code, or skip the entry. */
    REPAIR,
    /** Start a newer version. A server with that version may have acknowledged the entry. */
    UPGRADE,
    /** Set the data aside: the state contains an entry that the others skip. */
    REPLACE
  }

  private final Replica replica;
  private final SkippedEntryTracker skipped;
  private long restoredTo;
  private long restoreBegan;
  private String restoreProgress = "";
  private long lastApplied;
  private long failedAt;
  private long failedUpTo;
  private long outvotedAt;
  /** The term for which {@link #objection} holds. */
  private long examinedTerm;
  private Optional<String> objection = Optional.empty();
  private Optional<String> refusalDetail = Optional.empty();
  private boolean owesRecord;
  private boolean awaitsState;
  private LeaderFitness machineFitness = LeaderFitness.FIT;
  private boolean snapshotsToEmptyLogs;
  private long delay;
  private String trouble = "";
  private Cure cure = Cure.REPAIR;
  private Buffer opening = Buffer.buffer();
  private Optional<FoundingFormat> foundingFormat = Optional.empty();
  /** For each member whose state was compared, whether it differs from the majority's. */
  private Map<String, Boolean> diverged = Collections.emptyMap();
  private boolean awaitsChoice;

  AppliedState(Replica replica, Optional<SnapshotMeta> snapshot, long lastApplied) {
    this.replica = replica;
    this.skipped = new SkippedEntryTracker(replica);
    this.lastApplied = lastApplied;
    snapshot.ifPresent(this::restored);
  }

  /** The state was restored from a snapshot, or will be next. */
  public void restored(SnapshotMeta meta) {
    skipped.restored(meta);
    restoredTo = meta.lastIncludedIndex();
    restoreBegan = replica.now();
    restoreProgress = "";
  }

  /** Sets how far a long restore has come, in words for the operator. */
  public void restoreProgress(String progress) {
    restoreProgress = progress;
  }

  /** Before the first input: the state machine has the state of an earlier life, to which no entry must be applied. */
  public void awaitState() {
    awaitsState = true;
  }

  /** True until a leader's snapshot has replaced such a state. */
  public boolean awaitsState() {
    return awaitsState;
  }

  /** True if this server could not answer commands as the leader, although its log may be up to date. */
  boolean unavailable() {
    return isStopped() || restoresSlowly();
  }

  /** True if the state machine serves no requests until an operator acts. */
  public boolean isStopped() {
    return failedAt > 0 || outvotedAt > 0;
  }

  /** Records that a majority of the voters had another state after that entry. Only a repair ends this. */
  public void outvote(long index) {
    outvotedAt = index;
  }

  /** The entry at which this server was outvoted; 0 if it was not. */
  public long outvotedAt() {
    return outvotedAt;
  }

  /** True from the arrival of a leader's snapshot until the state machine has been restored from that snapshot. */
  public boolean isRestoring() {
    return lastApplied < restoredTo;
  }

  private boolean restoresSlowly() {
    return isRestoring() && replica.now() - restoreBegan > replica.options().getMinElectionTimeout();
  }

  /** Sets the data of the entry with which this server begins a term: what the state machines tell their peers. */
  public void openWith(Buffer data) {
    opening = data;
  }

  /** Sets how this server opens the first term of a cluster whose founders all have its formats. */
  public void foundWith(FoundingFormat format) {
    foundingFormat = Optional.of(format);
  }

  public Optional<FoundingFormat> foundingFormat() {
    return foundingFormat;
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

  /** False if it is certain that the log has no command that is not applied. */
  public boolean hasCommandsToApply() {
    return lastApplied < replica.log().lastIndex() && inMemory(lastApplied + 1)
      .filter(entries -> entries.lastIndex() == replica.log().lastIndex())
      .map(entries -> entries.stream().anyMatch(entry -> entry.type() == EntryType.COMMAND)).orElse(true);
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

  /** Sets how well this server could serve if it led, according to its conditions and the versions of its code. */
  public void machineFitness(LeaderFitness fitness) {
    machineFitness = fitness;
  }

  /**
   * A server reports its own divergence, because a new leader has not compared the replicas yet. An unavailable state
   * has the worst fitness too, so that a leader prefers a preparing server to it.
   */
  LeaderFitness fitness() {
    return unavailable() || hasDiverged(replica.selfId()) ? LeaderFitness.HANDS_OVER : machineFitness;
  }

  boolean isPreparing() {
    return fitness() == LeaderFitness.PREPARING;
  }

  /** From now on, a follower with an empty log gets the newest snapshot, even if this log is not compacted. */
  public void sendSnapshotToEmptyLogs() {
    snapshotsToEmptyLogs = true;
  }

  /** The last entry that a follower gets only as part of a snapshot. */
  long lastSentAsSnapshot() {
    return Math.max(replica.log().baseIndex(), snapshotsToEmptyLogs ? 1 : 0);
  }

  /** True if the state machine works, but so far behind that an election would cost callers less than waiting. */
  boolean farBehind() {
    return !unavailable() && delay > replica.options().getMaxElectionTimeout();
  }

  /** Sets for each compared member, this server too, whether its state differs from that of a majority. */
  public void compared(Map<String, Boolean> differs) {
    diverged = differs;
    awaitsChoice = false;
  }

  /** The states differ, and no majority agrees on a state. */
  public void comparedWithoutMajority() {
    diverged = Collections.emptyMap();
    awaitsChoice = true;
  }

  /** True while an operator chooses the state to keep by choosing the leader, which a preference must not undo. */
  boolean awaitsChoice() {
    return awaitsChoice;
  }

  boolean hasDiverged(String id) {
    return diverged.getOrDefault(id, false);
  }

  /** True if a member is known to have the state of the majority. */
  boolean agrees(String id) {
    return !diverged.getOrDefault(id, true);
  }

  /** Every entry up to {@code index} was applied, or skipped as decided. */
  public void appliedTo(long index) {
    Invariant.check(index > lastApplied, "entries are applied in order", index, lastApplied);
    lastApplied = index;
    awaitsState = false;
    replica.membership().applied(index);
    replica.checkInvariants();
  }

  /** A configuration is being applied. */
  public void reached(EncodedEntryRange configuration) {
    replica.membership().reached(configuration);
  }

  /** Entries to apply, from {@code index} on, if they are in memory; otherwise they must be read from the log. */
  public Optional<EncodedEntryList> inMemory(long index) {
    return replica.log().inMemory(index) ? Optional.of(replica.log().slice(index)) : Optional.empty();
  }

  /** The last entry that may be applied: committed, durable here, and before any whose skipping is undecided. */
  public long lastApplicable() {
    if (failedAt > 0) {
      return lastApplied;
    }
    return skipped.applicable(lastApplied, Math.min(replica.commitIndex(), replica.log().durableIndex()));
  }

  /** True if a snapshot taken now would list all skipped entries that its state lacks. */
  public boolean listsSkipped() {
    return skipped.areListedAt(lastApplied);
  }

  public SkippedEntryTracker skipped() {
    return skipped;
  }

  /** The entries that all servers skip. */
  public List<Long> decided() {
    return skipped.decided();
  }

  /** An entry that all others skip, but that this server had applied before: its state differs from theirs. */
  public Optional<Long> appliedThoughSkipped() {
    return skipped.contained(lastApplied);
  }

  /** True if the snapshot from which the state was last restored covers that entry. */
  public boolean snapshotCovers(long index) {
    return index <= restoredTo;
  }

  /** The state machine has failed at a call with the commands from {@code first} to {@code last}. */
  public void fail(long now, long first, long last, String why) {
    replica.now(now);
    failAt(first, last, "the state machine has failed at " + named(first, last) + " (" + why + "): " + (first == last
      ? "start this server with a version that can apply the entry. If all servers fail at this entry, you can instead"
        + " skip it with rafty skip"
      : "start this server with a version that can apply them. If all servers fail there, restart the servers: they"
        + " then apply these entries one by one, and report the entry that fails"), Cure.REPAIR);
  }

  /** The state machine cannot go on because of one of these entries; {@code why} tells the operator what to do. */
  public void failAt(long first, long last, String why, Cure how) {
    cure = how;
    failedAt = first;
    failedUpTo = last;
    trouble = why;
  }

  /** Names the entries of a call that has failed. Only a command that has failed alone is known to be the cause. */
  public static String named(long first, long last) {
    return first == last ? "entry " + first : "one of the entries " + first + " to " + last;
  }

  /** Names the entries at which the state machine has failed. */
  public String failed() {
    return named(failedAt, failedUpTo);
  }

  /** True if the call at which the state machine has failed had that entry. */
  public boolean hasFailedAt(long index) {
    return failedAt > 0 && index >= failedAt && index <= failedUpTo;
  }

  /** The last entry of the call at which the state machine has failed, 0 if it has not. */
  public long failedUpTo() {
    return failedUpTo;
  }

  /** The leader of that term has looked for a reason not to skip the entry that has failed. */
  public void examined(long term, Optional<String> found) {
    examinedTerm = term;
    objection = found;
  }

  /** True if {@link #objection} is known for the current term. */
  public boolean isExamined() {
    return examinedTerm == replica.term();
  }

  /** Why the entry at which the state machine has failed must not be skipped, and what to do instead. */
  public Optional<String> objection() {
    return objection;
  }

  /** Sets whether this server has led, and must lead once more to record that its state machine has failed. */
  public void owesRecord(boolean owes) {
    owesRecord = owes;
  }

  boolean owesRecord() {
    return owesRecord;
  }

  /** The cure for the failure, if there is one. */
  public Cure cure() {
    return cure;
  }

  /** The first entry of the call at which the state machine has failed, 0 if it has not. */
  public long failedAt() {
    return failedAt;
  }

  /** Sets the conditions that make the state unavailable. */
  void describe(HealthConditions conditions) {
    if (failedAt > 0) {
      String entries = failedAt == failedUpTo ? Long.toString(failedAt) : failedAt + "-" + failedUpTo;
      conditions.forget(HealthConditionKind.STATE_MACHINE_FAILED, other -> !other.equals(entries));
      conditions.set(HealthConditionKind.STATE_MACHINE_FAILED, entries, trouble);
    }
    if (outvotedAt > 0) {
      conditions.set(HealthConditionKind.OUTVOTED, Long.toString(outvotedAt), "this server serves no requests, because "
        + difference() + ". Fix the cause, and then run rafty repair " + ShellWord.operand(replica.selfId()));
    }
    boolean awaitsTransfer =
      awaitsState && !replica.leaderId().isEmpty() && !conditions.has(HealthConditionKind.RECEIVING_SNAPSHOT);
    conditions.set(HealthConditionKind.RESTORING_SNAPSHOT, restoresSlowly() && failedAt == 0
      ? "restoring the leader's snapshot" + (restoreProgress.isEmpty() ? "" : ": " + restoreProgress)
      : awaitsTransfer ? "waiting for the leader's snapshot, to replace the state that this server has quarantined"
      : "");
  }

  private String difference() {
    return "its state differs from that of a majority of the voters, at the latest since entry " + outvotedAt;
  }

  /** Adds the cause of the failure to each refusal. It must not contain the application's data. */
  public void explainRefusals(String detail) {
    refusalDetail = Optional.of(detail);
  }

  /** Rejects commands and reads while {@link #isStopped}. Names the leader, unless that is this server. */
  public RejectedException refusal() {
    boolean leads = replica.leaderId().equals(replica.selfId());
    if (failedAt == 0) {
      return new RejectedException(RejectedException.Reason.STOPPED, "server '" + replica.selfId() + "' serves no"
        + " requests, because " + difference() + ": ask another server", leads ? Member.NO_ID : replica.leaderId());
    }
    return new RejectedException(RejectedException.Reason.STOPPED, "the state machine of server '" + replica.selfId()
      + "' has failed at " + failed() + ": " + (leads
        ? cure == Cure.UPGRADE ? "it needs another version, as its note explains"
        : failedAt < failedUpTo ? "no server can continue until this is fixed, or a restart has identified the failing"
          + " entry"
        : "no server can continue until this is fixed, or the entry is skipped with rafty skip" : "ask another server")
      + refusalDetail.map(detail -> ". Cause: " + detail).orElse(""),
      leads ? Member.NO_ID : replica.leaderId());
  }
}
