package io.rafty.vertx.node.commands;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.session.Answer;
import io.rafty.vertx.session.LeaderTransactionBatchExecutor;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands of a leader that cannot enter its log yet, in their order. They wait while the log has enough work for
 * the state machine, and between the passes of the event loop if they are large. Transactions also wait until the
 * previous batch is applied, because their handlers run before the log, on a state that has all earlier entries.
 */
final class AdmissionQueue {

  private static final int MAX_ENTRIES = 4096;
  private static final int MAX_BYTES = 2 << 20;
  /** The handlers of a batch get this fraction of the heartbeat interval, so that heartbeats go out in time. */
  private static final int BATCHES_PER_HEARTBEAT = 5;

  private final NodeContext context;
  private final RaftCore core;
  private final HandlerFailureReporter failures;
  private final LeaderAppendBatch batch;
  private final OverloadGuard overloadGuard;
  private final ResentCommandDeduplicator resent = new ResentCommandDeduplicator();
  private final Deque<Waiting> queue = new ArrayDeque<>();
  /** Commands whose entries were void, in their order. They come before the queue. */
  private final Deque<Waiting> voided = new ArrayDeque<>();
  /** The last entry that this server has evaluated. */
  private long lastTerm;
  private long lastIndex;
  /** When the last batch began that had no time for a command after its timers. */
  private long timersLeftAt = Long.MIN_VALUE;
  private boolean lastWasTimer;

  AdmissionQueue(NodeContext context, RaftCore core, HandlerFailureReporter failures, LeaderAppendBatch batch,
                 OverloadGuard overloadGuard) {
    this.context = context;
    this.core = core;
    this.failures = failures;
    this.batch = batch;
    this.overloadGuard = overloadGuard;
  }

  int size() {
    return queue.size() + voided.size();
  }

  /** Adds commands to the batch or, if they must wait, to the queue. Rejects those that would wait too long. */
  void submit(long now, List<CommandBatcher.Command> commands) {
    for (CommandBatcher.Command command : commands) {
      if (size() > 0 || hasTransactions() || !batch.hasRoom()) {
        enqueue(now, command);
      } else if (batch.admits(command)) {
        batch.add(command.envelope(), command.handler());
      }
    }
    release(now);
  }

  private void enqueue(long now, CommandBatcher.Command command) {
    if (resent.joinsOriginal(command)) {
      return;
    }
    try {
      overloadGuard.admitToQueue(now, batch.backlog() + size(), size() == 0 ? 0 : now - oldest().since,
        command.envelope());
      queue.add(new Waiting(resent.asOriginal(command), now));
    } catch (RejectedException overloaded) {
      batch.reject(command, overloaded);
    }
  }

  private boolean hasTransactions() {
    return !context.machines().transactional().isEmpty();
  }

  private Waiting oldest() {
    return voided.isEmpty() ? queue.element() : voided.element();
  }

  /** The other half of a transaction's timeout is for the commit of its whole batch. */
  private long maxWaitMillis() {
    return hasTransactions() ? context.options().getRequestTimeout() / 2 : overloadGuard.maxQueueMillis();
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
    return size() > 0 && (!core.isLeader() || now >= deadline()
      || (batch.hasRoom() && (!hasTransactions() || isStateCurrent())));
  }

  /** A failed state machine counts too: it lets the commands be rejected at once. */
  private boolean isStateCurrent() {
    return core.appliedState().failedAt() > 0 || (context.machine().commandCheck().hasOpened(core.term())
      && (lastTerm != core.term() || core.lastApplied() >= lastIndex));
  }

  long deadline() {
    return size() == 0 ? Long.MAX_VALUE : oldest().since + maxWaitMillis();
  }

  void tick(long now) {
    failures.tick(now);
  }

