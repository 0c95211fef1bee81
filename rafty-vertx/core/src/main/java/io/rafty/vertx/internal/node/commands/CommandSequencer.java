package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.Deadlines;
import io.rafty.vertx.internal.node.admission.RequestLimits;
import io.rafty.vertx.internal.node.commands.CommandBatcher.Command;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader append the {@link Envelope#isOrdered ordered} commands of each session in the order of their numbers.
 * The guarantee rests on {@link #check} alone, which rejects a late command just before the log. Everything else keeps
 * commands from becoming late: {@link #arrive} holds an early command, and a rejection that the sender will retry
 * extends to the commands behind it.
 *
 * <p>Nothing here is replicated. A new leader applies the entries that it has inherited, and then reads from the
 * session table how far each session has come.
 */
final class CommandSequencer {

  /** Takes the commands in their order. It must not call the sequencer. */
  interface Receiver {
    void take(long now, Command command);
  }

  private final NodeContext context;
  private final RaftCore core;
  private final Receiver receiver;
  private final Map<SessionId, Sender> senders = new LinkedHashMap<>();
  /** The held commands in the order of their arrival. Those that have left are removed once they come first. */
  private final Deque<Held> byArrival = new ArrayDeque<>();
  /** Delivered in the next turn, because a caller may react to a rejection at once. */
  private final Deque<Runnable> rejections = new ArrayDeque<>();
  /** Saves most lookups: a command needs its sender three times, and the next command often has the same sender. */
  private @Nullable Sender latest;
  private int heldCommands;
  /** The term in which this server leads; 0 if it does not lead. */
  private long term;
  private boolean hasAppliedInherited;
  private long nextSweepAt = Long.MIN_VALUE;

  CommandSequencer(NodeContext context, RaftCore core, Receiver receiver) {
    this.context = context;
    this.core = core;
    this.receiver = receiver;
  }

  /** The number of commands that this class has yet to pass on or reject. */
  int size() {
    return heldCommands + rejections.size();
  }

  /** Passes a command on, now or after its predecessor. */
  void arrive(long now, Command command) {
    Envelope envelope = command.envelope();
    if (!applies(envelope)) {
      receiver.take(now, command);
      return;
    }
    Sender sender = senderOf(envelope);
    if (hasAppliedInherited && sender.isNext(envelope)) {
      pass(sender, envelope.lowest() - 1);
      receiver.take(now, command);
      pass(sender, envelope.number());
    } else if (hasAppliedInherited && isUrgent(envelope)) {
      skip(now, sender, envelope);
      envelope.unordered();
      receiver.take(now, command);
    } else if (sender.isBehindOverdueGap(envelope)) {
      reject(command, missingPredecessor());
    } else {
      hold(now, sender, envelope, command);
    }
  }

  /** Lets the successors of a command go on without it, as soon as its predecessor has come. */
  private void skip(long now, Sender sender, Envelope envelope) {
    if (hasAppliedInherited && sender.isNext(envelope)) {
      pass(sender, envelope.number());
    } else {
      hold(now, sender, envelope, null);
    }
  }

  private void hold(long now, Sender sender, Envelope envelope, @Nullable Command command) {
    long timeoutAt = now + context.options().getMaxElectionTimeout();
    Held held = new Held(sender, envelope, command, command == null ? timeoutAt
      : Math.min(timeoutAt, command.deadline() - Deadlines.marginMillis(context.options())));
    heldCommands += command == null ? 0 : 1;
    sender.held.add(held);
    byArrival.add(held);
    pass(sender, envelope.lowest() - 1);
    // the turn sets the timer
    context.wakeForEntries();
  }

  /** Notes that no command up to that number is missing, and passes on the commands that have waited for that. */
  private void pass(Sender sender, long number) {
    sender.passed = Math.max(sender.passed, number);
    while (hasAppliedInherited && !sender.held.isEmpty() && sender.held.element().predecessor <= sender.passed) {
      Held next = sender.held.remove();
      sender.passed = Math.max(sender.passed, next.number);
      next.leave(command -> receiver.take(context.now(), command));
    }
  }

  /**
   * Throws a {@link RejectedException} unless the command may be the next entry. An urgent command always may, and
   * gives up its order for that.
   */
  void check(Envelope envelope) {
    if (!applies(envelope)) {
      return;
    }
    Sender sender = senderOf(envelope);
    RejectedException objection = !hasAppliedInherited ? stillApplying()
      : sender.awaitsRetryBefore(envelope) ? sender.retryCause
      : isLate(sender, envelope) ? RejectedException.overloaded(OverloadCause.OVERTAKEN, "a later command of the same"
        + " node or client has overtaken this command. Send it again if the order does not matter") : null;
    if (objection == null) {
      sender.forgetRetriesUpTo(envelope.number());
    } else if (isUrgent(envelope)) {
      envelope.unordered();
    } else {
      throw objection;
    }
  }

  /**
   * True if the command would take effect after a later one. To be in the log is not enough for the later one: its
   * entry may have been void, or its session may have expired.
   */
  private boolean isLate(Sender sender, Envelope envelope) {
    long number = envelope.number();
    if (number > sender.highestAppended) {
      return false;
    }
    sender.unapplied.removeUpTo(core.lastApplied());
    return !sender.unapplied.contains(number) && !context.machine().isDuplicate(envelope)
      && number < Math.max(sender.unapplied.highest(), context.machine().highestNumber(envelope.session()));
  }

  /** Called when a command becomes the entry at {@code index}. */
  void appended(Envelope envelope, long index) {
    if (!applies(envelope)) {
      return;
    }
    Sender sender = senderOf(envelope);
    long number = envelope.number();
    sender.unapplied.removeUpTo(core.lastApplied());
    if (number > sender.highestAppended
      || (number > sender.unapplied.highest() && !context.machine().isDuplicate(envelope))) {
      sender.unapplied.add(number, index);
    }
    sender.highestAppended = Math.max(sender.highestAppended, number);
    pass(sender, number);
  }

  /** Called when this server rejects a command, before or after {@link #arrive}. */
  void rejected(long now, Envelope envelope, RejectedException why) {
    if (!applies(envelope)) {
      return;
    }
    Sender sender = senderOf(envelope);
    boolean willBeRetried = why.reason() == Reason.TRANSFERRING || why.reason() == Reason.NO_LEADER
      || (why.isCausedByLoad() && envelope.isRetriedUnderLoad());
    if (willBeRetried && envelope.number() > sender.highestAppended) {
      sender.awaitedRetries.add(envelope.number());
      sender.retryCause = why;
      sender.passed = Math.min(sender.passed, envelope.number() - 1);
      // held commands must not use up the room that the retry needs
      rejectHeld(sender, why);
    } else {
      sender.awaitedRetries.remove(envelope.number());
      skip(now, sender, envelope);
    }
  }

  private void rejectHeld(Sender sender, RejectedException why) {
    while (!sender.held.isEmpty()) {
      sender.held.remove().leave(command -> reject(command, why));
    }
  }

  private void reject(Command command, RejectedException why) {
    rejections.add(() -> command.handler().fail(why));
    context.wakeForEntries();
  }

  /** A leader whose state machine has failed rejects all commands, and may never apply what it has inherited. */
  private boolean applies(Envelope envelope) {
    if (!envelope.isOrdered()) {
      return false;
    }
    watchLeadership();
    return term != 0 && core.appliedState().failedAt() == 0;
  }

  private boolean isUrgent(Envelope envelope) {
    return RequestLimits.mayBeUrgent(envelope.command().length()) && context.machine().isUrgent(envelope);
  }

  private Sender senderOf(Envelope envelope) {
    if (latest != null && envelope.isNumberedIn(latest.session)) {
      return latest;
    }
    Sender sender = senders.get(envelope.session());
    if (sender == null) {
      sender = new Sender(envelope.session());
      senders.put(sender.session, sender);
      if (hasAppliedInherited) {
        readSessionTable(sender);
      }
    }
    sender.wasUsed = true;
    latest = sender;
    return sender;
  }

  private void readSessionTable(Sender sender) {
    sender.highestAppended = context.machine().highestNumber(sender.session);
    pass(sender, sender.highestAppended);
  }

  /** True if held commands need a turn, because of the entries that were applied or because the leadership is lost. */
  boolean isDue() {
    return heldCommands > 0
      && (!core.isLeader() || core.appliedState().failedAt() > 0 || (!hasAppliedInherited && isInheritedApplied()));
  }

  private boolean isInheritedApplied() {
    return context.machine().commandCheck().hasOpened(core.term());
  }

  private void watchLeadership() {
    long leading = core.isLeader() ? core.term() : 0;
    if (term != leading) {
      term = leading;
      hasAppliedInherited = false;
      forgetSenders(new RejectedException(Reason.NO_LEADER, "the leader has changed: retry a little later"));
    }
    if (term != 0 && !hasAppliedInherited && isInheritedApplied()) {
      hasAppliedInherited = true;
      senders.values().forEach(this::readSessionTable);
    }
  }

  private void forgetSenders(RejectedException why) {
    senders.values().forEach(sender -> rejectHeld(sender, why));
    senders.clear();
    latest = null;
    byArrival.clear();
  }

  /** Passes on or rejects the commands whose wait is over. */
  void beforeTurn() {
    watchLeadership();
    if (heldCommands > 0 && core.appliedState().failedAt() > 0) {
      forgetSenders(core.appliedState().refusal());
    }
    while (!byArrival.isEmpty() && (byArrival.element().hasLeft || byArrival.element().deadline <= context.now())) {
      Held oldest = byArrival.remove();
      if (!oldest.hasLeft && hasAppliedInherited) {
        oldest.sender.noteOverdueGap();
        rejectHeld(oldest.sender, missingPredecessor());
      } else if (!oldest.hasLeft) {
        rejectHeld(oldest.sender, stillApplying());
      }
    }
    deliverRejections();
  }

  private static RejectedException missingPredecessor() {
    return new RejectedException(Reason.NO_LEADER,
      "an earlier command of the same node or client has not reached the leader: retry a little later");
  }

  private static RejectedException stillApplying() {
    return new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
  }

  private void deliverRejections() {
    while (!rejections.isEmpty()) {
      rejections.remove().run();
    }
  }

  long deadline() {
    return byArrival.isEmpty() ? Long.MAX_VALUE : byArrival.element().deadline;
  }

  /** Forgets the senders that have been silent for a whole request timeout. The session table knows enough of them. */
  void tick(long now) {
    if (now >= nextSweepAt) {
      nextSweepAt = now + context.options().getRequestTimeout();
      senders.values().forEach(sender -> sender.unapplied.removeUpTo(core.lastApplied()));
      senders.values().removeIf(sender -> !sender.wasUsed && sender.held.isEmpty() && sender.unapplied.highest() == 0);
      senders.values().forEach(sender -> sender.wasUsed = false);
      latest = null;
    }
  }

  /** Rejects all held commands, because the node is about to stop. */
  void abandon(String why) {
    forgetSenders(new RejectedException(Reason.STOPPED, why));
    deliverRejections();
  }

  /** What this leader knows of one session. */
  private static final class Sender {

    private final SessionId session;
    private final Queue<Held> held = new PriorityQueue<>(1, Comparator.comparingLong(each -> each.number));
    private final UnappliedNumbers unapplied = new UnappliedNumbers();
    /** The commands that this leader has rejected, and that their sender will send again. */
    private final NavigableSet<Long> awaitedRetries = new TreeSet<>();
    private @Nullable RejectedException retryCause;
    /** No command up to this number is missing. */
    private long passed;
    /** No ordered command with a higher number is in the log. */
    private long highestAppended;
    /** The value of {@link #passed} when the last wait has timed out, and the highest number that was held then. */
    private long overdueAfter = -1;
    private long highestOverdue;
    private boolean wasUsed;

    private Sender(SessionId session) {
      this.session = session;
    }

    private void noteOverdueGap() {
      overdueAfter = passed;
      highestOverdue = held.stream().mapToLong(each -> each.number).max().orElse(0);
    }

    /**
     * True if the command must not be held. If a transport has few connections, held commands occupy all of them, while
     * the retry of the missing command is queued behind the remaining commands. The commands that were already held
     * come back together with that retry, so they may wait for it again.
     */
    private boolean isBehindOverdueGap(Envelope envelope) {
      return passed == overdueAfter && envelope.lowest() - 1 <= passed && envelope.number() > highestOverdue;
    }

    private boolean isNext(Envelope envelope) {
      return envelope.predecessor() <= passed;
    }

    private boolean awaitsRetryBefore(Envelope envelope) {
      Long retry = awaitedRetries.isEmpty() ? null : awaitedRetries.floor(envelope.predecessor());
      return retry != null && retry >= envelope.lowest();
    }

    private void forgetRetriesUpTo(long number) {
      while (!awaitedRetries.isEmpty() && awaitedRetries.first() <= number) {
        awaitedRetries.pollFirst();
      }
    }
  }

  /** An early command, or only its number if the command was rejected or has gone ahead. */
  private final class Held {

    private final Sender sender;
    private final long number;
    private final long predecessor;
    private final long deadline;
    private @Nullable Command command;
    private boolean hasLeft;

    private Held(Sender sender, Envelope envelope, @Nullable Command command, long deadline) {
      this.sender = sender;
      this.number = envelope.number();
      this.predecessor = envelope.predecessor();
      this.command = command;
      this.deadline = deadline;
    }

    private void leave(Consumer<Command> to) {
      hasLeft = true;
      if (command != null) {
        heldCommands--;
        to.accept(command);
        command = null;
      }
    }
  }
}
