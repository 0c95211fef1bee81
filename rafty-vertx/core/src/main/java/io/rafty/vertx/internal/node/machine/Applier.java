package io.rafty.vertx.internal.node.machine;

import io.rafty.vertx.internal.health.MemberReportBuilder;
import io.rafty.vertx.internal.health.PeerQuestion;
import io.rafty.vertx.internal.node.ApplyStopwatch;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.NodeLoopParticipant;
import io.rafty.vertx.internal.node.commands.CommandRouter;
import io.rafty.vertx.internal.node.commands.ForwardedResultCache;
import io.rafty.vertx.internal.node.commands.Proposals;
import io.rafty.vertx.internal.node.events.Inspection;
import io.rafty.vertx.internal.node.events.NodeEventPublisher;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.node.reads.Reads;
import io.rafty.vertx.internal.node.reads.WaitingEventReaders;
import io.rafty.vertx.internal.node.snapshots.SnapshotCoordinator;
import io.rafty.vertx.internal.node.snapshots.SnapshotPolicy.Veto;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.session.StateMachineApplyBatch;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Applies committed entries to the state machine, in order and one call at a time (Raft paper, section 5.3). Entries
 * come from memory if they are still there, otherwise from the log. Between two batches, other tasks on the event loop
 * get their turn.
 */
public final class Applier implements NodeLoopParticipant {

  /**
   * The most entries in one batch. A client sends its next command when it has its answer, so answers should not wait
   * for all the others: the followers then work on the next commands meanwhile. Not used where a write to the log is
   * slow: there, a write costs the same for one entry as for a thousand, and all next commands should share it.
   * The same goes for a state machine that takes batches.
   */
  private static final int AT_ONCE = 256;
  private static final int QUICK_WRITE_MILLIS = 2;

  private static final String APPLY = "apply() of the state machine";

  private final NodeContext context;
  private final RaftCore core;
  private final ForwardedResultCache localResults;
  private final CommandRouter commands;
  private final Proposals proposals;
  private final Reads reads;
  private final SnapshotCoordinator snapshots;
  private final NodeEventPublisher events;
  private final FailedMachine failedMachine;
  private final StateDigests digests;
  private final ReplicaDivergenceDetector check;
  private final AlarmScheduler alarms;
  private final StateMachineUpgradeDetector survey;
  private final KeyScopeSwitch keyScopes;
  private final KeyDigestSwitch keyDigests;
  private final FormatSwitchWriter formats;
  private final CatchUpNotifier catchUp;
  private final StateQuota quota;
  private final StateMachineParticipant participant;
  private final WaitingEventReaders feed;
  private final ApplyStopwatch stopwatch;
  private final BulkWork work;
  private final SessionMachine.Boundary batchEnds;
  private final ExceptionSafeCalls.ForEntry<EncodedEntryRange, Answer> applyOne;
  private Optional<Runnable> interruption = Optional.empty();
  private EncodedEntryList batch = EncodedEntryList.NONE;
  private int next;
  private long appliedTo;
  private long appliedBytes;
  private long appliedEntries;
  private long appliedCommands;
  /** The last entry in the restored state, if the log does not reach that far yet; otherwise 0. */
  private long ahead;
  private boolean busy;
  private boolean slowWrites = true;

