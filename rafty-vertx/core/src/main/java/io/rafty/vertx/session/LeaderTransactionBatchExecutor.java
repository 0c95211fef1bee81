package io.rafty.vertx.session;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A leader's batch of transactions. It turns commands into entries that carry their outcomes, and each command sees the
 * writes of the commands before it. The batch must begin when all earlier entries are applied, and must be closed in
 * the same event loop task.
 */
public final class LeaderTransactionBatchExecutor implements AutoCloseable {

  /** An entry for the log, and what to report about its handler. After a rejection, do not use the entry. */
  public record Evaluated(Envelope entry, Optional<CommandHandlerOutcome.Bug> bug,
                          List<CommandHandlerOutcome.Warning> warnings, Optional<RejectedException> rejection) {
  }

  private record CommandId(SessionId session, long number) {
  }

  private static final byte[] NO_WRITES = {};
  private static final Buffer NO_COMMAND = Buffer.buffer();

  private final SessionMachine sessions;
  private final long time;
  private final int maxBytes;
  private final BooleanSupplier hasTime;
  /** The state machines with evaluations, and the index of the last evaluation. */
  private final Map<StateMachineProgress, Long> predecessors = new HashMap<>();
  private final Set<CommandId> evaluated = new HashSet<>();

  /** Begins a batch whose entries all get that cluster time. */
  public LeaderTransactionBatchExecutor(SessionMachine sessions, long time, int maxCommandBytes,
                                        BooleanSupplier hasTime) {
    this.sessions = sessions;
    this.time = time;
    this.hasTime = hasTime;
    this.maxBytes = maxCommandBytes - TransactionEntry.MAX_OVERHEAD_BYTES;
  }

  /** True if a scheduled command must come before a command that has waited for timers for so many milliseconds. */
  public boolean hasDueTimer(String machine, long waitedMillis) {
    StateMachineProgress slot = sessions.machines().get(machine);
    return slot.acceptsVersion() && slot.transactions().hasDueTimer(time, time - waitedMillis);
  }

  /** Evaluates that scheduled command, as the entry at {@code index}. */
  public Evaluated scheduled(String machine, long index) {
    return evaluate(new Envelope.Writer(machine).plain(NO_COMMAND), Optional.empty(), index);
  }

  /** Evaluates a command, as the entry at {@code index}. No handler runs for a duplicate. */
  public Evaluated command(Envelope command, long index) {
    StateMachineProgress slot = sessions.machines().get(command.machine());
    // a server that is too old for the reached version fails when it applies this entry, like any other entry
    if (!slot.acceptsVersion() || isDuplicate(command)) {
      return new Evaluated(entry(command, 0, Optional.empty(), NO_WRITES), Optional.empty(), List.of(),
        Optional.empty());
    }
    return evaluate(command, Optional.of(command.command()), index);
  }

  /**
   * Predicts the decision of the session table, without changing it. A wrong prediction only turns entries into no-ops.
   */
  private boolean isDuplicate(Envelope command) {
    if (command.isPlain()) {
      return false;
    }
    Optional<Session> known = sessions.sessions().peek(command.session());
    return (known.isPresent() && known.get().answer(command.number()).isPresent())
      || command.since() < (known.isPresent() ? known.get().floor() : sessions.sessions().forgotten())
      || !evaluated.add(new CommandId(command.session(), command.number()));
  }

  private Evaluated evaluate(Envelope envelope, Optional<Buffer> command, long index) {
    StateMachineProgress slot = sessions.machines().get(envelope.machine());
    Long earlier = predecessors.put(slot, index);
    CommandHandlerOutcome outcome = slot.transactions().evaluate(time, command, maxBytes, hasTime);
    long predecessor = earlier == null ? slot.lastTransaction() : earlier;
    if (outcome.rejection().isPresent()) {
      predecessors.put(slot, predecessor);
      return new Evaluated(envelope, Optional.empty(), List.of(), outcome.rejection());
    }
    Answer answer = outcome.refusal().isPresent() ? Answer.failed(outcome.refusal().get())
      : Answer.given(outcome.result()).result();
    return new Evaluated(entry(envelope, predecessor, Optional.of(answer), outcome.writes()), outcome.bug(),
      outcome.warnings(), Optional.empty());
  }

  private Envelope entry(Envelope command, long predecessor, Optional<Answer> answer, byte[] writes) {
    Buffer bytes = new TransactionEntry(predecessor, command.digest(), answer, writes).toBuffer(command.isKeyed());
    return command.replacedBy(sessions.machines().get(command.machine()).entryWriter(), bytes);
  }

  /** Undoes all evaluations, so that uncommitted writes never reach a query or snapshot, or survive a lost election. */
  @Override
  public void close() {
    predecessors.keySet().forEach(slot -> slot.transactions().discardEvaluations());
  }
}
