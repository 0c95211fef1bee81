package io.rafty.vertx.node.commands;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.node.NodeContext;
import io.rafty.vertx.protocol.RaftCore;
import io.rafty.vertx.session.Answer;
import io.vertx.core.Completable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a leader that cannot enter its log yet, in their order. They wait while the log has enough work for
 * the state machine, and between the passes of the event loop if they are large. The commands of a
 * {@link CommandEvaluator} also wait until that is ready.
 */
final class AdmissionQueue {

  private final NodeContext context;
  private final RaftCore core;
  private final LeaderAppendBatch batch;
  private final OverloadGuard overloadGuard;
  private final ResentCommandDeduplicator resent = new ResentCommandDeduplicator();
  private final Deque<Waiting> queue = new ArrayDeque<>();
  /** Commands whose entries were void, in their order. They come before the queue. */
  private final Deque<Waiting> voided = new ArrayDeque<>();
  private @Nullable CommandEvaluator evaluator;

  AdmissionQueue(NodeContext context, RaftCore core, LeaderAppendBatch batch, OverloadGuard overloadGuard) {
    this.context = context;
    this.core = core;
    this.batch = batch;
    this.overloadGuard = overloadGuard;
  }

  void evaluateWith(CommandEvaluator ofServices) {
    evaluator = ofServices;
  }

  private CommandEvaluator evaluator() {
    return Objects.requireNonNull(evaluator);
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
    return evaluator().evaluatesAny();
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
      || (batch.hasRoom() && (!hasTransactions() || canEvaluate())));
  }

  /** The rest of a void batch is still to come, and must not overtake. */
  private boolean canEvaluate() {
    return evaluator().isReady() && (voided.isEmpty() || evaluator().isCaughtUp());
  }

  long deadline() {
    return size() == 0 ? Long.MAX_VALUE : oldest().since + maxWaitMillis();
  }

  /** Adds the commands to the batch that can go on now. */
  private void release(long now) {
    if (size() == 0) {
      return;
    }
    while (!voided.isEmpty() && (evaluator().isCaughtUp() || now >= deadline())) {
      queue.addFirst(voided.removeLast());
    }
    try {
      boolean more = voided.isEmpty();
      while (more && !queue.isEmpty()) {
        more = releaseFirst(now);
      }
    } finally {
      evaluator().endBatch();
    }
  }

  /** Returns false if the first command must wait. */
  private boolean releaseFirst(long now) {
    Waiting first = queue.element();
    boolean evaluated = evaluator().evaluates(first.command.envelope().machine());
    long waited = now - first.since;
    boolean overdue =
      waited >= maxWaitMillis() || (batch.hasRoom() && overloadGuard.wouldTimeOut(waited, batch.backlog()));
    Optional<RejectedException> rejection = overdue ? waitedTooLong(now, first, evaluated) : Optional.empty();
    if (rejection.isPresent()) {
      batch.reject(queue.remove().command, rejection.get());
    } else if ((!overdue && !batch.hasRoom()) || (evaluated && !evaluator().isReady())) {
      return false;
    } else if (!batch.admits(first.command)) {
      queue.remove();
    } else if (evaluated) {
      evaluate(now, first);
    } else {
      batch.add(queue.remove().command.envelope(), first.command.handler());
    }
    return true;
  }

  private void evaluate(long now, Waiting first) {
    try {
      if (evaluator().evaluate(now, first.command.envelope(), first.since, first, batch)) {
        queue.remove();
      }
    } catch (RejectedException later) {
      batch.reject(queue.remove().command, later);
    }
  }

  /** Empty for an urgent command, which enters the log however full that is. No evaluated command is urgent. */
  private Optional<RejectedException> waitedTooLong(long now, Waiting waiting, boolean evaluated) {
    return (evaluated ? evaluator().whyDelayed(now, waiting.since) : Optional.<RejectedException>empty())
      .or(() -> overloadGuard.expired(now - waiting.since, waiting.command.envelope()));
  }

  /** A command, which also receives the answer to its entry. */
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