  public Applier(NodeContext context, RaftCore core, ApplyStopwatch stopwatch, CommandRouter commands, Reads reads,
                 SnapshotCoordinator snapshots, NodeEventPublisher events, Inspection inspection, StateQuota quota,
                 StateMachineParticipant participant, long formatSwitchDelay) {
    this.context = context;
    this.core = core;
    this.localResults = new ForwardedResultCache(context, core, commands, inspection);
    this.commands = commands;
    this.proposals = commands.proposals();
    this.reads = reads;
    this.snapshots = snapshots;
    this.events = events;
    this.stopwatch = stopwatch;
    this.work = new BulkWork(context.env());
    this.failedMachine = new FailedMachine(context, core, this::machineFailed);
    this.catchUp = new CatchUpNotifier(context, core, events, participant);
    this.digests = new StateDigests(context);
    this.check = new ReplicaDivergenceDetector(context, core, digests, inspection, events, failedMachine, snapshots,
      participant::schemaIds, this::outvoted);
    this.alarms = new AlarmScheduler(context, core, commands);
    this.survey = new StateMachineUpgradeDetector(context, core, participant, inspection);
    this.keyScopes = new KeyScopeSwitch(context, core, inspection);
    this.keyDigests = new KeyDigestSwitch(context, core, commands, inspection);
    this.formats = new FormatSwitchWriter(context, core, inspection, formatSwitchDelay);
    this.feed = new WaitingEventReaders(context, core, commands, reads);
    this.quota = quota;
    this.participant = participant;
    this.appliedTo = core.lastApplied();
    this.applyOne = context.machine()::apply;
    this.batchEnds = (run, index) -> failedMachine.parts(index) || digests.dueBefore(run, index);
    commands.postponeWhile(survey::isStarting);
    commands.checkKeyFormsWith(this::checkKeyForm);
    context.machine().onPassedOver(core.appliedState().skipped()::passedOver);
  }

  /** The node runs from now on. */
  public void begin() {
    failIfOutdated();
    if (context.machines().batches() && appliedTo < core.lastIndex()) {
      busy = true;
      failedMachine.recall(this::applyBatch);
    }
  }

  @Override
  public void turn(Ready ready) {
    failedMachine.settle();
    reads.settle();
    core.appliedState().delay(stopwatch.delay(core.appliedState().committedBacklog()));
    feed.watchLeader();
    if (!busy) {
      if (catchUp.applied(appliedTo)) {
        participant.applied();
      }
      feed.serve();
      failIfOutdated();
    }
    advance();
    // otherwise these get their turn at the end of the current batch
    if (!busy && (snapshots.isDue() || digests.wanted())) {
      endBatch();
    }
  }

  @Override
  public long deadline() {
    // with the participant's deadline, since a turn that only handles entries does not ask the participant
    return Math.min(Math.min(Math.min(check.deadline(), feed.deadline()), switchesDeadline()),
      Math.min(alarms.deadline(), Math.min(survey.deadline(), participant.deadline())));
  }

  private long switchesDeadline() {
    return Math.min(Math.min(keyScopes.deadline(), keyDigests.deadline()), formats.deadline());
  }

  /** Rejects a key whose form the sender has chosen without knowing an entry that is in the log by now. */
  private void checkKeyForm(Envelope command) {
    if (command.isKeyedUntilScoped()) {
      keyScopes.requireUnscoped();
    } else if (command.isKeyedBeforeSwitch()) {
      formats.requireNoSwitch();
    }
  }

  @Override
  public void tick(long now) {
    check.tick(now);
    alarms.tick(now);
    survey.tick(now);
    keyScopes.tick(now);
    keyDigests.tick(now);
    formats.tick(now);
    if (!busy) {
      quota.count();
      participant.tickBetweenCommands(now);
    }
    feed.tick(now);
  }

  @Override
  public void abandon(String why) {
    feed.abandon(why);
  }

  /** The readers of the state machines' events. */
  public WaitingEventReaders feed() {
    return feed;
  }

  /** Answers the leader, which compares the replicas. */
  public JsonObject compare(PeerQuestion.Comparison question) {
    return check.answer(question);
  }

  public void describe(MemberReportBuilder report) {
    check.describe(report);
  }

  /** A quiet cluster may not have a next command until all its servers are rolled back. */
  private void failIfOutdated() {
    if (context.machines().outdated().isPresent() && core.appliedState().failedAt() == 0) {
      failedMachine.begin(appliedTo + 1, appliedTo + 1, context.machines().outdated().get());
    }
  }

  /** The state machine has failed: fails all waiting requests. */
  private void machineFailed(Throwable cause) {
    String why = core.appliedState().refusal().getMessage()
      + (failedMachine.hasIncompatibleCode() ? "" : ". Cause: " + Failures.describe(cause));
    events.machineFailed(core.appliedState().failedAt(), cause);
    failRequests(why);
  }

