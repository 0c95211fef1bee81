package io.rafty.vertx.internal.session;

import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** Turns the commands of one leader-executed state machine into the log entries that carry their outcomes. */
public final class TransactionEntries {

  /** The bytes that an entry may need in addition to the result and the writes. */
  public static final int MAX_OVERHEAD_BYTES = TransactionEntry.MAX_OVERHEAD_BYTES;

  private static final byte[] NO_WRITES = {};

  private final SessionMachine sessions;
  private final ManagedStateMachine machine;

  public TransactionEntries(SessionMachine sessions, String name) {
    this.sessions = sessions;
    this.machine = sessions.machines().get(name);
  }

  /** The index of the last entry whose writes the state machine has applied. */
  public long lastCommitted() {
    return machine.lastTransaction();
  }

  /** False if this server is too old for the reached version. It then fails when it applies its next entry. */
  public boolean canEvaluate() {
    return machine.acceptsVersion();
  }

  /**
   * Predicts whether the session table will treat a command as a duplicate, without changing the table. A wrong
   * prediction is safe: it only turns entries into no-ops.
   */
  public boolean isDuplicate(Envelope command) {
    return sessions.isDuplicate(command);
  }

  /**
   * Creates the entry for a command whose handler was not run, usually because the command is a duplicate. A duplicate
   * gets the answer that is stored in its session.
   */
  public Envelope withoutOutcome(Envelope command) {
    return entry(command, 0, Optional.empty(), NO_WRITES);
  }

  /**
   * Creates the entry for a command and the outcome of its handler. That handler has seen the writes of the entries up
   * to the index {@code predecessor}.
   */
  public Envelope withOutcome(Envelope command, long predecessor, CommandHandlerOutcome outcome) {
    Answer answer = outcome.refusal().isPresent() ? Answer.failed(outcome.refusal().get())
      : Answer.given(outcome.result()).result();
    return entry(command, predecessor, Optional.of(answer), outcome.writes());
  }

  private Envelope entry(Envelope command, long predecessor, Optional<Answer> answer, byte[] writes) {
    Buffer bytes = new TransactionEntry(predecessor, command.digest(), answer, writes).toBuffer(command.isKeyed());
    return command.replacedBy(machine.entryWriter(), bytes);
  }
}
