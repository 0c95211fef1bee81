package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.service.TimerQueue.Due;
import io.rafty.vertx.service.json.UnknownJsonNameException;
import io.rafty.vertx.service.state.EarlyMoveException;
import io.rafty.vertx.service.state.IndexFailedException;
import io.rafty.vertx.service.state.IndexNotReadyException;
import io.rafty.vertx.service.state.StateChange;
import io.rafty.vertx.service.state.StateStore;
import io.rafty.vertx.service.state.StatementLimitError;
import io.rafty.vertx.service.state.StoredIndexes;
import io.rafty.vertx.service.state.UnreadableValueException;
import io.rafty.vertx.service.state.UnstorableException;
import io.rafty.vertx.transaction.CommandHandlerOutcome;
import io.rafty.vertx.transaction.EarlyRefusal;
import io.rafty.vertx.transaction.IndexStatus;
import io.rafty.vertx.transaction.PendingBackgroundWork;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs command handlers on the leader, and turns their changes into the writes of log entries. Each transaction
 * joins the {@link UncommittedState}, so that the next handler sees it.
 */
final class LeaderCommandExecutor<S, E> {

  private static final Buffer NO_RESULT = Buffer.buffer();

  private enum Use { COMMAND, ENCODING, QUERY }

  private final Service<S, E> service;
  private final StateStore store;
  private final ServiceMetadata metadata;
  private final EventConsumerTracker<E> consumers;
  private final StateMigrationRunner<S, E> migrations;
  private final HandlerRunner handlers;
  private final TransactionAdmission admission;
  private final UncommittedState uncommitted;
  /** True if a migration was unfinished during this batch. */
  private boolean migrating;

  LeaderCommandExecutor(Service<S, E> service, StateStore store, ServiceMetadata metadata,
                        EventConsumerTracker<E> consumers, StateMigrationRunner<S, E> migrations,
                        HandlerRunner handlers, UncommittedState uncommitted) {
    this.service = service;
    this.store = store;
    this.metadata = metadata;
    this.consumers = consumers;
    this.migrations = migrations;
    this.handlers = handlers;
    this.uncommitted = uncommitted;
    this.admission = new TransactionAdmission(store, metadata, consumers, handlers, uncommitted);
  }

  /** Called before each transaction. */
  void advance(long clusterMillis) {
    uncommitted.advance(clusterMillis);
    migrating |= migrations.current(metadata) > 0;
  }

  /**
   * Ends a batch. During a migration, and while a stored value is unreadable, the uncommitted writes are undone,
   * because the node's status then reads the collections.
   */
  void endBatch() {
    uncommitted.endBatch();
    if (migrating || store.unreadable().mayExist()) {
      uncommitted.committedState();
    }
    migrating = false;
  }

