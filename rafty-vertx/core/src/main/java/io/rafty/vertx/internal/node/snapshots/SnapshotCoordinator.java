package io.rafty.vertx.internal.node.snapshots;

import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.NodeVitals.SnapshotTransfer;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.PendingReplies;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.node.peers.Peers;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Decision;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Reason;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Coordinates the snapshots of a running node: takes, sends and receives them, and compacts the log afterwards. */
public final class SnapshotCoordinator implements NodeLoopParticipant {

  private static final int MAX_SILENCE_TIMEOUTS = 10;

  private final NodeContext context;
  private final RaftCore core;
  private final PendingReplies replies;
  private final NodeEventPublisher events;
  private final HealthConditions conditions;
  private final Compaction compaction;
  private final SnapshotTaker taker;
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private final Erasure erasure;
  private long appliedBytes;
  /** The index of the last entry in the newest whole snapshot. {@link SnapshotTaker} defines "whole". */
  private long wholeAt;
  /** The index of the last entry in the newest snapshot if that snapshot is damaged; otherwise 0. */
  private long damagedAt;
  private Supplier<Future<Void>> afterRestore = Future::succeededFuture;
  private BiConsumer<SnapshotMeta, Throwable> unreadable = (meta, cause) -> { };

  public SnapshotCoordinator(NodeContext context, RaftCore core, PendingReplies replies, Peers peers,
                             NodeEventPublisher events, CommandRouter commands, HealthConditions conditions,
                             Optional<SnapshotMeta> newest) {
    this.context = context;
    this.core = core;
    this.replies = replies;
    this.events = events;
    this.conditions = conditions;
    SnapshotStoreLock writers = new SnapshotStoreLock();
    this.taker = new SnapshotTaker(context, core, writers, this);
    this.sender = new SnapshotSender(context, core, peers, taker, this);
    this.receiver = new SnapshotReceiver(context, core, writers, this, events);
    this.compaction = new Compaction(context, core, newest, sender, () -> appliedBytes);
    this.erasure = new Erasure(context, core, commands, conditions, compaction, this);
    if (compaction.keepsAllEntries()) {
      events.snapshotsNotDurable();
    }
    if (newest.isPresent()) {
      wholeAt = context.machine().restoredWhole() ? newest.get().lastIncludedIndex() : 0;
      taker.stored(context.machine().restoredBytes(), context.machine().restoredWhole());
      preferForEmptyServers();
    }
    recall(core.appliedState(), context.machines().furthest(), newest.isPresent() && wholeAt == 0);
  }

  /**
   * Tells the protocol which entries this server's disk proves to be committed. A whole snapshot needs the log to be
   * applied as far as the databases are, and beyond any entry that they have skipped. Waiting for the next commit could
   * take forever, because that commit may depend on the follower that needs the snapshot.
   */
  private void recall(AppliedState state, long furthest, boolean needsWhole) {
    boolean notes = context.machines().syncs() && taker.isAble();
    state.skipped().notesFirst(notes);
    // an on-disk state that cannot record skips is assumed to have applied all skip decisions in its log
    state.skipped().startedWith(furthest, index -> context.machine().notedSkip(index).isPresent()
      || (!notes && index < furthest));
    for (long index : core.state().configuration().skipped()) {
      context.machine().notedSkip(index).ifPresent(state::wasCommitted);
    }
    if (needsWhole) {
      state.wasCommitted(furthest);
    }
  }

  /**
   * Makes the leader send its snapshot to an empty follower of a service, instead of older entries. Those entries may
   * use fields that the code no longer has.
   */
  private void preferForEmptyServers() {
    if (!context.machines().transactional().isEmpty()) {
      core.appliedState().sendSnapshotToEmptyLogs();
    }
  }

  /** Called when a snapshot of this server's own state has become durable. */
  void taken(SnapshotMeta meta) {
    preferForEmptyServers();
    damagedAt = 0;
    if (meta.lastIncludedIndex() != compaction.newest()) {
      compaction.after(meta);
    }
    if (taker.whole()) {
      wholeAt = meta.lastIncludedIndex();
      sender.copy(core.snapshots().witnesses(meta), appliedBytes);
    } else if (wholeAt == meta.lastIncludedIndex()) {
      wholeAt = 0;
    }
    context.wake();
    events.snapshotStored(meta.lastIncludedIndex(), false);
  }