  /** The state differs from the majority's: nobody gets another result from it. */
  private void outvoted() {
    localResults.dropAll();
    failRequests(core.appliedState().refusal().getMessage());
  }

  private void failRequests(String why) {
    proposals.abandon(why);
    reads.abandon(why);
    feed.abandon(why);
    snapshots.failRequests(core.appliedState().refusal());
    context.wake();
  }

  /** The last applied entry. While a result is being returned to its caller, the entry of that result. */
  public long appliedTo() {
    return appliedTo;
  }

  public long appliedEntries() {
    return appliedEntries;
  }

  /** A write to the log has taken so long. */
  public void written(long millis) {
    slowWrites = millis > QUICK_WRITE_MILLIS;
  }

  /** Applies the next entries, if there are any to apply. */
  private void advance() {
    if (ahead > 0 && ahead <= core.applicable()) {
      resumeAfter(ahead);
    } else if (!busy && appliedTo < core.applicable()) {
      busy = true;
      load();
    }
  }

  /** Between two batches, the state stands still for snapshots and digests. */
  private void endBatch() {
    Set<Veto> vetoes = EnumSet.noneOf(Veto.class);
    if (context.machines().outdated().isPresent()) {
      vetoes.add(Veto.OUTDATED_CODE);
    }
    if (context.machines().isAheadOf(core.lastApplied())) {
      vetoes.add(Veto.DATABASE_AHEAD);
    }
    participant.addVetoes(vetoes);
    if (vetoes.contains(Veto.SCHEMA_BLOCKS_ROLLBACK)) {
      participant.lastingSchemaObstacle().ifPresent(snapshots::refuseRequests);
    }
    boolean isStateTrusted = !vetoes.contains(Veto.OUTDATED_CODE) && !vetoes.contains(Veto.SCHEMA_UNCONFIRMED);
    if (!pausesFor(snapshots.takeIfDue(appliedBytes, vetoes)) && isStateTrusted) {
      pausesFor(digests.takeIfIdle(appliedTo));
    }
  }

  /** Returns true if the next command must wait for {@code other} work. */
  private boolean pausesFor(Future<?> other) {
    if (other.isComplete()) {
      return false;
    }
    busy = true;
    // commands wait as they do behind a slow one, so another server may have to lead
    stopwatch.begin();
    context.back(other, (done, failed) -> applyBatch());
    return true;
  }

  /** A leader's snapshot has replaced the log: restores the state from it, as soon as no command is being applied. */
  public void restore(SnapshotMeta meta) {
    snapshots.replacedLog(meta);
    if (failedMachine.lacksReachedVersion()) {
      // a restart would not help, so the server keeps voting, and restores the snapshot after its upgrade
      return;
    }
    failedMachine.refuseSnapshot();
    batch = EncodedEntryList.NONE;
    Runnable quietly = () -> {
      reads.applying();
      digests.forget();
      snapshots.restore(this::resumeAfter);
    };
    if (busy && ahead == 0) {
      interruption = Optional.of(quietly);
    } else {
      busy = true;
      ahead = 0;
      quietly.run();
    }
  }

  /**
   * The state machine has been restored to the state after entry {@code index}; the results of the commands up to there
   * are not known on this server. If the log does not reach {@code index} yet, nothing is applied until it does.
   */
  private void resumeAfter(long index) {
    ahead = index > core.applicable() ? index : 0;
    if (ahead == 0 && index > appliedTo) {
      appliedTo = index;
      proposals.skippedTo(index);
      core.appliedState().appliedTo(index);
    }
    catchUp.reset();
    if (ahead == 0) {
      catchUp.applied(appliedTo);
    }
    reads.applied(appliedTo);
    if (ahead == 0) {
      busy = false;
      feed.serve();
      failIfOutdated();
      stateChanged();
      advance();
    }
  }