  /** The timer that must run at {@code now}, before a command that has arrived at {@code arrivedAt}. */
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
      return handlers.run(store.statementLimit(), "the indexes", false, Buffer::buffer, () -> {
        indexes.maintain(mayBuild);
        return new IndexStatus(indexes.building(), indexes.isBehind(), indexes.problem().map(failure -> failure));
      });
    } catch (StatementLimitError | UnreadableValueException e) {
      return new IndexStatus(List.of(), false, Optional.of(new IllegalStateException("the indexes cannot be updated: "
        + indexes.describeStop().filter(any -> e instanceof StatementLimitError).orElse(e.getMessage()), e)));
    }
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
                                int maxBytes) {
    int mark = store.mark();
    long lastId = metadata.lastId();
    String name = "a command";
    try {
      Command<?> command = decoder.get();
      name = command.getClass().getSimpleName();
      return command instanceof BuiltInCommand builtIn ? runBuiltIn(builtIn) : run(command, request, timer, maxBytes);
    } catch (Throwable thrown) {
      store.indexes().end();
      undo(mark, lastId);
      if (thrown instanceof RetryLater later) {
        return retryLater(timer, later);
      } else if (thrown instanceof IndexNotReadyException) {
        return retryLater(timer, withoutIndex(thrown));
      } else if (thrown instanceof EarlyMoveException || (timer != null && needsOtherCode(thrown))) {
        return retryLater(timer, new RetryLater(OverloadCause.UPGRADE, thrown.getMessage()
          + (thrown instanceof UnreadableValueException || thrown instanceof IndexFailedException ? ""
            : ": retry when the upgrade is finished")));
      } else if (timer == null && thrown instanceof UnknownJsonNameException) {
        return refuseEarly(new CommandFailedException(Service.UNKNOWN_COMMAND, String.valueOf(thrown.getMessage())));
      } else if (timer == null && thrown instanceof CommandFailedException own
        && own.code().equals(Service.UNKNOWN_COMMAND)) {
        return refuseEarly(own);
      }
      return failed(name, Optional.ofNullable(timer).map(Due::key), thrown);
    }
  }

  /**
   * Keeps a refusal out of the log. The command may succeed after the upgrade, so its idempotency key must stay unused.
   */
  private static CommandHandlerOutcome refuseEarly(CommandFailedException refusal) {
    return CommandHandlerOutcome.rejected(EarlyRefusal.wrap(refusal));
  }

  /**
   * True if a failure would end with an upgrade or with corrected code. A timer is then postponed instead of dropped,
   * because no caller could retry it.
   */
  private boolean needsOtherCode(Throwable thrown) {
    return (thrown instanceof UnknownJsonNameException && isUpgrading())
      || (thrown instanceof UnreadableValueException unreadable && unreadable.isReported())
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
      if (later.footprint().isPresent()) {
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

  private void undo(int mark, long lastId) {
    store.undo(mark);
    metadata.reset(lastId, metadata.time());
  }

  private CommandHandlerOutcome runBuiltIn(BuiltInCommand command) {
    if (command instanceof BuiltInCommand.RemoveConsumer removal) {
      boolean had = metadata.positions().consumers().containsKey(removal.consumer());
      return CommandHandlerOutcome.succeeded(Buffer.buffer(Boolean.toString(had)),
        writesOf(List.of(consumers.remove(removal.consumer()))), List.of());
    } else if (command instanceof BuiltInCommand.SkipEvent skip) {
      List<ServiceMetadataChange> effects = consumers.skip(skip.consumer(), skip.event(), metadata).stream().toList();
      return CommandHandlerOutcome.succeeded(JsonObject.of("skipped", !effects.isEmpty()).toBuffer(),
        writesOf(effects), List.of());
    }
    long before = metadata.lastId();
    metadata.reset(Math.max(before, ((BuiltInCommand.RaiseIds) command).floor()), metadata.time());
    return CommandHandlerOutcome.succeeded(Buffer.buffer(Long.toString(metadata.lastId())), writesOf(before, List.of()),
      List.of());
  }

  private Step<E> newStep(boolean scheduled) {
    return new Step<>(service, metadata, scheduled, isUpgrading() ? store.warnings()::discarded : null,
      store.statementLimit());
  }

  private CommandHandlerOutcome run(Command<?> command, Supplier<Buffer> request, @Nullable Due timer, int maxBytes) {
    int mark = store.mark();
    long lastId = metadata.lastId();
    Step<E> step = newStep(timer != null);
    if (timer != null) {
      step.cancel(timer.key());
    }
    Object state = store.state();
    List<ServiceMetadataChange> effects = step.effects();
    TransactionAdmission.Transaction transaction = new TransactionAdmission.Transaction(mark, timer, effects);
    String name = command.getClass().getSimpleName();
    Buffer result;
    try {
      result = handlers.run(store.statementLimit(), name, timer != null, request, () -> withIndexes(true, () ->
        store.handle(() -> guarded(Use.COMMAND, () ->
          admission.watch(transaction, command, () -> service.apply(state, command, step))))));
    } finally {
      step.end();
    }
    boolean mustDelete = admission.checkOrder(transaction, command);
    admission.checkBacklog(transaction, command);
    Buffer logged = timer != null ? NO_RESULT : result;
    // encoding copies a collection that the handler has stored in a second place
    List<ServiceMetadataChange> all = withRegistrations(effects);
    byte[] writes = guarded(Use.ENCODING, () -> encode(mark, lastId, all, maxBytes - logged.length()));
    store.checkEntry(writes);
    StateChange change = putOnTrial(mark, writes);
    if (mustDelete) {
      admission.requireDeletion(transaction);
    }
    boolean hasReserve = timer != null || consumers.needs(command);
    admission.checkQuota(transaction, hasReserve);
    if (!store.indexes().isEmpty()) {
      handlers.run(store.statementLimit(), name, timer != null, request, () -> {
        store.indexes().checkWrites();
        return true;
      });
      if (store.indexes().growth() > 0) {
        admission.checkQuota(transaction, hasReserve);
      }
    }
    store.indexes().end();
    uncommitted.add(writes, change, all, timer != null, consumers.exist(metadata));
    return CommandHandlerOutcome.succeeded(logged, writes,
      store.warnings().isEmpty() ? List.of() : warnings("the handler of " + name));
  }

  private List<CommandHandlerOutcome.Warning> warnings(String handler) {
    return Stream.concat(
      store.warnings().mistakes().stream()
        .map(what -> new CommandHandlerOutcome.Warning(handler + " may lose data: " + what, false)),
      store.warnings().discarded().stream().map(what -> new CommandHandlerOutcome.Warning(what + " in " + handler
        + " was discarded, because not all members have reached its version. If that matters, check step.version()"
        + " first", true))).toList();
  }

  /**
   * Runs the work, and throws a rejection if it uses a collection that is being migrated, or reads a collection that a
   * migration has not filled yet.
   */
  private <T> T guarded(Use use, Supplier<T> work) {
    int version = migrations.current(metadata);
    if (version == 0 && !isUpgrading()) {
      return work.get();
    }
    return store.locks().guard(version == 0 ? Set.of() : migrations.locked(store, metadata, use == Use.QUERY),
      use == Use.ENCODING ? Set.of() : migrations.unfilled(store, metadata), work, locked -> {
        String why = locked ? "the request uses data that is being migrated to version " + version + ": retry later"
          : "the request reads data that a migration fills once all members are upgraded: retry later";
        RetryLater later = new RetryLater(locked ? OverloadCause.MIGRATION : OverloadCause.UPGRADE, why);
        return use == Use.QUERY ? later.toRejection() : later;
      });
  }

  /** Runs the handler of a query. */
  Buffer query(String name, Buffer request, Supplier<Buffer> handler) {
    // the locks must be set on the collections that the query reads
    uncommitted.committedState();
    try {
      return handlers.run(store.statementLimit(), name, false, () -> request,
        () -> withIndexes(false, () -> guarded(Use.QUERY, handler)));
    } catch (IndexNotReadyException e) {
      throw withoutIndex(e).toRejection();
    } catch (UnreadableValueException | IndexFailedException | StatementLimitError e) {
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

  /** Encodes the writes since a mark. */
  private byte[] encode(int mark, long lastId, List<ServiceMetadataChange> effects, int maxBytes) {
    return EncodedWrites.encode(store, mark, AbstractServiceStateMachine.rules(metadata), isUpgrading(),
      metadata.lastId() == lastId ? 0 : metadata.lastId(), effects, maxBytes);
  }

  /**
   * Replaces the writes since a mark by their decoded form, unless decoding would change nothing. The leader's state
   * then equals the state that every server gets from the entry.
   */
  private StateChange putOnTrial(int mark, byte[] writes) {
    if (!store.isUnchangedByDecoding(mark, metadata.version())) {
      store.undo(mark);
      EncodedWrites.apply(writes, store, metadata);
    }
    return store.endTrial(mark);
  }

  private byte[] writesOf(List<ServiceMetadataChange> effects) {
    return writesOf(metadata.lastId(), effects);
  }

  /** Evaluates an entry that changes no collection. {@code lastId} is the last id before it. */
  private byte[] writesOf(long lastId, List<ServiceMetadataChange> effects) {
    int mark = store.mark();
    byte[] writes = encode(mark, lastId, effects, Integer.MAX_VALUE);
    uncommitted.add(writes, store.endTrial(mark), effects, false, false);
    return writes;
  }

  /**
   * Returns the outcome of a failed handler. If a timer ran the handler, the timer is removed, because it would
   * otherwise be due forever.
   */
  private CommandHandlerOutcome failed(String name, Optional<String> timer, Throwable thrown) {
    byte[] writes = writesOf(timer.<ServiceMetadataChange>map(ServiceMetadataChange.Cancel::new).stream().toList());
    if (thrown instanceof CommandFailedException refusal) {
      return new CommandHandlerOutcome(NO_RESULT, Optional.of(refusal), writes, Optional.empty());
    }
    // hide the exception's message: it may contain sensitive data, and the caller may be untrusted
    String why = thrown instanceof UnstorableException || thrown instanceof StatementLimitError ? thrown.getMessage()
      : "the leader has logged the exception";
    String origin = timer.map(key -> ", scheduled as '" + AbstractServiceStateMachine.shown(key) + "',").orElse("");
    return new CommandHandlerOutcome(NO_RESULT,
      Optional.of(new CommandFailedException(CommandFailedException.HANDLER_FAILED,
      "the handler of " + name + " has failed, and nothing was changed: " + why)), writes,
      Optional.of(new CommandHandlerOutcome.Bug(name + origin, thrown, timer.isPresent())));
  }

  /** Evaluates the entry without a command: the positions of the consumers, and the next step of a migration. */
  CommandHandlerOutcome background(int maxBytes, BooleanSupplier hasTime) {
    List<ServiceMetadataChange> progress = consumers.progress(metadata);
    Optional<CommandHandlerOutcome.Bug> bug = Optional.empty();
    // if a failed step has used up the time, the next entry retries with a smaller step
    for (boolean first = true; migrations.isStepDue(metadata, metadata.time()) && (first || hasTime.getAsBoolean());
         first = false) {
      int mark = store.mark();
      long lastId = metadata.lastId();
      try {
        String name = "the migration to version " + migrations.current(metadata);
        return CommandHandlerOutcome.succeeded(NO_RESULT, migrate(progress, maxBytes, hasTime), warnings(name));
      } catch (Throwable thrown) {
        undo(mark, lastId);
        if (isFinal(thrown) || !migrations.shrinkStep()) {
          String what = "the migration to version " + migrations.current(metadata);
          bug = Optional.of(new CommandHandlerOutcome.Bug(what, thrown, false));
          migrations.failed(metadata, thrown);
        }
      }
    }
    return new CommandHandlerOutcome(NO_RESULT, Optional.empty(), writesOf(progress), bug);
  }

  /** True if a smaller step of a migration would fail too. */
  private static boolean isFinal(Throwable thrown) {
    return thrown instanceof RetryLater || (thrown instanceof StatementLimitError stop && stop.isTimeout());
  }

  private byte[] migrate(List<ServiceMetadataChange> progress, int maxBytes, BooleanSupplier hasTime) {
    int mark = store.mark();
    long lastId = metadata.lastId();
    Step<E> step = newStep(true);
    List<ServiceMetadataChange> effects = new ArrayList<>(progress);
    try {
      effects.add(handlers.run(store.statementLimit(), "the migration to version " + migrations.current(metadata),
        false,
        () -> Buffer.buffer(metadata.positions().running().toString()),
        () -> withIndexes(true, () -> store.handle(() -> migrations.step(store, metadata, step, hasTime)))));
    } catch (IndexNotReadyException e) {
      throw withoutIndex(e);
    } finally {
      store.indexes().end();
      step.end();
    }
    effects.addAll(step.effects());
    TransactionAdmission.Transaction transaction = new TransactionAdmission.Transaction(mark, null, effects);
    admission.checkBacklogOfMigration(transaction);
    List<ServiceMetadataChange> all = withRegistrations(effects);
    byte[] writes = encode(mark, lastId, all, maxBytes);
    store.checkEntry(writes);
    StateChange change = putOnTrial(mark, writes);
    admission.checkQuota(transaction, true);
    uncommitted.add(writes, change, all, false, consumers.exist(metadata));
    migrations.succeeded(writes.length, maxBytes);
    return writes;
  }
}
