package io.rafty.vertx.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.session.Answer;
import io.rafty.vertx.session.EvaluationBatch;
import io.rafty.vertx.transaction.Evaluation;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The queue of a leader whose handlers run before the log. A batch is evaluated only on a state that has all earlier
 * entries, so commands wait here while the previous batch is committed. Commands for other state machines wait behind
 * them, because all commands of a caller keep their order.
 */
final class TransactionQueue {

  private static final int MAX_ENTRIES = 4096;
  private static final int MAX_BYTES = 2 << 20;
  /** The handlers of a batch get this fraction of the heartbeat interval, so that heartbeats go out in time. */
  private static final int BATCHES_PER_HEARTBEAT = 5;

  private final NodeContext context;
  private final RaftCore core;
  private final HandlerFailureReporter failures;
  private final Deque<Waiting> queue = new ArrayDeque<>();
  /** Commands whose entries were void, in their order. They come before the queue. */
  private final Deque<Waiting> voided = new ArrayDeque<>();
  /** The last entry that this server has evaluated. */
  private long lastTerm;
  private long lastIndex;

  TransactionQueue(NodeContext context, RaftCore core, HandlerFailureReporter failures) {
    this.context = context;
    this.core = core;
    this.failures = failures;
  }

  boolean isUsed() {
    return !context.machines().transactional().isEmpty();
  }

  int size() {
    return queue.size() + voided.size();
  }

  void hold(long now, List<CommandBatcher.Command> commands) {
    // the other half of the timeout is for the commit
    long deadline = now + context.options().getRequestTimeout() / 2;
    commands.forEach(command -> queue.add(new Waiting(command, deadline)));
  }

  /** Returns all commands, none of which has taken effect. */
  List<CommandBatcher.Command> removeAll() {
    List<CommandBatcher.Command> all = Stream.concat(voided.stream(), queue.stream()).map(each -> each.command)
      .toList();
    voided.clear();
    queue.clear();
    return all;
  }

  /** True if a waiting command can go on, or must be rejected. */
  boolean isDue(long now) {
    return size() > 0 && (!core.isLeader() || isStateCurrent() || now >= deadline());
  }

  /** A failed state machine counts too: it lets the commands be rejected at once. */
  private boolean isStateCurrent() {
    return core.appliedState().failedAt() > 0 || (context.machine().commandCheck().hasOpened(core.term())
      && (lastTerm != core.term() || core.lastApplied() >= lastIndex));
  }

  long deadline() {
    return !voided.isEmpty() ? voided.element().deadline : queue.isEmpty() ? Long.MAX_VALUE : queue.element().deadline;
  }

  void tick(long now) {
    failures.tick(now);
  }

  /** Adds the commands to the batch that can go on now. */
  void release(long now, EntryBatch batch) {
    if (size() == 0) {
      return;
    }
    boolean current = isStateCurrent();
    // the rest of a void batch is still to come, and must not overtake
    while (!voided.isEmpty() && (current || now >= deadline())) {
      queue.addFirst(voided.removeLast());
    }
    long end = now + Math.max(1, context.options().getHeartbeatInterval() / BATCHES_PER_HEARTBEAT);
    long bytes = 0;
    int entries = 0;
    try (EvaluationBatch evaluations = new EvaluationBatch(context.machine(), batch.time(),
      context.options().getMaxCommandBytes(), () -> context.now() < end)) {
      while (!queue.isEmpty() && voided.isEmpty()) {
        Waiting next = queue.element();
        boolean transactional = context.machines().isTransactional(next.command.envelope().machine());
        if (now >= next.deadline) {
          batch.reject(queue.remove().command, waitedTooLong());
        } else if (transactional
          && (!current || entries == MAX_ENTRIES || bytes >= MAX_BYTES || (entries > 0 && context.now() >= end))) {
          return;
        } else if (!batch.admits(next.command)) {
          queue.remove();
        } else if (transactional) {
          bytes += evaluate(evaluations, batch);
          entries++;
        } else {
          batch.add(queue.remove().command.envelope(), next.command.handler());
        }
      }
    }
  }

  /** Evaluates a due timer or else the first command, and returns the size of its entry. */
  private int evaluate(EvaluationBatch evaluations, EntryBatch batch) {
    String machine = queue.element().command.envelope().machine();
    if (evaluations.hasDueTimer(machine)) {
      EvaluationBatch.Evaluated timer = evaluations.scheduled(machine, batch.nextIndex());
      Optional<Evaluation.Bug> bug = timer.bug();
      return timer.rejection().isPresent() ? 0 : add(batch, timer, (answer, failure) ->
        bug.filter(any -> failure == null && answer != Answer.VOID).ifPresent(own -> failures.failed(machine, own)));
    }
    Waiting first = queue.remove();
    EvaluationBatch.Evaluated command = evaluations.command(first.command.envelope(), batch.nextIndex());
    if (command.rejection().isPresent()) {
      batch.reject(first.command, command.rejection().get());
      return 0;
    }
    first.bug = command.bug();
    return add(batch, command, first);
  }

  private int add(EntryBatch batch, EvaluationBatch.Evaluated evaluated, Completable<Answer> handler) {
    lastTerm = core.term();
    lastIndex = batch.nextIndex();
    batch.add(evaluated.entry(), handler);
    return evaluated.entry().length();
  }

  private RejectedException waitedTooLong() {
    if (!context.machine().commandCheck().hasOpened(core.term())) {
      return new RejectedException(Reason.NO_LEADER, "the leader is still applying its log: retry a little later");
    }
    return new RejectedException(Reason.OVERLOADED, "the command has waited "
      + context.options().getRequestTimeout() / 2 + " ms for earlier commands, whose handlers or commits are too slow."
      + " Retry a little later", context.options().getNodeId());
  }

  /** A command, which also receives the answer to its entry. */
  private final class Waiting implements Completable<Answer> {

    private final CommandBatcher.Command command;
    private final long deadline;
    private Optional<Evaluation.Bug> bug = Optional.empty();

    private Waiting(CommandBatcher.Command command, long deadline) {
      this.command = command;
      this.deadline = deadline;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void complete(Answer answer, Throwable failure) {
      if (answer == Answer.VOID) {
        voided.add(this);
        context.wakeForEntries();
        return;
      }
      if (failure == null) {
        bug.ifPresent(failures::commandFailed);
      }
      command.handler().complete(answer, failure);
    }
  }
}
