package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.limits.StateQuota;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionMachine;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Completable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The commands that a leader appends to its log in one turn. Whether a command is admitted depends on the commands that
 * precede it in the batch.
 */
public final class LeaderAppendBatch {

  private final NodeContext context;
  private final SessionMachine machine;
  private final RaftCore core;
  private final RequestLimits limits;
  private final LogBacklog logBacklog;
  private final BulkWork work;
  private final Proposals proposals;
  private final StateQuota quota;
  private final CommandSequencer sequencer;
  private BooleanSupplier postponed = () -> false;
  private Consumer<Envelope> keyFormCheck = _ -> { };
  private List<Envelope> admitted = List.of();
  /**
   * The rejections, which are delivered only after the batch has ended, because a caller may react to a rejection at
   * once.
   */
  private List<Runnable> rejections = List.of();
  private long now;
  private long time;
  private long index;
  private long waiting;

  LeaderAppendBatch(NodeContext context, RaftCore core, RequestLimits limits, LogBacklog logBacklog,
                    Proposals proposals, StateQuota quota, CommandSequencer sequencer) {
    this.context = context;
    this.machine = context.machine();
    this.core = core;
    this.limits = limits;
    this.logBacklog = logBacklog;
    this.work = new BulkWork(context.env());
    this.proposals = proposals;
    this.quota = quota;
    this.sequencer = sequencer;
  }

  void postponeWhile(BooleanSupplier starting) {
    postponed = starting;
  }

  void checkKeyFormsWith(Consumer<Envelope> check) {
    keyFormCheck = check;
  }

  /** Begins a batch whose entries get that cluster time. */
  void begin(long beganAt, long clusterTime, int expectedSize) {
    context.setInBatch(true);
    now = beganAt;
    time = clusterTime;
    work.begin(beganAt);
    index = core.lastIndex();
    waiting = core.uncommittedBytes();
    admitted = new ArrayList<>(expectedSize);
    rejections = new ArrayList<>();
    quota.update(beganAt);
  }

  /** The cluster time of the entries in this batch. */
  public long time() {
    return time;
  }

  /** The index of the entry that is added next. */
  public long nextIndex() {
    return index + 1;
  }

  /** True if the log can take another command now. If it cannot, a turn is scheduled as soon as it has room again. */
  boolean hasRoom() {
    return core.appliedState().failedAt() > 0 || logBacklog.hasRoomBehind(backlog());
  }

  /** How long the next command may take to be committed and applied. */
  long estimatedMillis() {
    return logBacklog.estimatedMillis(backlog());
  }

  /** The time budget for checking and evaluating the commands. */
  public BulkWork work() {
    return work;
  }

  /** The number of entries that are not applied yet, including the entries of this batch. */
  private long backlog() {
    return core.appliedState().backlog() + admitted.size();
  }

  /** Returns true if the command may enter the log now, and otherwise rejects it. */
  boolean admits(CommandBatcher.Command command) {
    Envelope envelope = command.envelope();
    try {
      // check the limits first, so that a command is not decoded only to be rejected
      core.admit();
      sequencer.check(envelope);
      limits.admitEntry(envelope, waiting);
      quota.admit(envelope);
      Optional<Answer> refusal = refusal(envelope);
      if (refusal.isPresent()) {
        refuse(command.handler(), refusal.get());
        return false;
      }
      return true;
    } catch (RejectedException e) {
      reject(command, e);
      return false;
    }
  }

  /** Responds to a command that does not enter the log, at the end of the batch. */
  public void refuse(Completable<Answer> handler, Answer refusal) {
    rejections.add(() -> handler.succeed(refusal));
  }

  void reject(CommandBatcher.Command command, RejectedException why) {
    sequencer.rejected(now, command.envelope(), why);
    rejections.add(() -> command.handler().fail(why));
  }

  /**
   * Returns the refusal of an invalid command. A refusal is final only once all entries of earlier leaders are applied,
   * because an earlier leader with a newer version may have accepted the same command.
   */
  private Optional<Answer> refusal(Envelope envelope) {
    if (postponed.getAsBoolean()) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still asking the members for their versions: retry"
        + " a little later");
    }
    if (envelope.isKeyed()) {
      keyFormCheck.accept(envelope);
    }
    Optional<Answer> refusal = machine.commandCheck().refusal(envelope);
    if (refusal.isPresent() && core.appliedState().failedAt() > 0) {
      throw core.appliedState().refusal();
    }
    if (refusal.isPresent() && !machine.commandCheck().hasOpened(core.term())) {
      throw new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    return refusal.isPresent() ? refusal : quota.keys().refusal(now, envelope, index - core.lastApplied());
  }

  /** Adds the next entry; {@code handler} gets its answer. */
  public void add(Envelope envelope, long deadline, Completable<Answer> handler) {
    sequencer.appended(envelope, nextIndex());
    admitted.add(envelope.stamp(time));
    proposals.add(++index, core.term(), deadline, handler);
    quota.keys().appended(envelope, index);
    logBacklog.appended(now, core.term(), index, waiting == 0);
    waiting += LogEntry.OVERHEAD + envelope.length();
  }

  /** Ends the batch, and then delivers the rejections. The handler of a rejection may already begin the next batch. */
  void propose() {
    if (!admitted.isEmpty()) {
      long last = core.propose(now, admitted) + admitted.size() - 1;
      Invariant.check(last == index, "callers wait for the entries of their commands", index, last);
    }
    context.setInBatch(false);
    List<Runnable> rejected = rejections;
    admitted = List.of();
    rejections = List.of();
    rejected.forEach(Runnable::run);
  }
}
