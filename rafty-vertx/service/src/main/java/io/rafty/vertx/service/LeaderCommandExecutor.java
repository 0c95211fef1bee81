package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.internal.spi.CommandHandlerOutcome;
import io.rafty.vertx.service.HandlerRunner.Trigger;
import io.rafty.vertx.service.TimerQueue.Due;
import io.rafty.vertx.service.TransactionAdmission.Transaction;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.UnknownJsonNameException;
import io.rafty.vertx.service.internal.json.UnreachedVersionException;
import io.rafty.vertx.service.internal.json.ValueHooks;
import io.rafty.vertx.service.internal.loop.HandlerTimer;
import io.rafty.vertx.service.internal.loop.IndexStatus;
import io.rafty.vertx.service.internal.loop.PendingBackgroundWork;
import io.rafty.vertx.service.internal.loop.WorkKind;
import io.rafty.vertx.service.internal.state.IndexFailedException;
import io.rafty.vertx.service.internal.state.IndexNotReadyException;
import io.rafty.vertx.service.internal.state.StateChange;
import io.rafty.vertx.service.internal.state.StateStore;
import io.rafty.vertx.service.internal.state.StatementLimitError;
import io.rafty.vertx.service.internal.state.StoredIndexes;
import io.rafty.vertx.service.internal.state.UnreadableValueException;
import io.rafty.vertx.service.internal.state.UnstorableException;
import io.rafty.vertx.spi.RaftMeasurements.HandlerKind;
import io.rafty.vertx.spi.RaftMeasurements.HandlerOutcome;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs command handlers on the leader, and turns their changes into the writes of log entries. Each transaction joins
 * the {@link UncommittedState}, so that the next handler sees it.
 *
 * <p>Commands, timers and the steps of migrations follow the same sequence: {@link #begin}, {@link #handle}, and then
 * {@link #keep} or, after any exception, {@link #abort}. They differ only in their checks, and in what a failure means.
 *
 * <p>A new leader runs no handler until all earlier entries are applied. After each handler, it replaces the writes by
 * their decoded form, unless they are records and plain values that decoding cannot change. The next handler therefore
 * sees exactly the state that every server will have.
 */
final class LeaderCommandExecutor<S, E> {

  private static final Buffer NO_RESULT = Buffer.buffer();

  /** The kind of work that uses the collections. A migration is exempt from the locks that it holds. */
  private enum Use { COMMAND, ENCODING, QUERY, MIGRATION }

  private final Service<S, E> service;
  private final StateStore store;
  private final ServiceMetadata metadata;
  private final EventConsumerTracker<E> consumers;
  private final StateMigrationRunner<S, E> migrations;
  private final HandlerRunner handlers;
  private final CrossServiceReads reads;
  private final TransactionAdmission admission;
  private final UncommittedState uncommitted;
  private final BackfillChecks<S, E> backfillChecks;
  /** See {@link #missingGuards}. The set stays small, because its texts name only handlers, fields and types. */
  private final Set<String> missingGuards = new TreeSet<>();
  /** True if a migration with locks was unfinished during this batch, or if the batch has a step of a backfill. */
  private boolean migrating;

  LeaderCommandExecutor(Service<S, E> service, StateStore store, ServiceMetadata metadata,
                        EventConsumerTracker<E> consumers, StateMigrationRunner<S, E> migrations,
                        HandlerRunner handlers, CrossServiceReads reads, UncommittedState uncommitted) {
    this.service = service;
    this.store = store;
    this.metadata = metadata;
    this.consumers = consumers;
    this.migrations = migrations;
    this.handlers = handlers;
    this.reads = reads;
    this.uncommitted = uncommitted;
    this.admission = new TransactionAdmission(store, metadata, consumers, handlers, uncommitted);
    this.backfillChecks = new BackfillChecks<>(this, store, metadata, migrations);
    store.backfills().use(version -> migrations.isBackfilled(metadata, version));
  }

  /** Called before each transaction. */
  void advance(long clusterMillis) {
    uncommitted.advance(clusterMillis);
    migrating |= migrations.firstLocking(metadata) > 0;
  }

  /**
   * Ends a batch. During a migration, and while a stored value is unreadable, the uncommitted writes are undone,
   * because the node's status then reads the collections. Undoing them also makes the next batch wait for the commit.
   * Every step of a migration needs that wait, because the next batch begins at the committed position, and would
   * otherwise repeat the step.
   */
  void endBatch() {
    uncommitted.endBatch();
    if (migrating || store.unreadable().mayExist()) {
      uncommitted.committedState();
    }
    migrating = false;
  }

  /** Returns the timer that must run at {@code now} before a command that arrived at {@code arrivedAt}, or null. */
  @Nullable Due nextTimer(long now, long arrivedAt) {
    admission.resumeTimers();
    return metadata.timerQueue().next(now, arrivedAt);
  }

  Optional<PendingBackgroundWork.MigrationState> migrationState() {
    return migrations.state(store, metadata);
  }

  IndexStatus maintainIndexes(BooleanSupplier mayBuild) {
    StoredIndexes indexes = store.indexes();
    if (indexes.isEmpty()) {
      return IndexStatus.READY;
    }
    try {
      return handlers.runUpkeep(store.statementLimit(), () -> {
        indexes.maintain(mayBuild);
        return new IndexStatus(indexes.building(), indexes.builtPercent(), indexes.isBehind(),
          indexes.problem().map(failure -> failure));
      });
    } catch (StatementLimitError | UnreadableValueException e) {
      return new IndexStatus(List.of(), 0, false,
        Optional.of(new IllegalStateException("the indexes cannot be updated: " + e.getMessage(), e)));
    }
  }

  /** Describes the handlers that were rejected because they need a version that is not reached. */
  Set<String> missingGuards() {
    return missingGuards;
  }

  Optional<UnreadableValueException> unreadableValue() {
    return store.unreadable().find();
  }

  /**
   * Evaluates a command.
   *
   * @param request supplies the bytes that identify the command
   * @param timer null unless it is a scheduled command
   */
  CommandHandlerOutcome command(Supplier<Command<?>> decoder, Supplier<Buffer> request, @Nullable Due timer,
                                int maxBytes, HandlerTimer handlerTimer) {
    Transaction transaction = begin(timer);
    boolean hadFailed = triggerOf(timer) == Trigger.FAILED_TIMER;
    Command<?> command = null;
    long started = 0;
    CommandHandlerOutcome outcome;
    try {
      command = decoder.get();
      started = handlerTimer.start();
      outcome = command instanceof BuiltInCommand builtIn ? runBuiltIn(transaction, builtIn)
        : run(transaction, command, request, maxBytes);
    } catch (Throwable thrown) {
      if (!store.isInTransaction()) {
        // the heap has run out while the transaction was being kept, so the state can no longer be trusted
        throw thrown;
      }
      abort(transaction);
      String name = command == null ? "a command" : command.getClass().getSimpleName();
      Optional<String> early = command == null ? Optional.empty() : missingGuard("the handler of " + name, thrown);
      // a command that stores a new constant or subtype keeps the code UNKNOWN_COMMAND
      outcome = early.isPresent() && (timer != null || thrown instanceof UnreachedVersionException)
        ? retryLater(timer, new RetryLater(OverloadCause.UPGRADE, early.get() + ": retry when the upgrade is finished"))
        : aborted(name, timer, thrown);
    }
    // unlike other postponed timers, failed timers run in slices even if they succeed. A rejection counts itself
    if (timer != null && hadFailed && (outcome.rejection().isEmpty() || outcome.bug().isPresent())) {
      metadata.timerQueue().countRetry(timer, metadata.time(), handlers.takeMillis());
    }
    if (command != null && !(command instanceof BuiltInCommand)) {
      stop(handlerTimer, timer == null ? HandlerKind.COMMAND : HandlerKind.TIMER, command, outcome, started);
    }
    return outcome;
  }

  @SuppressWarnings("ReferenceEquality") // AFTER_COMMIT is a marker
  private static void stop(HandlerTimer timer, HandlerKind kind, Command<?> command, CommandHandlerOutcome outcome,
                           long started) {
    if (outcome == CommandHandlerOutcome.AFTER_COMMIT) {
      timer.suspend(kind, command, started);
    } else if (outcome.bug().isPresent()) {
      timer.stop(kind, command, HandlerOutcome.FAILED, started);
    } else {
      boolean isRejected = outcome.refusal().isPresent() || outcome.rejection().isPresent();
      timer.stop(kind, command, isRejected ? HandlerOutcome.REJECTED : HandlerOutcome.OK, started);
    }
  }

  /** Returns the outcome of a command whose transaction was undone after an exception. */
  private CommandHandlerOutcome aborted(String name, @Nullable Due timer, Throwable thrown) {
    if (RetryLater.AFTER_COMMIT.equals(thrown)) {
      return CommandHandlerOutcome.AFTER_COMMIT;
    } else if (thrown instanceof RetryLater later) {
      return retryLater(timer, later);
    } else if (thrown instanceof IndexNotReadyException) {
      return retryLater(timer, withoutIndex(thrown));
    } else if (timer != null && needsOtherCode(thrown)) {
      return retryLater(timer, new RetryLater(OverloadCause.UPGRADE, String.valueOf(thrown.getMessage())));
    } else if (timer == null && thrown instanceof UnknownJsonNameException) {
      return CommandHandlerOutcome.refusedEarly(
        new CommandFailedException(Service.UNKNOWN_COMMAND, String.valueOf(thrown.getMessage())));
    } else if (timer == null && thrown instanceof CommandFailedException own
      && own.code().equals(Service.UNKNOWN_COMMAND)) {
      return CommandHandlerOutcome.refusedEarly(own);
    }
    // a handler gets HANDLER_FAILED from a query that it has called, which is no decision to end the timer
    if (thrown instanceof CommandFailedException refusal
      && (timer == null || !refusal.code().equals(CommandFailedException.HANDLER_FAILED))) {
      return new CommandHandlerOutcome(NO_RESULT, Optional.of(refusal), keepEffects(begin(null),
        timer == null ? List.of() : List.of(new ServiceMetadataChange.Cancel(timer.key()))), Optional.empty());
    }
    return timer == null ? failed(name, thrown) : timerFailed(name, timer, thrown);
  }

  /** If a handler has failed because it needs a version that is not reached, records that, and returns why it waits. */
  private Optional<String> missingGuard(String handler, Throwable thrown) {
    Optional<String> why = (thrown instanceof UnknownJsonNameException name ? name.asUnreachedVersion()
      : Optional.of(thrown).filter(UnreachedVersionException.class::isInstance))
      .map(unreached -> handler + " " + unreached.getMessage());
    why.ifPresent(missingGuards::add);
    return why;
  }

  /**
   * True if the failure is no bug in the handler, and may end while this server leads. A timer is then tried until it
   * succeeds.
   */
  private boolean needsOtherCode(Throwable thrown) {
    return (thrown instanceof UnreadableValueException unreadable && unreadable.isReported())
      || (thrown instanceof IndexFailedException index && index.isStored());
  }

  private static RetryLater withoutIndex(Throwable notReady) {
    return new RetryLater(OverloadCause.INDEX, notReady.getMessage() + ": retry later");
  }

  /** Runs a handler with access to the indexes. The caller must call {@code store.indexes().end()} afterwards. */
  private <T> T withIndexes(boolean writes, Supplier<T> handler) {
    store.indexes().begin(writes);
    try {
      return handler.get();
    } finally {
      store.indexes().requireReady();
    }
  }

  /** Rejects a command, or postpones a timer. */
  CommandHandlerOutcome retryLater(@Nullable Due timer, RetryLater later) {
    if (timer != null) {
      TimerQueue queue = metadata.timerQueue();
      long millis = handlers.takeMillis();
      if (later.footprint().isPresent() && !queue.hasFailed(timer)) {
        queue.limit(timer, later, metadata.time(), millis);
      } else {
        queue.postpone(timer, later.why(), metadata.time(), millis);
      }
    }
    return CommandHandlerOutcome.rejected(later.toRejection());
  }

  private boolean isUpgrading() {
    return metadata.version() < service.version();
  }

  // The stages of a transaction

  Transaction begin(@Nullable Due timer) {
    return new Transaction(store.begin(), metadata.lastId(), timer, new ArrayList<>());
  }

  /**
   * Runs a handler under the statement limit, and lets it write. The handler's effects are added to the transaction.
   */
  <T> T handle(Transaction transaction, String name, Supplier<Buffer> request, boolean isScheduled,
               Function<Step<E>, T> handler) {
    Step<E> step = new Step<>(service, metadata, isScheduled, store.statementLimit(), store.locks(),
      transaction.effects());
    Due timer = transaction.timer();
    try {
      if (timer != null) {
        step.cancel(timer.key());
      }
      T result = handlers.run(store.statementLimit(), name, triggerOf(timer), request,
        () -> reads.runHandler(() -> withIndexes(true, () -> store.handle(() -> handler.apply(step)))));
      step.requireStored();
      return result;
    } finally {
      step.end();
    }
  }

  private Trigger triggerOf(@Nullable Due timer) {
    if (timer == null) {
      return Trigger.REQUEST;
    }
    return metadata.timerQueue().hasFailed(timer) ? Trigger.FAILED_TIMER : Trigger.TIMER;
  }

  /**
   * Encodes a handler's writes, and adds its transaction to the uncommitted state. Unless decoding would change
   * nothing, the writes are replaced by their decoded form, so that the leader's state equals the state that every
   * server gets from the entry.
   *
   * @param checks may reject the transaction after its writes were applied to the state
   */
  private CommandHandlerOutcome keep(Transaction transaction, Buffer result, int maxBytes, Use encoding,
                                     Runnable checks) {
    List<ServiceMetadataChange> effects = withRegistrations(transaction.effects());
    // encoding copies a collection that the handler has stored in a second place
    Supplier<byte[]> encoder = () -> encode(transaction, effects, maxBytes - result.length());
    byte[] writes = encoding == Use.MIGRATION ? encoder.get() : guarded(encoding, encoder);
    if (!store.isUnchangedByDecoding(transaction.mark(), metadata.version())) {
      store.beginDecoding(transaction.mark());
      EncodedWrites.apply(writes, store, metadata);
    }
    StateChange change = store.place(transaction.mark());
    checks.run();
    store.indexes().end();
    CommandHandlerOutcome outcome = CommandHandlerOutcome.succeeded(result, writes, List.of());
    uncommitted.add(writes, change, effects, transaction.timer() != null, consumers.exist(metadata));
    return outcome;
  }

  /** Like {@link #keep}, for a transaction that has run no handler. Returns the encoded writes. */
  private byte[] keepEffects(Transaction transaction, List<ServiceMetadataChange> effects) {
    byte[] writes = encode(transaction, effects, Integer.MAX_VALUE);
    uncommitted.add(writes, store.place(transaction.mark()), effects, false, false);
    return writes;
  }

  /**
   * Undoes a transaction. If an invariant of the store is broken, this method throws, so that the failure is never
   * mistaken for a bug in the handler.
   */
  void abort(Transaction transaction) {
    store.indexes().end();
    store.abort(transaction.mark());
    metadata.reset(transaction.lastId(), metadata.time());
  }

  private CommandHandlerOutcome runBuiltIn(Transaction transaction, BuiltInCommand command) {
    return switch (command) {
      case BuiltInCommand.RemoveConsumer(String consumer) -> {
        boolean had = metadata.positions().consumers().containsKey(consumer);
        yield CommandHandlerOutcome.succeeded(Buffer.buffer(Boolean.toString(had)),
          keepEffects(transaction, List.of(consumers.remove(consumer))), List.of());
      }
      case BuiltInCommand.SkipEvent(String consumer, long event) -> {
        List<ServiceMetadataChange> effects = consumers.skip(consumer, event, metadata).stream().toList();
        yield CommandHandlerOutcome.succeeded(JsonObject.of("skipped", !effects.isEmpty()).toBuffer(),
          keepEffects(transaction, effects), List.of());
      }
      case BuiltInCommand.RaiseIds(long floor) -> {
        metadata.reset(Math.max(metadata.lastId(), floor), metadata.time());
        yield CommandHandlerOutcome.succeeded(Buffer.buffer(Long.toString(metadata.idsContinueAfter())),
          keepEffects(transaction, List.of()), List.of());
      }
    };
  }

  private CommandHandlerOutcome run(Transaction transaction, Command<?> command, Supplier<Buffer> request,
                                    int maxBytes) {
    boolean byTimer = transaction.timer() != null;
    Object state = store.state();
    String name = command.getClass().getSimpleName();
    Buffer result = handle(transaction, name, request, byTimer, step ->
      guarded(Use.COMMAND, () -> admission.watch(transaction, command, () -> service.apply(state, command, step))));
    boolean mustDelete = admission.checkOrder(transaction, command);
    WorkKind kind = admission.kindOf(transaction, command);
    admission.checkBacklog(transaction, kind);
    Map<Integer, Consumer<Step<E>>> visits =
      migrations.checksBackfills() ? migrations.visitsOfWrittenEntries(store, metadata, transaction.mark()) : Map.of();
    CommandHandlerOutcome kept = keep(transaction, byTimer ? NO_RESULT : result, maxBytes, Use.ENCODING, () -> {
      if (mustDelete) {
        admission.requireDeletion(transaction);
      }
      checkQuotaAndIndexes(transaction, name, request, kind);
    });
    return visits.isEmpty() ? kept : backfillChecks.checkWrittenEntries(kept, name, visits);
  }

  private void checkQuotaAndIndexes(Transaction transaction, String name, Supplier<Buffer> request, WorkKind kind) {
    admission.checkQuota(transaction, kind);
    if (!store.indexes().isEmpty()) {
      handlers.run(store.statementLimit(), name, triggerOf(transaction.timer()), request, () -> {
        store.indexes().checkWrites();
        return true;
      });
      if (store.indexes().growth() > 0) {
        admission.checkQuota(transaction, kind);
      }
    }
  }

  /**
   * Runs the work, and throws a rejection if the work uses a collection that is being migrated, or that a migration has
   * yet to fill.
   */
  private <T> T guarded(Use use, Supplier<T> work) {
    int version = use == Use.MIGRATION ? 0 : migrations.firstLocking(metadata);
    if (version == 0 && !isUpgrading()) {
      return work.get();
    }
    // the encoder itself looks at each new collection, to see whether it is empty
    Map<String, Integer> unfilled = use == Use.ENCODING ? Map.of() : migrations.unfilled(store, metadata);
    Set<String> locked = new HashSet<>(unfilled.keySet());
    locked.addAll(version == 0 ? Set.of() : migrations.locked(store, metadata, use == Use.QUERY));
    Supplier<T> checked = use != Use.COMMAND && use != Use.QUERY ? work
      : () -> store.locks().guardNested(migrations.unreached(metadata), work);
    return store.locks().guard(locked, checked, path -> {
      if (unfilled.containsKey(path)) {
        return new UnreachedVersionException("uses " + path + " before its migration",
          Objects.requireNonNull(unfilled.get(path)));
      }
      RetryLater later = new RetryLater(OverloadCause.MIGRATION,
        "the request uses data that is being migrated to version " + version + ": retry later");
      return use == Use.QUERY ? later.toRejection() : later;
    });
  }

  /** Runs the handler of a query. */
  Buffer query(String name, Buffer request, Supplier<Buffer> handler) {
    // the locks must be set on the collections that the query reads
    uncommitted.stateForQuery();
    try {
      return handlers.run(store.statementLimit(), name, Trigger.REQUEST, () -> request,
        () -> reads.runQuery(() -> withIndexes(false, () -> guarded(Use.QUERY, handler))));
    } catch (IndexNotReadyException e) {
      throw withoutIndex(e).toRejection();
    } catch (UnreachedVersionException e) {
      throw new RetryLater(OverloadCause.UPGRADE, "the query " + name + " " + e.getMessage()
        + ": retry when the upgrade is finished").toRejection();
    } catch (UnstorableException | StatementLimitError e) {
      throw new CommandFailedException(CommandFailedException.HANDLER_FAILED,
        "the query " + name + " has failed: " + e.getMessage());
    } finally {
      store.indexes().end();
    }
  }

  /**
   * If the effects emit an event, adds the registrations of this code's new consumers before them, so that no consumer
   * misses the event.
   */
  private List<ServiceMetadataChange> withRegistrations(List<ServiceMetadataChange> effects) {
    return !admission.keepsEvents(effects) ? effects
      : Stream.concat(consumers.registrations(metadata).stream(), effects.stream()).toList();
  }

  byte[] encode(Transaction transaction, List<ServiceMetadataChange> effects, int maxBytes) {
    TypeSerializer.Rules rules = metadata.stateRules();
    return EncodedWrites.encode(store, transaction.mark(), isUpgrading() ? rules.with(ValueHooks.LOSSLESS) : rules,
      metadata.lastId() == transaction.lastId() ? 0 : metadata.lastId(), effects, maxBytes);
  }

  /** Returns the outcome of a command whose handler has failed. */
  private CommandHandlerOutcome failed(String name, Throwable thrown) {
    byte[] writes = keepEffects(begin(null), List.of());
    // hide the exception's message: it may contain sensitive data, and the caller may be untrusted
    String why = thrown instanceof UnstorableException || thrown instanceof StatementLimitError ? thrown.getMessage()
      : "the leader has logged the exception";
    return new CommandHandlerOutcome(NO_RESULT,
      Optional.of(new CommandFailedException(CommandFailedException.HANDLER_FAILED,
      "the handler of " + name + " has failed, and nothing was changed: " + why)), writes,
      Optional.of(new CommandHandlerOutcome.Bug(name, thrown)));
  }

  /** Sets a timer aside without a log entry. A later entry marks it. */
  private CommandHandlerOutcome timerFailed(String name, Due timer, Throwable thrown) {
    TimerFailure failure = thrown instanceof StatementLimitError stop && stop.isTimeout() ? TimerFailure.TIMEOUT
      : TimerFailure.EXCEPTION;
    metadata.timerQueue().fail(timer, failure,
      uncommitted.timers().timer(timer.key()).orElseThrow().mark().equals(Optional.of(failure)));
    return CommandHandlerOutcome.failedTimer(
      new CommandHandlerOutcome.Bug(name + ", scheduled as '" + MessageText.shown(timer.key()) + "',", thrown));
  }

  /**
   * Evaluates an entry that has no command. Such an entry stores the positions of the consumers, and carries the next
   * step of a migration. The marks of failed timers come first, in entries of their own.
   */
  CommandHandlerOutcome background(int maxBytes, BooleanSupplier hasTime) {
    if (metadata.timerQueue().hasUnmarked()) {
      return new CommandHandlerOutcome(NO_RESULT, Optional.empty(),
        keepEffects(begin(null), metadata.timerQueue().missingMarks(maxBytes)), Optional.empty());
    }
    List<ServiceMetadataChange> progress = consumers.progress(metadata);
    Optional<CommandHandlerOutcome.Bug> bug = Optional.empty();
    // if a failed step has used up the time, the next entry retries with a smaller step
    for (boolean first = true; migrations.isStepDue(metadata, metadata.time()) && (first || hasTime.getAsBoolean());
         first = false) {
      int version = migrations.current(metadata);
      boolean isBackfill = migrations.isBackfill(metadata);
      String name = (isBackfill ? "the backfill" : "the migration") + " to version " + version;
      Optional<BackgroundProgress.Migration> before = metadata.positions().running();
      Transaction transaction = begin(null);
      CommandHandlerOutcome outcome;
      try {
        outcome = isBackfill ? backfill(transaction, name, progress, maxBytes, hasTime)
          : migrate(transaction, name, progress, maxBytes, hasTime);
      } catch (Throwable thrown) {
        if (!store.isInTransaction()) {
          throw thrown;
        }
        abort(transaction);
        Optional<String> early = missingGuard("a step of " + name, thrown);
        if (RetryLater.AFTER_COMMIT.equals(thrown)) {
          return CommandHandlerOutcome.AFTER_COMMIT;
        } else if (early.isPresent()) {
          migrations.paused(metadata, new RetryLater(OverloadCause.UPGRADE, early.get()));
        } else if (isBackfill && thrown instanceof RetryLater later) {
          migrations.paused(metadata, later);
        } else if (isFinal(thrown) || !migrations.shrinkStep()) {
          bug = Optional.of(new CommandHandlerOutcome.Bug(name, thrown));
          migrations.failed(metadata, thrown);
        }
        continue;
      }
      migrating = true;
      migrations.succeeded(outcome.writes().length, maxBytes);
      return isBackfill && migrations.checksBackfills()
        ? backfillChecks.checkSecondCall(outcome, name, version, before) : outcome;
    }
    return new CommandHandlerOutcome(NO_RESULT, Optional.empty(), keepEffects(begin(null), progress), bug);
  }

  /** True if a smaller step of a migration would fail too. */
  private static boolean isFinal(Throwable thrown) {
    return thrown instanceof RetryLater || (thrown instanceof StatementLimitError stop && stop.isTimeout());
  }

  private CommandHandlerOutcome migrate(Transaction transaction, String name, List<ServiceMetadataChange> progress,
                                        int maxBytes, BooleanSupplier hasTime) {
    ServiceMetadataChange position;
    try {
      position = handle(transaction, name, this::identifyStep, true,
        step -> guarded(Use.MIGRATION, () -> migrations.step(store, metadata, step, hasTime)));
    } catch (IndexNotReadyException e) {
      throw withoutIndex(e);
    } finally {
      store.indexes().end();
    }
    addPositions(transaction, progress, position);
    admission.checkBacklog(transaction, WorkKind.MIGRATION);
    return keep(transaction, NO_RESULT, maxBytes, Use.MIGRATION,
      () -> admission.checkQuota(transaction, WorkKind.MIGRATION));
  }

  private Buffer identifyStep() {
    return Buffer.buffer(metadata.positions().running().toString());
  }

  /** Adds the positions to the transaction, ahead of the effects of the migration's function. */
  private static void addPositions(Transaction transaction, List<ServiceMetadataChange> ofConsumers,
                                   ServiceMetadataChange ofMigration) {
    transaction.effects().add(0, ofMigration);
    transaction.effects().addAll(0, ofConsumers);
  }

  /** Runs a step of a backfill, which must pass the same index checks as a command. */
  private CommandHandlerOutcome backfill(Transaction transaction, String name, List<ServiceMetadataChange> progress,
                                         int maxBytes, BooleanSupplier hasTime) {
    WorkKind kind = migrations.firstLocking(metadata) > 0 ? WorkKind.BACKFILL_BEFORE_LOCKS : WorkKind.BACKFILL;
    try {
      addPositions(transaction, progress, handle(transaction, name, this::identifyStep, true, step -> {
        admission.measureIndexes();
        return guarded(Use.MIGRATION, () -> migrations.step(store, metadata, step,
          () -> hasTime.getAsBoolean() && admission.mayBackfillContinue(kind, step.eventBytes())));
      }));
      admission.checkBacklog(transaction, kind);
      return keep(transaction, NO_RESULT, maxBytes, Use.MIGRATION,
        () -> checkQuotaAndIndexes(transaction, name, this::identifyStep, kind));
    } catch (IndexNotReadyException e) {
      throw new RetryLater(OverloadCause.INDEX, String.valueOf(e.getMessage()));
    }
  }
}
