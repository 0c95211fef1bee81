package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.guard.Guard;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.transaction.BackgroundWork;
import io.rafty.vertx.transaction.Evaluation;
import io.rafty.vertx.transaction.TransactionalMachine;
import io.rafty.vertx.transaction.WrongKindException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state machine of {@link Service#create}: holds the service's state on one server. */
final class TransactionMachine<S, E> extends AbstractServiceMachine<S, E> implements TransactionalMachine {

  private final Consumers<E> consumers;
  private final Migrations<S, E> migrations;
  private StateStore store;
  private HandlerEvaluator<S, E> evaluator;
  private boolean attached;
  private boolean conversionAllowed;
  private boolean converted;
  private boolean restoring;
  /** Caches the last decoded command, since the leader validates a command just before evaluating it. */
  private @Nullable Buffer checkedBytes;
  private @Nullable Command<?> checkedCommand;

  TransactionMachine(Service<S, E> service) {
    super(service);
    this.consumers = new Consumers<>(service);
    this.migrations = new Migrations<>(service);
    this.store = service.newStore();
    this.evaluator = new HandlerEvaluator<>(service, store, ledger, consumers, migrations);
  }

  private void replaceState(StateStore nextStore, ServiceLedger nextLedger) {
    store = nextStore;
    ledger = nextLedger;
    evaluator = new HandlerEvaluator<>(service, store, ledger, consumers, migrations);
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
  Shape stateShape() {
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
    throw new WrongKindException(service.name(), true);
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
    Optional<Consumers.Removal> removal = Consumers.Removal.decode(bytes);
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
  public Evaluation evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes, BooleanSupplier hasTime) {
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
  public BackgroundWork backgroundWork(long clusterMillis) {
    if (ledger.positions().consumers().isEmpty() && !isMigrating()) {
      return BackgroundWork.NONE;
    }
    return new BackgroundWork(consumers.states(ledger), migrations.state(ledger),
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
    List<LedgerEffect> effects = EncodedWrites.apply(writes, store, ledger);
    store.commit(writes.length);
    for (LedgerEffect effect : effects) {
      effect.applyTo(ledger, service.keptBytes());
    }
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Guard.call(() -> Future.succeededFuture(Optional.of(TransactionSnapshot.begin(ledger, store))));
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
    replaceState(service.newStore(), new ServiceLedger());
    StateStore next = service.newStore();
    boolean mayConvert = conversionAllowed;
    return SnapshotStream.read(chunks, in -> {
      ServiceLedger read = readLedger(in);
      if (read.format() == ServiceLedger.REPLAYING_FORMAT && !mayConvert) {
        throw new WrongKindException(service.name(), true);
      }
      TransactionSnapshot.read(in, read, next);
      return read;
    }).map(read -> {
      replaceState(next, (ServiceLedger) read);
      converted = ledger.format() == ServiceLedger.REPLAYING_FORMAT;
      restoring = false;
      return true;
    }).mapEmpty();
  }
}