  /** Adds the commands to the batch that can go on now. */
  private void release(long now) {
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
    try (LeaderTransactionBatchExecutor evaluations =
      new LeaderTransactionBatchExecutor(context.machine(), batch.time(),
      context.options().getMaxCommandBytes(), () -> context.now() < end)) {
      while (!queue.isEmpty() && voided.isEmpty()) {
        Waiting next = queue.element();
        boolean transactional = context.machines().isTransactional(next.command.envelope().machine());
        long waited = now - next.since;
        boolean overdue =
          waited >= maxWaitMillis() || (batch.hasRoom() && overloadGuard.wouldTimeOut(waited, batch.backlog()));
        Optional<RejectedException> rejection = overdue ? waitedTooLong(now, next, transactional) : Optional.empty();
        if (rejection.isPresent()) {
          batch.reject(queue.remove().command, rejection.get());
        } else if ((!overdue && !batch.hasRoom()) || (transactional
          && (!current || entries == MAX_ENTRIES || bytes >= MAX_BYTES || (entries > 0 && context.now() >= end)))) {
          timersLeftAt = entries > 0 && lastWasTimer ? now : timersLeftAt;
          return;
        } else if (!batch.admits(next.command)) {
          queue.remove();
        } else if (transactional) {
          bytes += evaluate(now, evaluations);
          entries++;
        } else {
          batch.add(queue.remove().command.envelope(), next.command.handler());
        }
      }
    }
  }

  /** Evaluates a due timer or else the first command, and returns the size of its entry. */
  private int evaluate(long now, LeaderTransactionBatchExecutor evaluations) {
    String machine = queue.element().command.envelope().machine();
    long since = queue.element().since;
    lastWasTimer = evaluations.hasDueTimer(machine, since <= timersLeftAt ? now - since : 0);
    if (lastWasTimer) {
      LeaderTransactionBatchExecutor.Evaluated timer = evaluations.scheduled(machine, batch.nextIndex());
      Optional<CommandHandlerOutcome.Bug> bug = timer.bug();
      List<CommandHandlerOutcome.Warning> warnings = timer.warnings();
      return timer.rejection().isPresent() ? 0 : add(timer, (answer, failure) -> {
        if (failure == null && answer != Answer.VOID) {
          bug.ifPresent(own -> failures.failed(machine, own));
          failures.warn(warnings);
        }
      });
    }
    Waiting first = queue.remove();
    LeaderTransactionBatchExecutor.Evaluated command = evaluations.command(first.command.envelope(), batch.nextIndex());
    if (command.rejection().isPresent()) {
      batch.reject(first.command, command.rejection().get());
      return 0;
    }
    first.bug = command.bug();
    first.warnings = command.warnings();
    return add(command, first);
  }

  private int add(LeaderTransactionBatchExecutor.Evaluated evaluated, Completable<Answer> handler) {
    lastTerm = core.term();
    lastIndex = batch.nextIndex();
    batch.add(evaluated.entry(), handler);
    return evaluated.entry().length();
  }

  /** Empty for an urgent command, which enters the log however full that is. No transaction is urgent. */
  private Optional<RejectedException> waitedTooLong(long now, Waiting waiting, boolean transactional) {
    if (transactional && !context.machine().commandCheck().hasOpened(core.term())) {
      return Optional.of(new RejectedException(Reason.NO_LEADER,
        "the leader is still applying its log: retry a little later"));
    } else if (transactional && lastWasTimer && waiting.since <= timersLeftAt) {
      return Optional.of(RejectedException.overloaded(OverloadCause.TIMERS, "the timers that were due when the command"
        + " arrived have not all run after " + (now - waiting.since) + " ms: retry later"));
    }
    return overloadGuard.expired(now - waiting.since, waiting.command.envelope());
  }

  /** A command, which also receives the answer to its entry. */
  private final class Waiting implements Completable<Answer> {

    private final CommandBatcher.Command command;
    private final long since;
    private Optional<CommandHandlerOutcome.Bug> bug = Optional.empty();
    private List<CommandHandlerOutcome.Warning> warnings = List.of();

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
        return;
      }
      if (failure == null) {
        bug.ifPresent(failures::commandFailed);
        failures.warn(warnings);
      }
      command.handler().complete(answer, failure);
    }
  }
}
