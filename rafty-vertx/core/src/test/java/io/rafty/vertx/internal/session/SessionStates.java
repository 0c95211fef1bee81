package io.rafty.vertx.internal.session;

import io.rafty.vertx.Internals;
import io.rafty.vertx.StatePairs;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.List;

/** The states in which {@link SessionMachine} treats an entry differently. */
final class SessionStates {

  /**
   * An entry that has just been answered.
   *
   * @param isLate true if the state machine has answered after its method had returned
   */
  record Step(SessionMachine machine, long index, Buffer data, Answer answer, boolean isDuplicate, boolean isInBatch,
              boolean isLate, boolean isSnapshotOpen) {

    private EnvelopeHead head() {
      return new EnvelopeHead().of(data);
    }

    private long table(String path) {
      return Internals.number(machine, "table." + path);
    }

    private int sessions() {
      return machine.sessions().capacity() - machine.sessions().room();
    }

    private Collection<?> collection(String path) {
      return (Collection<?>) Internals.get(machine, path);
    }
  }

  private static final String DUPLICATE = "duplicate";
  private static final String TOO_OLD = "older than a forgotten session";
  private static final String REUSED = "key of another command";
  private static final String TRANSACTION = "transaction";
  private static final String VOID = "void";
  private static final String REJECTED = "rejected";
  private static final String SKIPPED = "skipped";
  private static final String BATCH = "in a batch";
  private static final String WITHHELD = "result too large for its batch";
  private static final String LATE = "asynchronous apply";
  private static final String SNAPSHOT = "snapshot being read";
  private static final String AHEAD = "database ahead";

  private SessionStates() {
  }

  static StatePairs<Step> create() {
    return new StatePairs<Step>("session")
      .state("keyed", step -> step.head().kind() == Envelope.KEYED)
      .state(DUPLICATE, Step::isDuplicate)
      .state(TOO_OLD, step -> step.answer.kind() == Answer.Kind.EXPIRED)
      .state(REUSED, step -> step.answer.kind() == Answer.Kind.REUSED)
      .state(TRANSACTION, step -> step.head().valid() && step.head().isTransaction(step.data))
      .state(VOID, step -> step.answer == Answer.VOID)
      .state(REJECTED, step -> step.answer.kind() == Answer.Kind.FAILED)
      .state(SKIPPED, step -> step.collection("skipped").contains(step.index))
      .state(BATCH, Step::isInBatch)
      .state(WITHHELD, step -> step.answer.kind() == Answer.Kind.FORGOTTEN && step.answer.length() > 1)
      .state(LATE, Step::isLate)
      .state("most sessions", step -> step.sessions() == step.table("limits.sessions"))
      .state("numbers near their limit", step -> step.table("numbers") >= step.table("limits.numbers") * 0.9)
      .state("results dropped for size", step -> Internals.isSet(step.machine, "table.withoutAnswers"))
      .state("expired sessions left", step -> step.machine.hasExpiredSessionsAt(step.machine.time()))
      .state(SNAPSHOT, Step::isSnapshotOpen)
      .state("restored", step -> Internals.isSet(step.machine, "machines.restoredAt"))
      .state("restored without databases", step -> !step.machine.restoredWhole())
      .state(AHEAD, step -> step.machine.machines().isAheadOf(step.index - 1))
      .state("several state machines", step -> step.machine.machines().names().size() > 1)
      .state("version reached", step -> step.machine.machines().reached("") > 0)
      .exclusive("an entry has one answer", TOO_OLD, REUSED, VOID, REJECTED, WITHHELD)
      .impossible("a duplicate gets a stored answer, and these answers are not stored", List.of(DUPLICATE),
        List.of(TOO_OLD, REUSED, VOID))
      .impossible("transactions are applied one by one, and at once", List.of(TRANSACTION, VOID),
        List.of(BATCH, LATE))
      .impossible("a node begins no snapshot while a database is ahead of its log", List.of(SNAPSHOT), List.of(AHEAD))
      .impossible("a skipped transaction is rejected before its predecessor is checked", List.of(SKIPPED),
        List.of(VOID));
  }
}
