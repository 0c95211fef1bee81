package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.rafty.vertx.transaction.LeaderExecutedStateMachine;
import io.rafty.vertx.transaction.PendingConsumerAndMigrationWork;
import io.rafty.vertx.transaction.WrongStateMachineKindException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state machine of {@link Service#create}: holds the service's state on one server. */
final class TransactionalServiceStateMachine<S, E> extends AbstractServiceStateMachine<S, E>
    implements LeaderExecutedStateMachine {

  private final EventConsumerTracker<E> consumers;
  private final StateMigrationRunner<S, E> migrations;
  private StateStore store;
  private LeaderCommandExecutor<S, E> evaluator;
  private boolean attached;
  private boolean conversionAllowed;
  private boolean converted;
  private boolean restoring;
  /** Caches the last decoded command, since the leader validates a command just before evaluating it. */
  private @Nullable Buffer checkedBytes;
  private @Nullable Command<?> checkedCommand;

  TransactionalServiceStateMachine(Service<S, E> service) {
    super(service);
    this.consumers = new EventConsumerTracker<>(service);
    this.migrations = new StateMigrationRunner<>(service);
    this.store = service.newStore();
    this.evaluator = new LeaderCommandExecutor<>(service, store, ledger, consumers, migrations);
  }

  private void replaceState(StateStore nextStore, ReplicatedServiceMetadata nextLedger) {
    store = nextStore;
    ledger = nextLedger;
    evaluator = new LeaderCommandExecutor<>(service, store, ledger, consumers, migrations);
  }

  @Override
  Object state() {
    if (restoring) {
      throw new RejectedException(RejectedException.Reason.STOPPED, "this server is restoring a snapshot, and has no"
        + " state until that completes: send the request to another server");
    }
    return store.state();
  }

  @Override
  TypeSerializer stateShape() {
    return store.stateShape();
  }

  @Override
  public void attach() {
    attached = true;
  }

  private void requireAttached() {
    if (!attached) {
      throw new IllegalStateException("the state machine of '" + service.name() + "' is wrapped, or called without a"
        + " node. With Service.create, pass the result of newMachine() itself to the node or to the test kit");
    }
  }

  @Override
  public Optional<Codec<?>> commandCodec() {
    requireAttached();
    return super.commandCodec();
  }

  @Override
  public Future<Long> lastApplied() {
    requireAttached();
    return Future.succeededFuture(0L);
  }

  /** Always throws: the log contains a command instead of its writes, so another kind of state machine wrote it. */
  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    requireAttached();
    throw new WrongStateMachineKindException(service.name(), true);
  }

  @Override
  public void versionReached(int version) {
    requireVersion(version);
    ledger.version(version);
    if (version == service.version()) {
      store.removedFields().forget();
    }
  }

  @Override
  Command<?> decodeNew(Buffer bytes) {
    checkedBytes = null;
    Optional<EventConsumerTracker.Removal> removal = EventConsumerTracker.Removal.decode(bytes);
    Command<?> command = removal.isPresent() ? removal.get() : (Command<?>) super.decodeNew(bytes);
    checkedBytes = bytes;
    checkedCommand = command;
    return command;
  }

  @SuppressWarnings("ReferenceEquality")
  private Command<?> takeDecoded(Buffer bytes) {
    Command<?> command = checkedBytes == bytes ? Objects.requireNonNull(checkedCommand) : decodeNew(bytes);
    checkedBytes = null;
    checkedCommand = null;
    return command;
  }

  @Override
  boolean isMigrating() {
    return migrations.current(ledger) > 0;
  }

  @Override
  Buffer guarded(Supplier<Buffer> handler) {
    return evaluator.query(handler);
  }

  @Override
  public boolean hasDueTimer(long clusterMillis) {
    long now = Math.max(clusterMillis, ledger.time());
    return migrations.isFirstStepDue(ledger, now) || ledger.nextDue(isMigrating()).orElse(Long.MAX_VALUE) <= now;
  }

  @Override
  public CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes,
                                        BooleanSupplier hasTime) {
    evaluator.advance(clusterMillis);
    if (command.isPresent() ? NOTHING.equals(command.get()) : migrations.isFirstStepDue(ledger, ledger.time())) {
      return evaluator.background(maxBytes, hasTime);
    } else if (command.isPresent()) {
      return evaluator.command(() -> takeDecoded(command.get()), Optional.empty(), maxBytes);
    }
    Optional<String> timer = ledger.dueKey(isMigrating());
    String scheduled = timer.flatMap(ledger::timer).orElseThrow().command();
    return evaluator.command(() -> decode(Buffer.buffer(scheduled)), timer, maxBytes);
  }

  @Override
  public void discardEvaluations() {
    evaluator.discard();
  }

  @Override
  public PendingConsumerAndMigrationWork backgroundWork(long clusterMillis) {
    if (ledger.positions().consumers().isEmpty() && !isMigrating()) {
      return PendingConsumerAndMigrationWork.NONE;
    }
    return new PendingConsumerAndMigrationWork(consumers.states(ledger), migrations.state(ledger),
      migrations.isStepDue(ledger, Math.max(clusterMillis, ledger.time())) || !consumers.progress(ledger).isEmpty());
  }

  @Override
  public Future<?> consume(String consumer, long number, String idempotencyKey) {
    return consumers.call(consumer, ledger.event(number), idempotencyKey);
  }

  @Override
  public void consumed(String consumer, long number) {
    consumers.handled(consumer, number);
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes) {
    ledger.advance(clusterMillis);
    store.beginCommit();
    List<ServiceMetadataChange> effects = EncodedWrites.apply(writes, store, ledger);
    store.commit(writes.length);
    for (ServiceMetadataChange effect : effects) {
      effect.applyTo(ledger, service.keptBytes());
    }
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return ExceptionSafeCalls.call(() ->
      Future.succeededFuture(Optional.of(ServiceStateSnapshot.begin(ledger, store))));
  }

  @Override
  public void allowConversion(boolean allowed) {
    conversionAllowed = allowed;
  }

  @Override
  public boolean hasConverted() {
    return converted;
  }

  /** Releases the old state first, so that the heap never holds two states. After a failure, the node stops. */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    requireAttached();
    restoring = true;
    store.closeSnapshot();
    replaceState(service.newStore(), new ReplicatedServiceMetadata());
    StateStore next = service.newStore();
    boolean mayConvert = conversionAllowed;
    return StreamingSnapshotParser.read(chunks, in -> {
      ReplicatedServiceMetadata read = readLedger(in);
      if (read.format() == ReplicatedServiceMetadata.REPLAYING_FORMAT && !mayConvert) {
        throw new WrongStateMachineKindException(service.name(), true);
      }
      ServiceStateSnapshot.read(in, read, next);
      return read;
    }).map(read -> {
      replaceState(next, (ReplicatedServiceMetadata) read);
      converted = ledger.format() == ReplicatedServiceMetadata.REPLAYING_FORMAT;
      restoring = false;
      return true;
    }).mapEmpty();
  }
}
