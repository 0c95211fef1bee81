package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.node.admission.Deadlines;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands of a leader that cannot enter its log yet, in their order. They wait while the log has enough work for
 * the state machine, and while the event loop has no time for them. Commands whose handlers run on the leader also
 * wait until the {@link UncommittedTransactions} allow that.
 */
final class AdmissionQueue {

  private final NodeContext context;
  private final RaftCore core;
  private final LeaderAppendBatch batch;
  private final UncommittedTransactions transactions;
  private final BulkWork work;
  private final ResentCommandDeduplicator resent = new ResentCommandDeduplicator();
  private final Deque<Waiting> queue = new ArrayDeque<>();
  /** The commands whose entries were void, that is, were applied without effect. They run again before the queue. */
  private final Deque<Waiting> voided = new ArrayDeque<>();

  AdmissionQueue(NodeContext context, RaftCore core, LeaderAppendBatch batch, UncommittedTransactions transactions) {
    this.context = context;
    this.core = core;
    this.batch = batch;
    this.transactions = transactions;
    this.work = batch.work();
  }

  int size() {
    return queue.size() + voided.size();
  }

  /**
   * Adds commands to the batch or, if they must wait, to the queue. Rejects the commands that have too little time
   * left.
   */
  void submit(long now, List<CommandBatcher.Command> commands) {
    for (CommandBatcher.Command command : commands) {
      if (size() > 0 || transactions.evaluatesAny() || !work.hasTime() || !batch.hasRoom()
        || Deadlines.isTooLate(context.options(), command.deadline() - now, 0)) {
        enqueue(now, command);
        continue;
      }
      if (batch.admits(command)) {
        batch.add(command.envelope(), command.deadline(), command.handler());
      }
      work.spend(1, command.envelope().length());
    }
    release(now);
  }

  private void enqueue(long now, CommandBatcher.Command command) {
    if (resent.joinsOriginal(command)) {
      return;
    }
    // Only the head of the queue is checked for its deadline. A command that has already waited elsewhere is therefore
    // checked now, or it would time out unnoticed behind commands with later deadlines.
    if (queue.isEmpty() || command.deadline() >= queue.getLast().command.deadline()
      || !rejectIfLate(command, now, now, now - oldest().since)) {
      queue.add(new Waiting(resent.asOriginal(command), now));
    }
  }

  private Waiting oldest() {
    return voided.isEmpty() ? queue.element() : voided.element();
  }

  /** Removes and returns all commands. None of them has taken effect. */
  List<CommandBatcher.Command> removeAll() {
    List<CommandBatcher.Command> all = Stream.concat(voided.stream(), queue.stream()).map(each -> each.command)
      .toList();
    voided.clear();
    queue.clear();
    return all;
  }

  /** True if a waiting command can go on, or must be rejected. */
  boolean isDue(long now) {
    return size() > 0 && (!core.isLeader() || now >= deadline()
      || (!work.isWaiting() && batch.hasRoom() && (!transactions.evaluatesAny() || canEvaluate())));
  }

  /** True if commands wait because the event loop has had no time for them. */
  boolean needsPause() {
    return size() > 0 && !work.hasTime();
  }

  /**
   * True if handlers may run now. After an entry was void, the entries behind it will be void too. Their commands must
   * return to this queue first, so that no later command overtakes them.
   */
  private boolean canEvaluate() {
    return transactions.isReady() && (voided.isEmpty() || transactions.isCaughtUp());
  }

  /**
   * When the oldest command must be rejected. There is no deadline during a pause, because the commands are checked
   * when the pause ends.
   */
  long deadline() {
    return size() == 0 || work.isWaiting() ? Long.MAX_VALUE
      : oldest().command.deadline() - Deadlines.marginMillis(context.options());
  }

  /** Moves the commands that can proceed now from the queue to the batch. */
  private void release(long now) {
    if (size() == 0) {
      return;
    }
    while (!voided.isEmpty() && (transactions.isCaughtUp() || now >= deadline())) {
      queue.addFirst(voided.removeLast());
    }
    try {
      boolean more = voided.isEmpty();
      while (more && !queue.isEmpty() && work.hasTime()) {
        more = releaseFirst(work.now());
      }
    } finally {
      transactions.endBatch();
    }
  }

  /** Moves the first command to the batch, or rejects it. Returns false if that command must wait. */
  private boolean releaseFirst(long now) {
    Waiting first = queue.element();
    boolean evaluated = transactions.evaluates(first.command.envelope().machine());
    long estimate = batch.hasRoom() ? batch.estimatedMillis() : 0;
    // a late command that is urgent is not rejected, and enters the log even if the log has no room
    boolean overdue = Deadlines.isTooLate(context.options(), first.command.deadline() - now, estimate);
    if (overdue && rejectIfLate(first.command, now, first.since, estimate)) {
      queue.remove();
      work.spend(1, 0);
    } else if ((!overdue && !batch.hasRoom()) || (evaluated && !transactions.isReady())) {
      return false;
    } else if (!batch.admits(first.command)) {
      work.spend(1, queue.remove().command.envelope().length());
    } else if (evaluated && !transactions.isReady()) {
      // decoding the command has run a constructor or codec that queries a service, which undoes uncommitted writes
      return false;
    } else if (evaluated) {
      evaluate(now, first);
      work.spendTimed(first.command.envelope().length());
    } else {
      batch.add(queue.remove().command.envelope(), first.command.deadline(), first.command.handler());
      work.spend(1, first.command.envelope().length());
    }
    return true;
  }

  /** Rejects the command if it has too little time left and is not urgent. Returns true if the command was rejected. */
  private boolean rejectIfLate(CommandBatcher.Command command, long now, long since, long estimatedMillis) {
    long left = command.deadline() - now;
    boolean evaluated = transactions.evaluates(command.envelope().machine());
    if (!Deadlines.isTooLate(context.options(), left, estimatedMillis)
      || (!evaluated && context.machine().isUrgent(command.envelope()))) {
      return false;
    }
    batch.reject(command, (evaluated ? transactions.whyDelayed(now, since) : Optional.<RejectedException>empty())
      .orElseGet(() -> Deadlines.tooLate(context.options(), left)));
    return true;
  }

  private void evaluate(long now, Waiting first) {
    try {
      if (transactions.evaluate(now, first.command.envelope(), first.since, first.command.deadline(), first, batch)) {
        queue.remove();
      }
    } catch (RejectedException later) {
      batch.reject(queue.remove().command, later);
    }
  }

  /**
   * A waiting command. It also receives the answer to its entry, so that it can be queued again if the entry is void.
   */
  private final class Waiting implements Completable<Answer> {

    private final CommandBatcher.Command command;
    private final long since;

    private Waiting(CommandBatcher.Command command, long since) {
      this.command = command;
      this.since = since;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void complete(Answer answer, Throwable failure) {
      if (answer == Answer.VOID) {
        voided.add(this);
        context.wakeForEntries();
      } else {
        command.handler().complete(answer, failure);
      }
    }
  }
}
