package io.rafty.vertx.internal.node.commands;

import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.NodeContext;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.session.Answer;
import io.rafty.vertx.internal.session.Envelope;
import io.rafty.vertx.internal.session.SessionId;
import io.rafty.vertx.internal.session.TransactionEntries;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.LeaderExecutedStateMachine;
import io.rafty.vertx.internal.util.Invariant;
import io.vertx.core.Completable;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates commands on a leader, and owns the resulting transactions until their entries are applied. Only this class
 * decides when they are discarded.
 *
 * <p>Handlers run in batches, and each handler sees the writes of the transactions before it. A batch may follow
 * uncommitted transactions as long as the state machines still have their writes. Otherwise it waits until all earlier
 * entries are applied. Each entry names its predecessor, so if an entry has no effect, the later entries are void.
 */
public final class UncommittedTransactions {

  /**
   * This limit and the next bound the uncommitted transactions, and thus their memory and the time needed to undo them.
   */
  private static final int MAX_ENTRIES = 4096;
  private static final int MAX_BYTES = 2 << 20;
  private static final Buffer NO_COMMAND = Buffer.buffer();

  private record CommandId(SessionId session, long number) {
  }

  /**
   * An entry of this leader.
   *
   * @param machine null for a duplicate, for which no handler has run
   * @param id null unless a handler has run for a command with a session
   */
  private record Transaction(long index, int bytes, @Nullable Machine machine, @Nullable CommandId id) {
  }

  /** A state machine, and its part of the queue. */
  private static final class Machine {
    private final LeaderExecutedStateMachine state;
    private final TransactionEntries entries;
    /**
     * True if a handler has run since the last discard. It starts as true, because a handler may have run before a
     * repair restarted the node.
     */
    private boolean isInUse = true;
    private int uncommitted;
    /** The index of this state machine's newest uncommitted transaction. */
    private long newest;

    private Machine(LeaderExecutedStateMachine state, TransactionEntries entries) {
      this.state = state;
      this.entries = entries;
    }
  }

  private final NodeContext context;
  private final RaftCore core;
  private final Map<String, Machine> byName = new LinkedHashMap<>();
  private final List<Machine> machines;
  private final int maxOutcomeBytes;
  private final BooleanSupplier hasTime = this::hasTime;
  private final Deque<Transaction> queue = new ArrayDeque<>();
  private final Set<CommandId> queuedCommands = new HashSet<>();
  private LongConsumer beforeBatch = now -> { };
  private Consumer<CommandHandlerOutcome.Bug> onBug = bug -> { };
  private long queuedBytes;
  /** The term and the index of the last entry that this server has evaluated. */
  private long lastTerm;
  private long lastIndex;
  /** The time budget of the current batch; null between two batches. */
  private @Nullable BulkWork batchWork;
  private long batchBegan;
  private int batchRejections;
  /** The start time of the last batch in which the state machine's own work left no time for a command. */
  private long ownWorkLeftAt = Long.MIN_VALUE;
  private boolean lastWasOwnWork;
  /** True if the next handler reads another service, and so must wait until all transactions are committed. */
  private boolean waitsForCommit;

  UncommittedTransactions(NodeContext context, RaftCore core) {
    this.context = context;
    this.core = core;
    context.machines().transactional().forEach((name, state) ->
      byName.put(name, new Machine(state, new TransactionEntries(context.machine(), name))));
    this.machines = List.copyOf(byName.values());
    this.maxOutcomeBytes = context.options().getMaxCommandBytes() - TransactionEntries.MAX_OVERHEAD_BYTES;
  }

  /** Sets the listeners. Called before the first command. */
  public void reportTo(LongConsumer beforeBatch, Consumer<CommandHandlerOutcome.Bug> onBug) {
    this.beforeBatch = beforeBatch;
    this.onBug = onBug;
  }

  /** True if the commands of that state machine must be evaluated. */
  boolean evaluates(String machine) {
    return byName.containsKey(machine);
  }

  boolean evaluatesAny() {
    return !machines.isEmpty();
  }

  private boolean hasOpenedTerm() {
    return context.machine().commandCheck().hasOpened(core.term());
  }