  /**
   * Works toward a snapshot that covers an entry, on this server and on its witnesses.
   *
   * @return false if a new snapshot is needed, but no entry was applied since the newest snapshot
   */
  boolean renewUpTo(long index) {
    List<Ready.Install> witnesses = compaction.newestMeta().map(core.snapshots()::witnesses).orElse(List.of());
    boolean copyIsDue = sender.expireCopiesBefore(index, witnesses);
    boolean isOutdated = compaction.newest() < index || (copyIsDue && !isWhole(compaction.newest()));
    boolean hasNewEntries = core.lastApplied() > compaction.newest();
    taker.dueForErasure(isOutdated && hasNewEntries, copyIsDue);
    if (copyIsDue && !isOutdated) {
      sender.copy(witnesses, appliedBytes);
    }
    return !isOutdated || hasNewEntries;
  }

  /** Called when a snapshot that was received from the leader has become durable. */
  void received(SnapshotMeta meta) {
    preferForEmptyServers();
    damagedAt = 0;
    compaction.received(meta);
    wholeAt = meta.lastIncludedIndex();
    events.snapshotStored(meta.lastIncludedIndex(), true);
  }

  /**
   * Handles a failure of the snapshot store. A full or failing disk does not stop the node, because the log still has
   * everything that the snapshot would contain. Any other failure of the store stops the node.
   */
  void storeFailed(String what, Throwable cause) {
    if (!SnapshotStore.mayWorkLater(cause)) {
      throw new NodeFailedException(what + ": " + Failures.message(cause), cause);
    }
    warn(what, Failures.message(cause));
  }

  /** Reports that a snapshot was abandoned, although a later attempt may succeed. */
  void warn(String what, String why) {
    events.snapshotsFail(what + ", so the log keeps growing: " + why);
  }

  /** Reports why this server rejects the snapshot that it needs to catch up. An empty reason clears the report. */
  void rejecting(String why) {
    events.snapshotsFail(why.isEmpty() ? "" : "this server needs the leader's snapshot to catch up, but " + why);
  }

  /** True if the snapshot that ends at this index contains every state machine, and is not known to be damaged. */
  boolean isWhole(long index) {
    return (index != damagedAt || index == 0) && !context.machines().haveOutgrown(index)
      && (index == wholeAt || (!context.machines().syncs() && context.machine().restoredWhole()));
  }

  /** Sets the handler for a snapshot that cannot be read for a follower. */
  public void onUnreadable(BiConsumer<SnapshotMeta, Throwable> owner) {
    unreadable = owner;
  }

  void unreadable(SnapshotMeta meta, Throwable cause) {
    unreadable.accept(meta, cause);
  }

  /** Marks a snapshot as damaged. If it is the newest snapshot, the next request gets a new snapshot. */
  public void damaged(SnapshotMeta meta) {
    damagedAt = meta.lastIncludedIndex() == compaction.newest() ? meta.lastIncludedIndex() : damagedAt;
  }

  /** False if this server is known to take no snapshots. */
  public boolean isAble() {
    return taker.isAble();
  }

  /** True if this server has a snapshot, whether or not that snapshot is whole. */
  public boolean exist() {
    return compaction.newest() > 0;
  }

  /** Sets the work that must complete after a leader's snapshot is restored, before further entries are applied. */
  public void afterRestore(Supplier<Future<Void>> work) {
    afterRestore = work;
  }

  /** Whether the newest snapshot is known to be damaged. */
  public boolean isDamaged() {
    return damagedAt > 0;
  }

  /** Removes all entries that a snapshot covers, even those that a follower needs. */
  public void compactTo(SnapshotMeta meta) {
    compaction.compactTo(Math.min(meta.lastIncludedIndex(), core.lastApplied()));
    context.wake();
  }

  /**
   * Asks the {@link SnapshotPolicy}. Called between two commands, with the number of bytes applied so far.
   *
   * @return completes when the next command may be applied
   */
  public Future<?> takeIfDue(long bytes, Set<Veto> ofStateMachines) {
    appliedBytes = bytes;
    if (ofStateMachines.isEmpty()) {
      erasure.eraseHistoryIfDue();
    }
    Set<Reason> reasons = taker.reasons(bytes);
    if (taker.isAble() ? !reasons.isEmpty() : taker.requested() || taker.isWarningDue(bytes)) {
      followPolicy(reasons, ofStateMachines);
    }
    return taker.captured();
  }

