package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/** The state machine of {@link Service#create}, driven as a node drives it. */
final class Replica<S> {

  static final int MAX_BYTES = 1 << 20;

  final TransactionalServiceStateMachine<S, ?> machine;
  private final Service<S, ?> service;
  private long time;

  @SuppressWarnings("unchecked")
  Replica(Service<S, ?> service) {
    this(service, (TransactionalServiceStateMachine<S, ?>) service.newMachine());
  }

  Replica(Service<S, ?> service, TransactionalServiceStateMachine<S, ?> machine) {
    this.service = service;
    this.machine = machine;
    machine.attach();
  }

  @SuppressWarnings("unchecked")
  S state() {
    return (S) machine.state();
  }

  void pass(long millis) {
    time += millis;
  }

  CommandHandlerOutcome evaluate(Command<?> command) {
    return machine.evaluate(time, Optional.of(service.commands().encode(command)), MAX_BYTES, () -> true);
  }

  /** Evaluates a command as a batch of its own, and applies its entry. */
  CommandHandlerOutcome commit(Command<?> command) {
    return apply(evaluate(command));
  }

  CommandHandlerOutcome commitTimer() {
    return apply(machine.evaluate(time, Optional.empty(), MAX_BYTES, () -> true));
  }

  /** Commits a background entry. A migration has time for its first element, plus {@code moreElements}. */
  CommandHandlerOutcome commitBackground(int moreElements) {
    int[] left = {moreElements};
    return apply(machine.evaluate(time, Optional.of(TransactionalServiceStateMachine.NOTHING), MAX_BYTES,
      () -> left[0]-- > 0));
  }

  <R> R request(Command<R> command) {
    CommandHandlerOutcome outcome = commit(command);
    outcome.bug().ifPresent(bug -> {
      throw new AssertionError(bug.command(), bug.cause());
    });
    outcome.refusal().or(() -> outcome.rejection().flatMap(CommandHandlerOutcome::earlyRefusal))
      .<RuntimeException>map(refusal -> refusal)
      .or(outcome::rejection).ifPresent(failure -> {
        throw failure;
      });
    return service.resultOf(command).decode(outcome.result());
  }

  <A> A read(Query<A> query) {
    return service.answerTo(query).decode(machine.query(service.queries().encode(query)).await());
  }

  /** The record of this code as release c534df7c writes it. */
  JsonObject schemaWithoutFacts() {
    JsonObject schema = machine.schema();
    List.of("facts", "pastMigrations").forEach(schema::remove);
    if (new JsonArray().equals(schema.getValue("backfills"))) {
      schema.remove("backfills");
    }
    return schema;
  }

  PendingBackgroundWork work() {
    return machine.backgroundWork(time);
  }

  /** Passes a single event to a consumer. */
  Future<?> consume(String consumer, long event) {
    return machine.consume(consumer, new ConsumerRun(event, 1, "key", () -> 0));
  }

  CommandHandlerOutcome apply(CommandHandlerOutcome outcome) {
    machine.endBatch();
    machine.applyWrites(time, outcome.writes(), true);
    return outcome;
  }

  /** Releases all deleted data, and then returns the estimated heap usage. */
  long settledHeapBytes() {
    for (boolean more = true; more; ) {
      more = machine.releaseDeleted();
    }
    return machine.heapBytes();
  }

  ChunkSource beginSnapshot() {
    return done(machine.snapshot()).orElseThrow();
  }

  Buffer snapshot() {
    ChunkSource chunks = beginSnapshot();
    Buffer all = Buffer.buffer();
    done(chunks.forEach(all::appendBuffer));
    chunks.close();
    return all;
  }

  /** Takes a snapshot, and runs the task before each of its chunks. */
  Buffer snapshotDuring(Runnable task) {
    ChunkSource chunks = beginSnapshot();
    Buffer all = Buffer.buffer();
    do {
      task.run();
    } while (done(chunks.next()).map(all::appendBuffer).isPresent());
    chunks.close();
    return all;
  }

  Replica<S> restore(Buffer snapshot) {
    done(machine.restore(1, ChunkSource.of(snapshot)));
    return this;
  }

  /** Another server, which has restored the snapshot of this server. */
  Replica<S> restored() {
    return new Replica<>(service).restore(snapshot());
  }

  static <T> T done(Future<T> future) {
    if (!future.succeeded()) {
      throw new AssertionError("the call has not succeeded", future.cause());
    }
    return future.result();
  }
}