  private void load() {
    Optional<EncodedEntryList> entries = core.appliedState().inMemory(appliedTo + 1);
    if (entries.isPresent()) {
      loaded(entries.get());
    } else {
      // commands wait for a slow read as they do for a slow command
      stopwatch.begin();
      context.readLog(appliedTo + 1, context.options().getMaxEntriesPerAppend(), this::loaded);
    }
  }

  private void loaded(List<LogEntry> entries) {
    if (interruption.isPresent()) {
      applyBatch();
      return;
    }
    if (entries.isEmpty() ? appliedTo < core.snapshots().baseIndex() : appliedTo >= core.applicable()) {
      // a leader's snapshot has replaced these entries, or the state machine was stopped while they were read
      stopwatch.end(appliedCommands);
      busy = false;
      return;
    }
    if (entries.isEmpty()) {
      throw new IllegalStateException("the log has no entry " + (appliedTo + 1) + ", which is committed");
    }
    boolean whole = slowWrites || context.machines().batches();
    long most = Math.min(whole ? Integer.MAX_VALUE : AT_ONCE, core.applicable() - appliedTo);
    batch = EncodedEntryList.of(entries).subList(0, (int) Math.min(entries.size(), most));
    Invariant.check(batch.firstIndex() == appliedTo + 1 && batch.lastIndex() == appliedTo + batch.size(),
      "the log returns contiguous entries", batch.firstIndex(), batch.lastIndex());
    next = 0;
    stopwatch.begin();
    applyBatch();
  }

  private void applyBatch() {
    // operators decide only between two calls of this method
    context.machine().passOver(core.appliedState().decided());
    long began = context.now();
    if (next < batch.size() && !work.begin(began)) {
      pause();
      return;
    }
    long first = appliedTo + 1;
    int position = next;
    Runnable rest = applyAtOnce();
    stopwatch.threadHeld(began, first, first + next - position - 1);
    // An operator may decide to skip an entry meanwhile: the protocol must know which ones are applied already.
    tellApplied();
    rest.run();
    commands.wakeIfQueueIsDue();
  }

  /**
   * Applies entries until one takes time, and returns what must follow. A loop, not a chain of Futures: a million
   * entries that complete at once would overflow the stack.
   */
  private Runnable applyAtOnce() {
    while (next < batch.size()) {
      EncodedEntryRange run = batch.runAt(next);
      for (long index = batch.firstIndex() + next; next < batch.size() && index <= run.lastIndex(); index++) {
        Optional<Runnable> pause = apply(run, index);
        if (pause.isPresent()) {
          return pause.get();
        }
      }
    }
    return this::finishBatch;
  }

  /** Applies the next entry, or begins to. Returns what must follow, unless that is the entry after it. */
  private Optional<Runnable> apply(EncodedEntryRange run, long index) {
    if (digests.dueBefore(run, index)) {
      Future<Void> taken = digests.takeBefore(index);
      if (!taken.isComplete()) {
        return Optional.of(() -> context.back(taken, done -> continueBatch(), never -> continueBatch()));
      }
    }
    if (context.machines().batches()) {
      Optional<StateMachineApplyBatch> together = context.machine().collect(batch, next, batchEnds);
      if (together.isPresent()) {
        return Optional.of(applyTogether(together.get()));
      }
    }
    next++;
    if (run.type() == EntryType.COMMAND) {
      return applyCommand(run, index);
    }
    if (run.type() == EntryType.NO_OP) {
      context.machine().commandCheck().onEntryWithoutCommand(run.entry(index));
    } else {
      core.appliedState().reached(run);
    }
    reached(run, index);
    answer(run, index, Answer.EMPTY);
    return Optional.empty();
  }

  private Optional<Runnable> applyCommand(EncodedEntryRange run, long index) {
    reads.applying();
    Future<Answer> result = ExceptionSafeCalls.call(applyOne, run, index);
    if (!result.succeeded()) {
      work.spend(1, run.length(index));
      return Optional.of(() -> await(run, index, result));
    }
    context.machine().settle();
    reached(run, index);
    answer(run, index, result.result());
    boolean hasTime = work.spend(1, run.length(index) + result.result().length());
    return hasTime || next == batch.size() ? Optional.empty() : Optional.of(this::pause);
  }

