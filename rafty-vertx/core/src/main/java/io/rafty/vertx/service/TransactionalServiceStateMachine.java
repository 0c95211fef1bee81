package io.rafty.vertx.service;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.safecalls.ExceptionSafeCalls;
import io.rafty.vertx.service.json.SnapshotLayout;
import io.rafty.vertx.service.json.TypeSerializer;
import io.rafty.vertx.service.loop.HandlerLimits;
import io.rafty.vertx.service.loop.IndexStatus;
import io.rafty.vertx.service.loop.PendingBackgroundWork;
import io.rafty.vertx.service.loop.SchemaStatus;
import io.rafty.vertx.service.loop.ServiceSummary;
import io.rafty.vertx.service.loop.TimerStatus;
import io.rafty.vertx.service.loop.TransactionalMachine;
import io.rafty.vertx.service.loop.UnreadableData;
import io.rafty.vertx.service.state.BrokenKeyException;
import io.rafty.vertx.service.state.CollectionAccessBlocker;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.service.state.UnreadableValueException;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.rafty.vertx.transaction.IncompatibleCodeException;
import io.rafty.vertx.transaction.WrongStateMachineKindException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** The state machine of {@link Service#create}: holds the service's state on one server. */
final class TransactionalServiceStateMachine<S, E> extends AbstractServiceStateMachine<S, E>
    implements TransactionalMachine {

  private final EventConsumerTracker<E> consumers;
  private final StateMigrationRunner<S, E> migrations;
  private final HandlerRunner handlers;
  private final CrossServiceReads reads;
  private final SchemaCheck schemaCheck;
  private SchemaStatus schemaStatus;
  private IndexStatus indexStatus = IndexStatus.READY;
  private PendingWorkCheck pendingWork;
  private Supplier<String> clusterId = () -> "";
  private boolean detectsChangedCopies;
  private boolean hadUnreadableValues;
  private UncommittedState uncommitted;
  private LeaderCommandExecutor<S, E> evaluator;
  private boolean attached;
  private boolean conversionAllowed;
  private boolean converted;
  private boolean restoring;
  /** The arrival time of the command for which {@link #hasOwnWork} was last called. */
  private long commandArrivedAt = Long.MAX_VALUE;
  /** Caches the last decoded command, since the leader validates a command just before evaluating it. */
  private @Nullable Buffer checkedBytes;
  private @Nullable Command<?> checkedCommand;

  TransactionalServiceStateMachine(Service<S, E> service) {
    super(service);
    this.consumers = new EventConsumerTracker<>(service);
    this.handlers = new HandlerRunner(service);
    this.migrations = new StateMigrationRunner<>(service, new MigrationHistory(() -> handlers.limits().now()));
    this.reads = new CrossServiceReads(service.name(), handlers, this::settle);
    this.schemaCheck = new SchemaCheck(service);
    this.schemaStatus = schemaCheck.compare(metadata);
    this.pendingWork = new PendingWorkCheck(service, metadata, consumers);
    StateStore store = service.newStore();
    this.uncommitted = new UncommittedState(store, metadata, service.keptBytes());
    this.evaluator = new LeaderCommandExecutor<>(service, store, metadata, consumers, migrations, handlers, reads,
      uncommitted);
  }

  private void replaceState(StateStore store, ServiceMetadata nextMetadata) {
    metadata = nextMetadata;
    pendingWork = new PendingWorkCheck(service, metadata, consumers);
    if (detectsChangedCopies) {
      store.detectChangedCopies();
    }
    uncommitted = new UncommittedState(store, metadata, service.keptBytes());
    evaluator = new LeaderCommandExecutor<>(service, store, metadata, consumers, migrations, handlers, reads,
      uncommitted);
  }

  /**
   * Returns false if there are uncommitted transactions. Otherwise ends the batch, which may still be open after a
   * rejected command, so that the state can be read.
   */
  private boolean settle() {
    if (uncommitted.transactions() > 0) {
      return false;
    }
    uncommitted.endBatch();
    return true;
  }

  @Override
  Object state() {
    requireState();
    return uncommitted.committedState().state();
  }

  private void requireState() {
    requireSnapshotRead();
    if (schemaStatus.conflict().isPresent()) {
      throw new RejectedException(RejectedException.Reason.STOPPED,
        String.valueOf(schemaStatus.conflict().get().getMessage()));
    } else if (restoring) {
      throw new RejectedException(RejectedException.Reason.STOPPED, "this server is restoring a snapshot, and has no"
        + " state until that completes: send the request to another server");
    }
  }

  @Override
  long checksumOfState(ToLongBiFunction<TypeSerializer, Object> checksum) {
    requireState();
    StateStore store = uncommitted.committedState();
    return store.serialize(state -> checksum.applyAsLong(store.stateSerializer(), state));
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
    CrossServiceReads.requireNoHandler("versionReached");
    requireVersion(version);
    // the new version may decode the same writes differently
    uncommitted.discard();
    metadata.version(version);
    metadata.resumeTimers();
    compareSchema();
    if (version == service.version()) {
      uncommitted.committedState().removedFields().forget();
    }
  }

  @Override
  Command<?> decodeNew(Buffer bytes) {
    checkedBytes = null;
    Optional<Command<?>> builtIn = BuiltInCommand.decode(bytes);
    Command<?> command = builtIn.isPresent() ? builtIn.get() : (Command<?>) super.decodeNew(bytes);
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
  Buffer guarded(String name, Buffer query, Supplier<Buffer> handler) {
    if (schemaStatus.facts().areInDoubt()) {
      throw new RejectedException(RejectedException.Reason.NOT_CONFIRMED, "the code of this server may not fit the data"
        + " of '" + service.name() + "', which it checks when it has caught up: retry later, or on another server");
    }
    return evaluator.query(name, query, handler);
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer bytes) {
    return reads.read(() -> PendingEvent.QUERY.equals(bytes) ? pendingEvents() : super.query(clusterMillis, bytes));
  }

  private Future<Buffer> pendingEvents() {
    return ExceptionSafeCalls.call(() -> {
      requireState();
      return Future.succeededFuture(PendingEvent.encode(consumers.pendingEvents(metadata)));
    });
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return reads.read(super::stateDigest);
  }

  @Override
  public void useLimits(HandlerLimits limits) {
    handlers.use(limits);
  }

  @Override
  public long heapBytes() {
    return uncommitted.heapBytes();
  }

  @Override
  public Set<String> neededCommands() {
    return consumers.neededCommands();
  }

  @Override
  public boolean releaseDeleted() {
    return uncommitted.releaseRemoved();
  }

  @Override
  public boolean hasOwnWork(long clusterMillis, long arrivedAt) {
    long now = Math.max(clusterMillis, metadata.time());
    commandArrivedAt = arrivedAt < clusterMillis ? arrivedAt : now;
    return migrations.isFirstStepDue(metadata, now) || evaluator.nextTimer(now, commandArrivedAt) != null;
  }

  @Override
  public TimerStatus timerStatus(long clusterMillis) {
    return metadata.timerQueue().status(Math.max(0, Math.max(clusterMillis, metadata.time()) - earliestTimer()));
  }

  @Override
  long earliestTimer() {
    return uncommitted.timers().earliestCommitted();
  }

  @Override
  public CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes,
                                        BooleanSupplier hasTime) {
    evaluator.advance(clusterMillis);
    if (command.isPresent() ? NOTHING.equals(command.get()) : migrations.isFirstStepDue(metadata, metadata.time())) {
      return evaluator.background(maxBytes, hasTime);
    } else if (command.isPresent()) {
      return evaluator.command(() -> takeDecoded(command.get()), command::get, null, maxBytes, handlerTimer);
    }
    TimerQueue.Due timer = Objects.requireNonNull(
      evaluator.nextTimer(metadata.time(), Math.min(metadata.time(), commandArrivedAt)));
    return pendingWork.decodeTimer(timer.key(), uncommitted.timers().timer(timer.key()).orElseThrow())
      .map(scheduled -> evaluator.command(() -> scheduled, () -> Buffer.buffer(timer.toString()), timer, maxBytes,
        handlerTimer))
      .orElseGet(() -> evaluator.retryLater(timer,
        new RetryLater(OverloadCause.UPGRADE, "this code cannot read the scheduled command")));
  }

  @Override
  public void endBatch() {
    evaluator.endBatch();
  }

  @Override
  public int uncommittedTransactions() {
    return uncommitted.transactions();
  }

  @Override
  public boolean hasUncommittedWrites() {
    return uncommitted.hasWritesInState();
  }

  @Override
  public void discardUncommitted() {
    uncommitted.discard();
  }

  @Override
  public PendingBackgroundWork backgroundWork(long clusterMillis) {
    if (metadata.positions().consumers().isEmpty() && migrations.current(metadata) == 0) {
      return PendingBackgroundWork.NONE;
    }
    return new PendingBackgroundWork(consumers.states(metadata), evaluator.migrationState(),
      migrations.isStepDue(metadata, Math.max(clusterMillis, metadata.time()))
        || !consumers.progress(metadata).isEmpty());
  }

  @Override
  public Future<?> consume(String consumer, long number, String idempotencyKey) {
    return consumers.call(consumer, metadata.event(number), idempotencyKey);
  }

  @Override
  public void interruptConsumer(String consumer) {
    consumers.interrupt(consumer);
  }

  @Override
  public void consumed(String consumer, long number) {
    consumers.handled(consumer, number);
  }

  @Override
  public void useClusterId(Supplier<String> current) {
    clusterId = current;
  }

  @Override
  public String clusterOfEvent(long number) {
    return metadata.originOf(number).orElseGet(clusterId);
  }

  @Override
  public JsonObject schema() {
    return schemaCheck.toJson(metadata);
  }

  @Override
  public void applyUpgradeRecord(JsonObject schema) {
    if (schemaStatus.conflict().isPresent()) {
      return;
    } else if (schema.isEmpty()) {
      metadata.forgetFacts();
    } else {
      metadata.schema(SchemaRecord.fromJson(schema));
    }
    compareSchema();
  }

  @Override
  public void caughtUp() {
    schemaCheck.caughtUp();
    compareSchema();
  }

  /** A conflict lasts until the server restarts, or restores a snapshot. */
  private void compareSchema() {
    if (schemaStatus.conflict().isEmpty()) {
      schemaStatus = schemaCheck.compare(metadata);
    }
  }

  @Override
  public boolean hasFinishedMigration(int version, Optional<Buffer> writes) {
    return writes.map(unapplied -> EncodedWrites.finishMigration(unapplied, version))
      .orElseGet(() -> unreadSnapshot.filter(later -> later.isOfFinishedMigration).isPresent());
  }

  @Override
  public Optional<IncompatibleCodeException> incompatibility() {
    return schemaStatus.conflict();
  }

  @Override
  public SchemaStatus schemaStatus() {
    return schemaStatus;
  }

  @Override
  public UnreadableData findUnreadable(BooleanSupplier hasTime) {
    Optional<UnreadableValueException> value = evaluator.unreadableValue();
    if (hadUnreadableValues && value.isEmpty()) {
      metadata.resumeTimers();
    }
    hadUnreadableValues = value.isPresent();
    return value.map(found -> new UnreadableData(Optional.of(found), true))
      .orElseGet(() -> pendingWork.search(hasTime));
  }

  @Override
  public Optional<String> locateUnreadableValue() {
    return uncommitted.committedState().unreadable().locate();
  }

  @Override
  public ServiceSummary summary() {
    CollectionAccessBlocker collections = uncommitted.committedState().locks();
    return new ServiceSummary(collections.sizesByName(), metadata.lastChange(),
      migrations.history().runs(collections::namesOf));
  }

  @Override
  public IndexStatus maintainIndexes(BooleanSupplier mayBuild) {
    IndexStatus before = indexStatus;
    indexStatus = evaluator.maintainIndexes(mayBuild);
    if (indexStatus.building().size() < before.building().size()
      || (before.problem().isPresent() && indexStatus.problem().isEmpty())) {
      metadata.resumeTimers();
    }
    return indexStatus;
  }

  @Override
  public List<String> warnings() {
    return service.warnings();
  }

  @Override
  public void detectLikelyMistakes() {
    detectsChangedCopies = true;
    migrations.checkBackfills();
    uncommitted.committedState().detectChangedCopies();
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes, boolean distinctKeys) {
    requireSnapshotRead();
    try {
      uncommitted.apply(clusterMillis, writes, distinctKeys);
    } catch (BrokenKeyException e) {
      throw incompatible(e);
    }
  }

  private IncompatibleCodeException incompatible(BrokenKeyException broken) {
    return new IncompatibleCodeException(service.name(), String.valueOf(broken.getMessage()), broken.getCause());
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return reads.snapshot(() -> {
      requireState();
      return ServiceStateSnapshot.begin(metadata, uncommitted.committedState(), clusterId.get());
    });
  }

  @Override
  public void allowConversion(boolean allowed) {
    conversionAllowed = allowed;
  }

  @Override
  public boolean hasConverted() {
    return converted;
  }

  /**
   * Releases the old state first, so that the heap never holds two states. After a failure, the node stops. If the code
   * does not fit the data, or is older than the data, the state stays empty instead, so that the node can still vote.
   */
  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    requireAttached();
    CrossServiceReads.requireNoHandler("restore");
    restoring = true;
    unreadSnapshot = Optional.empty();
    schemaCheck.reset();
    uncommitted.committedState().closeSnapshot();
    replaceState(service.newStore(), new ServiceMetadata());
    StateStore next = service.newStore();
    boolean mayConvert = conversionAllowed;
    return StreamingSnapshotParser.read(chunks, in -> {
      ServiceMetadata read = readMetadata(in);
      if (read.version() > service.version()) {
        ServiceStateSnapshot.readUpToState(in, read);
        throw new LaterVersionException(service, read.version(), read.positions().migrated().contains(read.version()));
      } else if (read.format() == SnapshotLayout.REPLAYING.format() && !mayConvert) {
        throw new WrongStateMachineKindException(service.name(), true);
      }
      schemaCheck.requireReadable(read);
      ServiceStateSnapshot.read(in, read, next);
      return read;
    }).map(read -> {
      replaceState(next, (ServiceMetadata) read);
      converted = metadata.format() == SnapshotLayout.REPLAYING.format();
      schemaStatus = schemaCheck.compare(metadata);
      restoring = false;
      return true;
    }).<Void>mapEmpty().recover(failure -> {
      Throwable cause = failure instanceof BrokenKeyException broken ? incompatible(broken) : failure;
      if (mayConvert) {
        return Future.failedFuture(cause);
      } else if (cause instanceof IncompatibleCodeException conflict) {
        schemaStatus = schemaCheck.refused(conflict);
        return Future.succeededFuture();
      }
      return restoreFailed(cause);
    });
  }
}