  private void followPolicy(Set<Reason> reasons, Set<Veto> ofStateMachines) {
    Set<Veto> vetoes = withOwnVetoes(ofStateMachines);
    Optional<Decision> decision = SnapshotPolicy.decide(reasons, vetoes, taker.prefersWhole(appliedBytes));
    if (taker.isAble() && decision.isPresent()) {
      erasure.eraseHistoryIfDue();
      taker.begin(decision.get(), appliedBytes, core.lastApplied() == compaction.newest());
    } else if (!taker.isAble() && SnapshotPolicy.passes(Reason.REQUEST, vetoes)) {
      taker.refuse(appliedBytes);
    } else if (core.lastApplied() <= compaction.newest() && isWhole(compaction.newest())
      && SnapshotPolicy.passes(Reason.REQUEST, ofStateMachines)) {
      taker.giveNewest();
    }
  }

  private Set<Veto> withOwnVetoes(Set<Veto> ofStateMachines) {
    Set<Veto> vetoes = EnumSet.noneOf(Veto.class);
    vetoes.addAll(ofStateMachines);
    // a server that takes no snapshots refuses a request at once, instead of waiting for its store
    if (taker.isStoreBusy() && taker.isAble()) {
      vetoes.add(Veto.STORE_BUSY);
    }
    if (!core.snapshots().possibleHere() || core.lastApplied() < compaction.newest()) {
      vetoes.add(Veto.STATE_UNUSABLE);
    } else if (!core.snapshots().possible()) {
      vetoes.add(Veto.SKIP_UNLISTED);
    }
    if (core.lastApplied() == compaction.newest()) {
      vetoes.add(isWhole(compaction.newest()) ? Veto.NEWEST_IS_CURRENT : Veto.NO_NEW_ENTRIES);
    }
    return vetoes;
  }

  /**
   * Requests a snapshot that contains everything applied before this call. The snapshot begins between two commands.
   */
  public Future<SnapshotStore.Reader> request() {
    return taker.request();
  }

  /** True if {@link #takeIfDue} must be called even when there is no command to apply. */
  public boolean isDue() {
    return erasure.isHistoryDue() || taker.hasReasonWhileIdle(appliedBytes);
  }

  /** Fails the waiting requests for a snapshot. Their callers may retry later. */
  public void refuseRequests(String why) {
    if (taker.requested()) {
      taker.failRequests(RejectedException.overloaded(OverloadCause.UPGRADE, why));
    }
  }

  /** Fails the waiting requests for a snapshot, because the state machine has failed. */
  public void failRequests(Throwable cause) {
    taker.failRequests(cause);
  }

  /** Handles a chunk of the leader's snapshot. */
  public Future<InstallSnapshotResponse> receive(InstallSnapshot piece) {
    return replies.snapshot(call -> receiver.receive(call, piece));
  }

  @Override
  public void turn(Ready ready) {
    for (int i = 0; i < ready.installs().size(); i++) {
      sender.install(ready.installs().get(i));
    }
  }

  @Override
  public void abandon(String why) {
    failRequests(new RejectedException(RejectedException.Reason.STOPPED, why));
    ExceptionSafeCalls.run(taker::close);
    erasure.close();
  }

  /** Snapshots that this server is sending or receiving. */
  public List<SnapshotTransfer> transfers() {
    return Stream.concat(sender.transfers(), receiver.transfer().stream()).toList();
  }

  @Override
  public void tick(long now) {
    receiver.giveUpAfter(now, MAX_SILENCE_TIMEOUTS * context.options().getMaxElectionTimeout());
    sender.describe(conditions);
  }

  /** Called when the leader's snapshot has durably replaced the log. */
  public void replacedLog(SnapshotMeta meta) {
    compaction.replaced(meta);
  }

  /** Restores the state machine from the newest snapshot, and passes the index of its last entry to {@code done}. */
  public void restore(LongConsumer done) {
    Restore.run(context, progress -> {
      core.appliedState().restoreProgress(progress);
      context.wake();
    }, index -> {
      taker.stored(context.machine().restoredBytes(), true);
      context.demand("recording the stage of a repair", afterRestore, noted -> {
        done.accept(index);
        context.wake();
      }, "the restored state could not be made durable");
    }, cause -> {
      throw cause instanceof NodeFailedException failure ? failure
        : new NodeFailedException(Failures.message(cause), cause);
    });
  }
}