  private void yieldTurn() {
    context.later(this::continueBatch);
  }

  private void pause() {
    context.pause(work, () -> {
      continueBatch();
      // this is no turn of the node, and the callers' handlers run next
      events.publish();
      context.wakeForEntries();
    });
  }

  /** Passes consecutive commands to a state machine that takes them in one call. */
  private Runnable applyTogether(StateMachineApplyBatch together) {
    EncodedEntryList entries = batch.subList(next, next + together.size());
    next += entries.size();
    long last = entries.lastIndex();
    reads.applying();
    stopwatch.batchCalled();
    Future<Void> applied = context.watch(APPLY, ExceptionSafeCalls.call(together::apply));
    work.spend(entries.size(), 0);
    // a turn of its own for a batch that completes at once, or two state machines in turns would overflow the stack
    Runnable then = applied.isComplete() ? this::yieldTurn : this::continueBatch;
    return () -> context.back(applied, done -> {
      List<Answer> answers = together.finish();
      core.appliedState().appliedTo(last);
      events.publish();
      for (int i = 0; i < entries.size(); i++) {
        reached(entries.runAt(i), entries.firstIndex() + i);
        answer(entries.runAt(i), entries.firstIndex() + i, answers.get(i));
      }
      then.run();
    }, cause -> failed(together.firstCommand(), together.lastCommand(), cause));
  }

  private void finishBatch() {
    stopwatch.end(appliedCommands);
    batch = EncodedEntryList.NONE;
    next = 0;
    if (interruption.isPresent()) {
      Runnable task = interruption.get();
      interruption = Optional.empty();
      task.run();
      return;
    }
    busy = false;
    failIfOutdated();
    alarms.look();
    survey.look();
    long switchesDue = switchesDeadline();
    if (switchesDue != Long.MAX_VALUE && switchesDue <= context.now()) {
      context.wake();
    }
    stateChanged();
    feed.serve();
    endBatch();
    if (appliedTo < core.applicable()) {
      context.wakeForEntries();
    }
  }

  /** Called after a batch of entries was applied, or a snapshot was restored. */
  private void stateChanged() {
    commands.transactions().applied();
    quota.count();
    participant.applied();
  }

  private void tellApplied() {
    if (appliedTo > core.lastApplied()) {
      core.appliedState().appliedTo(appliedTo);
    }
  }

  private void await(EncodedEntryRange run, long index, Future<Answer> result) {
    context.back(context.watch(APPLY, result), given -> {
      context.machine().settle();
      reached(run, index);
      core.appliedState().appliedTo(appliedTo);
      events.publish();
      answer(run, index, given);
      continueBatch();
    }, cause -> failed(index, index, cause));
  }

  private void failed(long first, long last, Throwable cause) {
    failedMachine.begin(first, last, cause);
    if (interruption.isPresent()) {
      failedMachine.refuseSnapshot();
    }
  }

  /** Continues after a pause. An operator may have asked to skip an entry meanwhile: the batch ends before it. */
  private void continueBatch() {
    if (localResults.isFull()) {
      localResults.makeRoom(this::continueBatch);
      return;
    }
    stopwatch.reached(appliedCommands);
    long left = Math.max(0, core.applicable() - appliedTo);
    if (batch.size() - next > left) {
      batch = batch.subList(0, next + (int) left);
    }
    applyBatch();
  }

  private void reached(EncodedEntryRange run, long index) {
    if (index != appliedTo + 1) {
      throw new IllegalStateException("entry " + index + " was about to be applied after " + appliedTo);
    }
    appliedTo = index;
    appliedBytes += LogEntry.OVERHEAD + run.length(index);
    appliedEntries++;
    appliedCommands += run.type() == EntryType.COMMAND ? 1 : 0;
    catchUp.applied(index);
  }

  private void answer(EncodedEntryRange run, long index, Answer result) {
    proposals.applied(index, run.term(), result);
    localResults.applied(run, index, result);
    reads.applied(index);
  }
}