  /**
   * True if all earlier entries are applied, so that no transaction can turn out to be void any more. Also true if the
   * state machine has failed, so that commands are rejected at once.
   */
  boolean isCaughtUp() {
    return core.appliedState().failedAt() > 0
      || (hasOpenedTerm() && (lastTerm != core.term() || core.lastApplied() >= lastIndex));
  }

  /** True if a command can be evaluated now. If it cannot, a turn is scheduled as soon as that changes. */
  boolean isReady() {
    if (batchWork != null) {
      return hasRoom() && hasAllWrites() && !waitsForCommit;
    } else if (isCaughtUp()) {
      return true;
    }
    forgetCommitted();
    return lastTerm == core.term() && hasRoom() && canContinue() && !waitsForCommit;
  }

  private boolean hasRoom() {
    return queue.size() + batchRejections < MAX_ENTRIES && queuedBytes < MAX_BYTES;
  }

  /** True if no entry was applied without effect, and each state machine has the writes of its transactions. */
  private boolean canContinue() {
    return hasAllWrites() && (queue.isEmpty() || queue.element().index > core.lastApplied());
  }

  private boolean hasAllWrites() {
    for (int i = 0; i < machines.size(); i++) {
      if (machines.get(i).uncommitted > 0 && !machines.get(i).state.hasUncommittedWrites()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if the batch has time left. Called after each element of a state machine's own work, such as a
   * migration.
   */
  private boolean hasTime() {
    return batchWork != null && batchWork.spendTimed(0);
  }

  /**
   * Adds the entry of a command to the batch, or refuses the command, and returns true. Returns false if it has
   * evaluated the state machine's own work instead, which must come first, or if the command must wait until
   * {@link #isReady}. Throws a {@link RejectedException} if the command must be retried later.
   *
   * @param since when the command arrived
   */
  boolean evaluate(long now, Envelope command, long since, long deadline, Completable<Answer> handler,
                   LeaderAppendBatch batch) {
    if (batchWork == null) {
      applied();
      beforeBatch.accept(now);
      batchWork = batch.work();
      batchBegan = now;
    }
    String name = command.machine();
    Machine machine = Objects.requireNonNull(byName.get(name));
    boolean canEvaluate = machine.entries.canEvaluate();
    lastWasOwnWork = canEvaluate
      && machine.state.hasOwnWork(batch.time(), batch.time() - (since <= ownWorkLeftAt ? now - since : 0));
    if (lastWasOwnWork) {
      run(machine, new Envelope.Writer(name).plain(NO_COMMAND), Optional.empty(), null, deadline,
        (answer, failure) -> { }, batch);
      return false;
    }
    CommandId id = command.isPlain() ? null : new CommandId(command.session(), command.number());
    if (!canEvaluate || (id != null && (machine.entries.isDuplicate(command) || queuedCommands.contains(id)))) {
      add(machine.entries.withoutOutcome(command), null, null, deadline, handler, batch);
      return true;
    }
    Optional<RejectedException> rejection = run(machine, command, Optional.of(command.command()), id, deadline,
      handler, batch);
    if (waitsForCommit) {
      return false;
    } else if (rejection.isPresent()) {
      batch.refuse(handler,
        Answer.failed(CommandHandlerOutcome.earlyRefusal(rejection.get()).orElseThrow(rejection::get)));
    }
    return true;
  }

  /** Runs a handler, and adds its entry to the batch. Returns the rejection if there is no entry. */
  @SuppressWarnings("ReferenceEquality")
  private Optional<RejectedException> run(Machine machine, Envelope envelope, Optional<Buffer> command,
                                          @Nullable CommandId id, long deadline, Completable<Answer> handler,
                                          LeaderAppendBatch batch) {
    long predecessor = machine.uncommitted > 0 ? machine.newest : machine.entries.lastCommitted();
    machine.isInUse = true;
    CommandHandlerOutcome outcome = machine.state.evaluate(batch.time(), command, maxOutcomeBytes, hasTime);
    waitsForCommit = outcome == CommandHandlerOutcome.AFTER_COMMIT;
    if (outcome.rejection().isPresent()) {
      batchRejections++;
      outcome.bug().ifPresent(onBug);
      return outcome.rejection();
    }
    machine.uncommitted++;
    machine.newest = batch.nextIndex();
    add(machine.entries.withOutcome(envelope, predecessor, outcome), machine, id, deadline,
      reporting(outcome, handler), batch);
    return Optional.empty();
  }

  private void add(Envelope entry, @Nullable Machine machine, @Nullable CommandId id, long deadline,
                   Completable<Answer> handler, LeaderAppendBatch batch) {
    lastTerm = core.term();
    lastIndex = batch.nextIndex();
    queue.add(new Transaction(lastIndex, entry.length(), machine, id));
    queuedBytes += entry.length();
    if (id != null) {
      queuedCommands.add(id);
    }
    batch.add(entry, deadline, handler);
  }

  /** Returns a handler that reports the outcome's bug and warnings once its entry has taken effect. */
  @SuppressWarnings("ReferenceEquality")
  private Completable<Answer> reporting(CommandHandlerOutcome outcome, Completable<Answer> handler) {
    return outcome.bug().isEmpty() ? handler : (answer, failure) -> {
      if (failure == null && answer != Answer.VOID) {
        outcome.bug().ifPresent(onBug);
      }
      handler.complete(answer, failure);
    };
  }

  /** Called before the end of each event loop task that may have evaluated commands. */
  void endBatch() {
    if (batchWork == null) {
      return;
    }
    batchWork = null;
    for (int i = 0; i < machines.size(); i++) {
      if (machines.get(i).isInUse) {
        machines.get(i).state.endBatch();
      }
    }
    ownWorkLeftAt = lastWasOwnWork ? batchBegan : ownWorkLeftAt;
    batchRejections = 0;
  }

  /** Returns the rejection for a command that has waited too long; empty if the reason is ordinary load. */
  Optional<RejectedException> whyDelayed(long now, long since) {
    if (!hasOpenedTerm()) {
      return Optional.of(new RejectedException(RejectedException.Reason.NO_LEADER,
        "the leader is still applying its log: retry a little later"));
    }
    return !lastWasOwnWork || since > ownWorkLeftAt ? Optional.empty()
      : Optional.of(RejectedException.overloaded(OverloadCause.TIMERS, "the timers that were due when the command"
        + " arrived have not all run after " + (now - since) + " ms: retry later"));
  }

  /**
   * Called after entries were applied. Any transaction that is left once all of them are applied was void.
   *
   * <p>A state machine may hold fewer transactions than this queue, because a new version or a snapshot makes it
   * discard them. It must never hold more: nothing would discard those, and later handlers would see their writes.
   */
  public void applied() {
    watchLeadership();
    if (isCaughtUp()) {
      discard();
    } else {
      forgetCommitted();
    }
    for (int i = 0; i < machines.size() && core.appliedState().failedAt() == 0; i++) {
      int held = machines.get(i).state.uncommittedTransactions();
      Invariant.check(held <= machines.get(i).uncommitted,
        "a state machine holds no transaction that its node has forgotten", held, machines.get(i).uncommitted);
    }
  }

  /**
   * Removes the committed transactions from the queue. It stops at a transaction whose entry had no effect, because the
   * state machine still holds that transaction.
   */
  private void forgetCommitted() {
    while (lastTerm == core.term() && !queue.isEmpty() && isCommitted(queue.element())) {
      Transaction committed = queue.remove();
      queuedBytes -= committed.bytes;
      if (committed.machine != null) {
        committed.machine.uncommitted--;
      }
      if (committed.id != null) {
        queuedCommands.remove(committed.id);
      }
    }
  }

  private boolean isCommitted(Transaction transaction) {
    return transaction.index <= core.lastApplied()
      && (transaction.machine == null || transaction.machine.entries.lastCommitted() >= transaction.index);
  }

  /** Discards the transactions of a former leader, whose entries may be truncated. */
  public void watchLeadership() {
    if (!core.isLeader() || lastTerm != core.term()) {
      discard();
    }
  }

  private void discard() {
    waitsForCommit = false;
    for (int i = 0; i < machines.size(); i++) {
      Machine machine = machines.get(i);
      if (machine.isInUse) {
        machine.state.discardUncommitted();
        machine.isInUse = false;
        machine.uncommitted = 0;
      }
    }
    if (!queue.isEmpty()) {
      queue.clear();
      queuedCommands.clear();
      queuedBytes = 0;
    }
  }
}
