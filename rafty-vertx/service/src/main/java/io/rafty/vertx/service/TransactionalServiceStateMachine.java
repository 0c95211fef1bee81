package io.rafty.vertx.service;

import com.fasterxml.jackson.core.JsonParser;
import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangePage;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.spi.AllFieldsMarker;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.internal.spi.IncompatibleCodeException;
import io.rafty.vertx.internal.spi.WrongStateMachineKindException;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.JsonPrefixChecksum;
import io.rafty.vertx.service.internal.json.SnapshotLayout;
import io.rafty.vertx.service.internal.json.StrictRequestValidator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.UnknownJsonNameException;
import io.rafty.vertx.service.internal.loop.ConsumerRun;
import io.rafty.vertx.service.internal.loop.HandlerLimits;
import io.rafty.vertx.service.internal.loop.HandlerTimer;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.loop.SchemaStatus;
import io.rafty.vertx.service.internal.loop.ServiceSummary;
import io.rafty.vertx.service.internal.loop.TimerStatus;
import io.rafty.vertx.service.internal.loop.TransactionalMachine;
import io.rafty.vertx.service.internal.loop.UnreadableData;
import io.rafty.vertx.service.internal.state.BrokenKeyException;
import io.rafty.vertx.service.internal.state.CollectionAccessBlocker;
import io.rafty.vertx.service.internal.state.StateStore;
import io.rafty.vertx.service.internal.state.UnreadableValueException;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state machine of {@link Service#create}: holds the service's state on one server. */
final class TransactionalServiceStateMachine<S, E> implements TransactionalMachine {

  /** An empty request. As a command, it only advances the time. As a query, it returns the number of the last event. */
  static final Buffer NOTHING = Buffer.buffer(PendingBackgroundWork.NO_COMMAND);

  /**
   * The digest covers only this many bytes of the state's JSON, because commands wait while it is computed. That takes
   * about a millisecond.
   */
  private static final int DIGEST_BYTES = 128 << 10;

  private final Service<S, E> service;
  private final EventConsumerTracker<E> consumers;
  private final StateMigrationRunner<S, E> migrations;
  private final HandlerRunner handlers;
  private final CrossServiceReads reads;
  private final SchemaCheck schemaCheck;
  ServiceMetadata metadata = new ServiceMetadata();
  /** The reason why the last snapshot was left unread; empty if the snapshot was read. */
  private Optional<LaterVersionException> unreadSnapshot = Optional.empty();
  private HandlerTimer handlerTimer = HandlerTimer.NONE;
  /** True once {@link #eraseHistory} was called. A restore must then turn on erasure in the new metadata too. */
  private boolean erases;
  private SchemaStatus schemaStatus;
  private IndexStatus indexStatus = IndexStatus.READY;
  private PendingWorkCheck pendingWork;
  private Supplier<String> clusterId = () -> "";
  private boolean hadUnreadableValues;
  private UncommittedState uncommitted;
  private LeaderCommandExecutor<S, E> evaluator;
  private boolean attached;
  private boolean conversionAllowed;
  private boolean converted;
  private boolean restoring;
  private boolean hasCaughtUp;
  /** The last term in which this server, as the leader, has begun to try the failed timers. */
  private long retriedTerm;
  /** The arrival time of the command for which {@link #hasOwnWork} was last called. */
  private long commandArrivedAt = Long.MAX_VALUE;
  /** Caches the last decoded command, since the leader validates a command just before evaluating it. */
  private @Nullable Buffer checkedBytes;
  private @Nullable Command<?> checkedCommand;

  TransactionalServiceStateMachine(Service<S, E> service) {
    this.service = service;
    this.consumers = new EventConsumerTracker<>(service);
    this.handlers = new HandlerRunner(service);
    this.migrations = new StateMigrationRunner<>(service, new MigrationHistory(() -> handlers.limits().now()));
    this.reads = new CrossServiceReads(service.name(), handlers, this::settle);
    this.schemaCheck = new SchemaCheck(service);
    metadata.unused(true);
    this.schemaStatus = schemaCheck.compare(metadata, Set.of());
    replaceState(service.newStore(), metadata);
  }

  private void replaceState(StateStore store, ServiceMetadata nextMetadata) {
    metadata = nextMetadata;
    pendingWork = new PendingWorkCheck(service, metadata, consumers);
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
  public String application() {
    return service.name();
  }

  @Override
  public int machineVersion() {
    return service.version();
  }

  @Override
  public boolean borrowsCommands() {
    return true;
  }

  /** The application's committed state. */
  Object state() {
    requireState();
    return uncommitted.stateForQuery().state();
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

  /** Throws if the last snapshot was left unread. The empty state must not be read, changed or saved. */
  private void requireSnapshotRead() {
    if (unreadSnapshot.isPresent()) {
      throw new IncompatibleCodeException(service.name(), String.valueOf(unreadSnapshot.get().getMessage()), null);
    }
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
    return Optional.of(new Admission());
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
    reads.requireNode("versionReached");
    if (version > service.version()) {
      throw new LaterVersionException(service, version, false);
    }
    // the new version may decode the same writes differently
    uncommitted.discard();
    metadata.version(version);
    metadata.retryTimers();
    evaluator.missingGuards().clear();
    compareSchema();
    if (version == service.version()) {
      uncommitted.committedState().removedFields().forget();
    }
  }

  @Override
  public void raiseNumbers(long index, long floor, long idFloor) {
    metadata.raiseNumbers(floor, idFloor);
  }

  /** Decodes a new command with all checks. */
  private Command<?> decodeNew(Buffer bytes) {
    checkedBytes = null;
    Optional<Command<?>> builtIn = BuiltInCommand.decode(bytes);
    Command<?> command = builtIn.isPresent() ? builtIn.get()
      : (Command<?>) Json.decodeInput(service.commandSerializer(), bytes, metadata.version(),
        TypeSerializer.View.STORED, StrictRequestValidator.ofCommand());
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

  /**
   * Returns the failure for a request that cannot be decoded.
   *
   * @param request "command" or "query"
   */
  private static CommandFailedException refusal(String request, Exception failure) {
    String why = "the " + request + " cannot be read: " + Failures.message(failure);
    if (failure instanceof InvalidInputException invalid && (invalid.kind() == InvalidInputException.Kind.UNSAFE
      || invalid.kind() == InvalidInputException.Kind.TOO_LARGE)) {
      return new CommandFailedException(invalid.status(), "", why);
    }
    return new CommandFailedException(400, "", why);
  }

  @Override
  public void useTimer(HandlerTimer timer) {
    handlerTimer = timer;
  }

  /** Runs and times the handler of a query. */
  private Buffer timed(Query<?> query, Supplier<Buffer> handler) {
    long started = handlerTimer.start();
    HandlerOutcome outcome = HandlerOutcome.FAILED;
    try {
      Buffer result = handler.get();
      outcome = HandlerOutcome.OK;
      return result;
    } catch (CommandFailedException e) {
      outcome = e.code().equals(CommandFailedException.HANDLER_FAILED) ? HandlerOutcome.FAILED
        : HandlerOutcome.REJECTED;
      throw e;
    } catch (RejectedException e) {
      outcome = HandlerOutcome.REJECTED;
      throw e;
    } finally {
      handlerTimer.stop(HandlerKind.QUERY, query, outcome, started);
    }
  }

  private Buffer guarded(String name, Buffer query, Supplier<Buffer> handler) {
    if (schemaStatus.facts().areInDoubt()) {
      throw new RejectedException(RejectedException.Reason.NOT_CONFIRMED, "the code of this server may not fit the data"
        + " of '" + service.name() + "', which it checks when it has caught up: retry later, or on another server");
    }
    return evaluator.query(name, query, handler);
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return query(metadata.time(), query);
  }

  @Override
  public Future<Buffer> query(long clusterMillis, Buffer bytes) {
    return reads.read(() -> PendingEvent.QUERY.equals(bytes) ? pendingEvents() : answer(clusterMillis, bytes));
  }

  private Future<Buffer> answer(long clusterMillis, Buffer bytes) {
    if (NOTHING.equals(bytes)) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(metadata.lastPosition())));
    }
    return ExceptionSafeCalls.call(() -> {
      Query<?> query = decodeQuery(bytes);
      Moment now = new Moment(Math.max(clusterMillis, metadata.time()), metadata.version(), metadata.lastPosition());
      TypeSerializer.View view = AllFieldsMarker.asksForResponse(bytes) ? TypeSerializer.View.HTTP
        : AllFieldsMarker.asksForAllFields(bytes) ? TypeSerializer.View.STORED : TypeSerializer.View.REDACTED;
      return Future.succeededFuture(timed(query,
        () -> guarded(query.getClass().getSimpleName(), bytes,
          () -> service.answer(state(), query, now, view, uncommitted.stateForQuery().locks()))));
    });
  }

  private Query<?> decodeQuery(Buffer bytes) {
    try {
      return (Query<?>) Json.decodeInput(service.querySerializer(), bytes, Integer.MAX_VALUE,
        TypeSerializer.View.STORED, StrictRequestValidator.ofQuery());
    } catch (Exception e) {
      throw e instanceof CommandFailedException own ? own
        : e instanceof UnknownJsonNameException ? new CommandFailedException(Service.UNKNOWN_COMMAND,
          "the query cannot be read: " + Failures.message(e)) : refusal("query", e);
    }
  }

  private Future<Buffer> pendingEvents() {
    return ExceptionSafeCalls.call(() -> {
      requireState();
      return Future.succeededFuture(PendingEvent.encode(consumers.pendingEvents(metadata)));
    });
  }

  /** The digest leaves out the results of scheduled commands, because another version may produce different results. */
  @Override
  public Future<OptionalLong> stateDigest() {
    return reads.read(() -> ExceptionSafeCalls.call(() -> Future.succeededFuture(
      OptionalLong.of(metadata.digest(metadata.version() == service.version()) + checksumOfState()))));
  }

  private long checksumOfState() {
    requireState();
    return checksumOf(uncommitted.committedState());
  }

  private long checksumOf(StateStore store) {
    TypeSerializer.Rules rules = metadata.stateRules().in(TypeSerializer.View.DIGEST);
    return store.serialize(state -> JsonPrefixChecksum.of(store.stateSerializer(), state, rules, DIGEST_BYTES));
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
  public long eventBytes() {
    return metadata.eventHeapBytes();
  }

  @Override
  public long backlogBytes() {
    return metadata.backlogHeapBytes();
  }

  @Override
  public void dropEvents(long keptBytes) {
    metadata.dropOldEvents(Long.MAX_VALUE, keptBytes);
  }

  @Override
  public void eraseHistory() {
    erases = true;
    metadata.eraseOldEvents();
  }

  @Override
  public Optional<String> whyHistoryRemains() {
    return metadata.whyErasureIsDelayed(service.name());
  }

  @Override
  public Future<ChangePage> changesAfter(long number) {
    return reads.read(() -> Future.succeededFuture(metadata.after(number)));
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
    retryFailedTimersOnce();
    return migrations.isFirstStepDue(metadata, now) || evaluator.nextTimer(now, commandArrivedAt) != null;
  }

  @Override
  public TimerStatus timerStatus(long clusterMillis) {
    return metadata.timerQueue().status(Math.max(0, Math.max(clusterMillis, metadata.time()) - earliestTimer()));
  }

  @Override
  public Optional<Alarm> nextAlarm() {
    reads.requireSameNode();
    retryFailedTimersOnce();
    long due = Math.min(earliestTimer(), metadata.timerQueue().nextRetry());
    return due == Long.MAX_VALUE ? Optional.empty() : Optional.of(new Alarm(due, NOTHING));
  }

  /** Called whenever a leader asks for its timers. */
  private void retryFailedTimersOnce() {
    if (retriedTerm != handlers.limits().term()) {
      retriedTerm = handlers.limits().term();
      metadata.timerQueue().retryFailed(TimerFailure.EXCEPTION, metadata.time());
    }
  }

  private long earliestTimer() {
    return uncommitted.timers().earliestCommitted();
  }

  @Override
  public CommandHandlerOutcome evaluate(long clusterMillis, Optional<Buffer> command, int maxBytes,
                                        BooleanSupplier hasTime) {
    evaluator.advance(clusterMillis);
    if (command.isPresent() ? NOTHING.equals(command.get()) : migrations.isFirstStepDue(metadata, metadata.time())) {
      return evaluator.background(maxBytes, hasTime);
    } else if (command.isPresent() && metadata.version() < service.requiredVersion()) {
      return evaluator.retryLater(null, new RetryLater(OverloadCause.UPGRADE, "this code requires version "
        + service.requiredVersion() + ", which not all members have yet: retry when the upgrade is finished"));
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
    if (metadata.positions().consumers().isEmpty() && migrations.current(metadata) == 0
      && !metadata.timerQueue().hasUnmarked()) {
      return PendingBackgroundWork.NONE;
    }
    return new PendingBackgroundWork(consumers.states(metadata), evaluator.migrationState(),
      migrations.isStepDue(metadata, Math.max(clusterMillis, metadata.time()))
        || !consumers.progress(metadata).isEmpty() || metadata.timerQueue().hasUnmarked());
  }

  @Override
  public Future<?> consume(String consumer, ConsumerRun run) {
    return consumers.call(consumer, run, metadata);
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
    if (!hasCaughtUp) {
      hasCaughtUp = true;
      metadata.timerQueue().retryFailed(TimerFailure.TIMEOUT, metadata.time());
    }
    schemaCheck.caughtUp();
    compareSchema();
  }

  /** A conflict lasts until the server restarts, or restores a snapshot. */
  private void compareSchema() {
    if (schemaStatus.conflict().isEmpty()) {
      schemaStatus = schemaCheck.compare(metadata, uncommitted.droppedValues().keySet());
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
      migrations.history().runs(collections::namesOf), schemaCheck.removals(metadata, uncommitted.droppedValues()));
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
  public List<String> missingGuards() {
    return List.copyOf(evaluator.missingGuards());
  }

  @Override
  public List<String> warnings() {
    return service.warnings();
  }

  @Override
  public void detectLikelyMistakes() {
    migrations.checkBackfills();
  }

  @Override
  public void applyWrites(long clusterMillis, byte[] writes, boolean distinctKeys) {
    requireSnapshotRead();
    if (metadata.isUnused() && EncodedWrites.storeData(writes)) {
      metadata.unused(false);
      compareSchema();
      if (schemaStatus.conflict().isPresent()) {
        throw schemaStatus.conflict().get();
      }
    }
    try {
      uncommitted.apply(clusterMillis, writes, distinctKeys);
    } catch (IllegalArgumentException e) {
      throw explained(e, metadata);
    }
  }

  /** Returns the exception for data that cannot be read. May be called on any thread. */
  private RuntimeException explained(RuntimeException failure, ServiceMetadata ofData) {
    String why = Failures.message(failure);
    return failure instanceof BrokenKeyException ? schemaCheck.unreadable(why, failure.getCause(), ofData)
      : schemaCheck.tooOld(why, failure, ofData).map(RuntimeException.class::cast).orElse(failure);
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
    reads.requireNode("restore");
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
      long nextCollection = ServiceStateSnapshot.readUpToState(in, read);
      schemaCheck.requireReadable(read);
      try {
        next.restore(in, nextCollection, read.stateRules());
      } catch (IllegalArgumentException e) {
        throw explained(e, read);
      }
      return read;
    }).map(read -> {
      replaceState(next, (ServiceMetadata) read);
      converted = metadata.format() == SnapshotLayout.REPLAYING.format();
      metadata.unused(service.requiredVersion() > 0 && isBlank(next));
      if (converted) {
        // no entry follows a converted backup, and it is about to be replaced
        schemaCheck.caughtUp();
      }
      schemaStatus = schemaCheck.compare(metadata, uncommitted.droppedValues().keySet());
      restoring = false;
      return true;
    }).<Void>mapEmpty().recover(cause -> {
      if (mayConvert) {
        return Future.failedFuture(cause);
      } else if (cause instanceof IncompatibleCodeException conflict) {
        schemaStatus = schemaCheck.refused(conflict);
        return Future.succeededFuture();
      }
      return restoreFailed(cause);
    });
  }

  /** True if a restored snapshot shows no trace of a command, not even in the fields that this code has removed. */
  private boolean isBlank(StateStore restored) {
    return metadata.lastId() == 0 && metadata.lastChange() == 0 && metadata.timerAfter(null).isEmpty()
      && restored.removedFields().dropped().values().stream().allMatch(values -> values == 0)
      && checksumOf(restored) == checksumOf(service.newStore());
  }

  /** Reads the first value of a snapshot. The caller must check its version. */
  private ServiceMetadata readMetadata(JsonParser in) throws IOException {
    ServiceMetadata read = (ServiceMetadata) Objects.requireNonNull(
      Json.next(in, ServiceMetadata.SERIALIZER, TypeSerializer.Rules.LENIENT));
    if (SnapshotLayout.of(read.format()).isEmpty()) {
      throw new IllegalStateException("the snapshot of '" + service.name() + "' has format " + read.format()
        + ", but this release reads " + SnapshotLayout.REPLAYING.format() + " to " + SnapshotLayout.NEWEST.format()
        + ": upgrade rafty-vertx on this server");
    }
    if (erases) {
      read.eraseOldEvents();
    }
    return read;
  }

  /**
   * Handles the failure of a restore. A snapshot of a later version is left unread, and the restore succeeds without a
   * state, so that the node can still vote. The node then announces the snapshot's version, which this code rejects
   * just as it rejects that version in the log.
   */
  private Future<Void> restoreFailed(Throwable failure) {
    if (failure instanceof LaterVersionException later) {
      unreadSnapshot = Optional.of(later);
      return Future.succeededFuture();
    }
    return Future.failedFuture(failure instanceof UnknownJsonNameException
      ? new IllegalArgumentException(Failures.message(failure) + ". If this server already runs the newest version,"
        + " upgrade no other server, but put back what that version has renamed or removed. "
        + IncompatibleCodeException.OLD_DATA, failure) : failure);
  }

  /** Validates a command on the leader, before it is logged. An accepted command means the same in later versions. */
  private final class Admission implements Codec<Object> {

    @Override
    public Buffer encode(Object command) {
      return service.commands().encode((Command<?>) command);
    }

    @Override
    public Object decode(Buffer bytes) {
      return NOTHING.equals(bytes) ? bytes : decodeNew(bytes);
    }

    @Override
    public Object command(Buffer bytes) {
      try {
        return decode(bytes);
      } catch (UnknownJsonNameException e) {
        throw new CommandFailedException(Service.UNKNOWN_COMMAND, String.valueOf(e.getMessage()));
      } catch (CommandFailedException own) {
        throw own;
      } catch (Exception e) {
        throw refusal("command", e);
      }
    }
  }
}
