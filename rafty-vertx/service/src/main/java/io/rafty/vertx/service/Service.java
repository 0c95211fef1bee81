package io.rafty.vertx.service;

import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.internal.spi.MachineDirectory;
import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.KotlinCells;
import io.rafty.vertx.service.internal.json.PolymorphicSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializers;
import io.rafty.vertx.service.internal.state.BackfillStatus;
import io.rafty.vertx.service.internal.state.CollectionAccessBlocker;
import io.rafty.vertx.service.internal.state.IndexDefinition;
import io.rafty.vertx.service.internal.state.StateStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Defines an in-memory state machine by its state, and a handler for each command and query. The library provides
 * transactions, snapshots, JSON encoding, scheduled commands, events and rolling upgrades. A service is immutable, so
 * keep it in a constant.
 *
 * <pre>{@code
 * record Book(List<String> guests) { }
 * record Sign(String name) implements Command<Integer> { }
 *
 * static final Service<Book, Void> GUESTS = Service.create("guests", Book.class)
 *   .command(Sign.class, (book, sign, step) -> {
 *     book.guests().add(sign.name());
 *     return book.guests().size();
 *   });
 *
 * RaftVerticle.create(options, GUESTS.newMachine());
 * Future<Integer> number = GUESTS.on(node).request(new Sign("Ann"));
 * }</pre>
 *
 * <p>Each command is a transaction. The leader runs its handler, and the log carries the result and the writes. A
 * command that throws changes nothing, and later code changes never alter the outcome of a logged command. A handler
 * must not block, and must have no side effects, because it may run more than once.
 *
 * <p>The state, commands, queries, results and events may consist of records, Kotlin data classes, enums, sealed
 * interfaces, primitives, {@code String}, {@code BigDecimal}, {@code BigInteger}, {@code UUID}, {@code URI}, the values
 * of {@code java.time}, {@code byte[]}, {@code Buffer}, {@code JsonObject}, {@code JsonArray}, {@code Optional},
 * {@link Cell}, {@code List}, {@code Deque}, sets and maps. Any other type needs a {@link ValueCodec}, or is rejected
 * with an {@link IllegalArgumentException} when it is added. A request must have each field that is neither optional
 * nor {@linkplain Since new}. An unknown field is ignored in results and events; elsewhere it is rejected, unless it is
 * null or {@link Removed}.
 *
 * @param <S> the type of the state: a record of collections and cells, which the commands change
 * @param <E> the type of the events
 */
public final class Service<S, E> {

  /** The error code of a command that uses a type or field that some member does not know: see {@link Since}. */
  public static final String UNKNOWN_COMMAND = "UNKNOWN_COMMAND";

  private static final long DEFAULT_KEPT_BYTES = 4 << 20;

  /** A command handler. It must not block, and must have no side effects. */
  @FunctionalInterface
  public interface Applier<S, C, R, E> {

    /**
     * Changes the state, and returns the result.
     *
     * @throws CommandFailedException to reject the command. Its changes are undone
     */
    @Nullable R apply(S state, C command, Step<E> step);
  }

  /** A query handler. It cannot change the state, and must not block. */
  @FunctionalInterface
  public interface Answerer<S, Q, A> {

    /** Returns the result of the query. An exception is passed to the caller. */
    @Nullable A answer(S state, Q query, Moment now);
  }

  /** A consumer's handler, which performs a side effect for an event, such as sending an email. */
  @FunctionalInterface
  public interface EventHandler<E> {

    /**
     * Handles an event. The leader calls it on a separate thread with the node's context, one call at a time.
     *
     * @param idempotencyKey unique to this event, and the same each time it is delivered to this consumer
     * @return a Future that succeeds when the work is done. The event is redelivered if the Future fails, or does not
     *     complete within the consumer's time limit, which is a minute by default
     */
    Future<?> handle(E event, String idempotencyKey);
  }

  /** Migrates one element. Like an {@link Applier}, it must not block, and must have no side effects. */
  @FunctionalInterface
  public interface Migrator<S, T, E> {

    /**
     * Changes the state. In the source collection, the function may only replace this element, or remove it from a map
     * or set.
     */
    void migrate(S state, T element, Step<E> step);
  }

  /** Migrates one part of an element. Like an {@link Applier}, it must not block, and must have no side effects. */
  @FunctionalInterface
  public interface PartMigrator<S, T, P, E> {

    /**
     * Changes the state. The function must not replace or remove the element. Among the parts, it may only replace this
     * part, or remove it from a map or set.
     */
    void migrate(S state, T element, P part, Step<E> step);
  }

  private record Types<S>(String name, Class<S> state, TypeSerializer stateSerializer, OutputType events,
    ServiceTypeMetadata declared, RouteSerializers routes, ExceptionMappings rejections, RequestValidation validation) {

    /** The routes get new serializers, because the classes of their bodies must be checked again. */
    Types<S> with(RequestValidation newValidation) {
      return new Types<>(name, state, stateSerializer, events, declared, new RouteSerializers(declared, newValidation),
        rejections, newValidation);
    }
  }

  /**
   * The consumers by their names, the migrations by their versions, and the indexes. The migrations up to
   * {@code requiredVersion} are the task of earlier releases.
   */
  private record Tasks<S, E>(Map<String, EventHandler<E>> consumers,
    SortedMap<Integer, StateMigrationRunner.Definition<S, E>> migrations, List<IndexDefinition> indexes,
    int requiredVersion) {
  }

  private record Limits(long keptBytes, OptionalLong statementMillis, OptionalLong answerBytes) {
  }

  private final Types<S> types;
  private final RequestHandlerRegistry<Applier<S, Object, Object, E>> commands;
  private final RequestHandlerRegistry<Answerer<S, Object, Object>> queries;
  private final Tasks<S, E> tasks;
  private final int version;
  private final Limits limits;
  private final List<String> warnings;
  /** Set by the first {@link #newMachine}, because the checks are slow, and a server may have thousands of groups. */
  private volatile boolean isChecked;

  private Service(Types<S> types, RequestHandlerRegistry<Applier<S, Object, Object, E>> commands,
    RequestHandlerRegistry<Answerer<S, Object, Object>> queries, Tasks<S, E> tasks, int version, Limits limits,
    List<String> warnings) {
    this.types = types;
    this.commands = commands;
    this.queries = queries;
    this.tasks = tasks;
    this.version = version;
    this.limits = limits;
    this.warnings = warnings;
  }

  /** Creates a service without events: see {@link #create(String, Class, Class)}. */
  public static <S> Service<S, Void> create(String name, Class<S> state) {
    return create(name, state, Void.class);
  }

  /**
   * Creates a service that has no commands yet.
   *
   * @param name its {@link StateMachine#application()}, which must never change
   * @param state a record whose fields are declared as {@code Map}, {@code Set}, their sorted and navigable interfaces,
   *     {@code List}, {@code Deque} or {@link Cell}. These may contain records with further collections
   * @throws IllegalArgumentException if a type cannot be stored; the message names the field
   */
  public static <S, E> Service<S, E> create(String name, Class<S> state, Class<E> events) {
    return create(name, state, events, new ValueCodec[0]);
  }

  /**
   * Like {@link #create(String, Class, Class)}, with codecs for further types. For a service without events, pass
   * {@code Void.class}.
   */
  public static <S, E> Service<S, E> create(String name, Class<S> state, Class<E> events, ValueCodec... codecs) {
    ServiceTypeMetadata declared = new ServiceTypeMetadata(List.of(codecs));
    // creating a store rejects a state whose changes could not be replicated
    declared.newStore(state);
    TypeSerializers serializers = declared.newSerializers();
    TypeSerializer stateSerializer = serializers.of(state);
    RequestValidation validation = RequestValidation.NONE;
    Types<S> types = new Types<>(Objects.requireNonNull(name, "name"), state, stateSerializer,
      OutputType.of(events, serializers), declared, new RouteSerializers(declared, validation), ExceptionMappings.NONE,
      validation);
    return new Service<>(types, RequestHandlerRegistry.none(), RequestHandlerRegistry.none(),
      new Tasks<>(Map.of(), new TreeMap<>(), List.of(), 0), serializers.newest(),
      new Limits(DEFAULT_KEPT_BYTES, OptionalLong.empty(), OptionalLong.empty()), List.copyOf(serializers.warnings()));
  }

  /**
   * Returns a copy of this service with a handler for a command, or for all commands of a sealed interface.
   *
   * <p>A {@code StackOverflowError} or an {@code OutOfMemoryError} fails only the command too. The caller gets the
   * first 500 characters of a rejection's message, and the first 64 of its code.
   *
   * <p>The collections that a handler puts into the state are converted to the library's own when it returns. Moving a
   * collection within the state does not copy it. Besides the cases in the manual, a command fails if a set or map
   * would lose an element, if a key or an element of a set is null, is changed after it was added, or cannot be found
   * again, if an event or a timer could not be read back as it is, if a value contains itself, or if collections are
   * nested more than 250 levels deep. A record's constructor may make a collection immutable, although {@code
   * Map.copyOf} and {@code Set.copyOf} iterate in a different order on each server. It must not replace it with a
   * mutable copy, reject the modified collection, or derive another field from it. A constructor that changes the
   * inside of an argument is not always detected.
   *
   * <p>A migration may leave a collection of its source in a second place. In Kotlin, linked maps and sets are accepted
   * and sorted, and {@code copy()} may share a property that is declared as a read-only {@code List}, {@code Set} or
   * {@code Map}. If its type is a type parameter, as in a {@code Pair}, pass a copy from {@code toList()}.
   */
  public <C extends Command<R>, R> Service<S, E> command(Class<C> type, Applier<S, C, R, E> apply) {
    Objects.requireNonNull(apply, "apply");
    TypeSerializers serializers = types.declared.newSerializers();
    return with(commands.with(serializers, type, Command.class,
      (state, command, step) -> apply.apply(state, type.cast(command), step)), queries, serializers);
  }

  /** Returns a copy of this service with a handler for a query, or for all queries of a sealed interface. */
  public <Q extends Query<A>, A> Service<S, E> query(Class<Q> type, Answerer<S, Q, A> answer) {
    Objects.requireNonNull(answer, "answer");
    TypeSerializers serializers = types.declared.newSerializers();
    return with(commands, queries.with(serializers, type, Query.class,
      (state, query, now) -> answer.answer(state, type.cast(query), now)), serializers);
  }

  private Service<S, E> with(RequestHandlerRegistry<Applier<S, Object, Object, E>> allCommands,
    RequestHandlerRegistry<Answerer<S, Object, Object>> allQueries, TypeSerializers added) {
    return new Service<>(types, allCommands, allQueries, tasks, Math.max(version, added.newest()), limits,
      Stream.concat(warnings.stream(), added.warnings().stream()).distinct().toList());
  }

  /**
   * Returns a copy of this service with a consumer, which receives each event in order, at least once, on the leader.
   * The consumer begins with the first event that a leader with this code emits. After a leader change, recent events
   * are redelivered: up to 1,000, or for a fast consumer as many as it has handled in 250 ms, and 10,000 at most. A
   * call on the old leader may overlap the calls on the new leader.
   *
   * <p>No event is dropped before all consumers have handled it. When unhandled events take eight times
   * {@link #keepChanges}, or those of all services fill their share of a voter's heap, commands that emit events are
   * rejected. This also applies to a consumer that has been removed from the code, until
   * {@link ServiceNode#removeConsumer} is called.
   *
   * <p>Timers, and commands that a consumer itself needs, may exceed that limit for a while. The condition {@code
   * consumer-behind} reports half of it, and a single event that has taken 10 s. With a time limit above 1 minute, it
   * reports a call only once that has failed.
   *
   * <p>A consumer needs a command if it fails because that command was rejected, by any {@link ServiceNode}. Consumers
   * that send commands to each other's groups therefore do not wait for each other, provided that they run on voters of
   * both groups, and pass the rejection on as their failure or its cause.
   *
   * @param name 1 to 40 letters, digits, hyphens and underscores. Its position is stored under that name
   * @throws IllegalStateException if the service has no events
   */
  public Service<S, E> consumer(String name, EventHandler<E> handler) {
    if (types.events.isVoid()) {
      throw new IllegalStateException("'" + name() + "' has no events for a consumer: pass their class to"
        + " Service.create");
    }
    Map<String, EventHandler<E>> more = new TreeMap<>(tasks.consumers);
    if (more.put(EventConsumerTracker.requireName(name), Objects.requireNonNull(handler, "handler")) != null) {
      throw new IllegalArgumentException("there are two consumers named '" + name + "': rename the new consumer");
    }
    return new Service<>(types, commands, queries, new Tasks<>(more, tasks.migrations, tasks.indexes,
      tasks.requiredVersion), version, limits, warnings);
  }

  /**
   * Like {@link #consumer(String, EventHandler)}, but replaces the default time limit of one minute per call. After
   * that time, the call's thread is interrupted, and the event is redelivered.
   *
   * <p>The wait for one of the process's consumer threads does not count. A thread that ignores its interrupt is
   * abandoned. A consumer is not called while it has 4 abandoned threads, or while it has one and the process has 64;
   * the condition {@code consumer-behind} then says so.
   *
   * @param timeLimit the time from the beginning of a call until its Future must be complete; at least 1 ms
   */
  public Service<S, E> consumer(String name, Duration timeLimit, EventHandler<E> handler) {
    return consumer(name, TimeLimitedHandler.of(name, timeLimit, handler));
  }

  /**
   * Returns a copy of this service with an index. A server builds its indexes after each start, and is not ready until
   * then.
   *
   * <p>Until then, requests that read the index, or store values in a map with a unique index, may get status 503, and
   * the server leaves the leadership to a voter that has its indexes. The same holds after an error has interrupted an
   * update of the index. A command fails if the index's function throws for a value that it stores. A write to a
   * collection within an entry does not call the function if it has never read that field. A function that loops on a
   * stored value is stopped if it reads a collection of the state, and is tried again after 10 minutes. Any other loop
   * blocks the server.
   *
   * @throws IllegalArgumentException if the index is not on a map in a field of the state, or its name is taken
   */
  public Service<S, E> index(Index<S, ?, ?, ?> index) {
    if (tasks.indexes.stream().anyMatch(other -> other.name().equals(index.name()))) {
      throw new IllegalArgumentException("there are two indexes named '" + index.name() + "': rename the new index");
    }
    // adding the index to a new store rejects an invalid map
    newStore().indexes().add(index.definition(), types.declared::newSerializers);
    return new Service<>(types, commands, queries, new Tasks<>(tasks.consumers, tasks.migrations,
      Stream.concat(tasks.indexes.stream(), Stream.of(index.definition())).toList(), tasks.requiredVersion), version,
      limits, warnings);
  }

  /**
   * Returns a copy of this service with a migration, and with its version raised to at least {@code inVersion}. The
   * migration runs once, when all members have reached that version. The leader passes each element of the source to
   * the function, in a series of short transactions. A transaction that fails is rolled back, reported, and retried, so
   * a fixed version of the code resumes at the same element.
   *
   * <p>Until it finishes, the migration has exclusive access to its collections: the source, the fields of the state
   * that are new in this version, and any field that it has changed. Requests that use them are rejected, and timers
   * wait. Queries can still read a source that the migration has not changed.
   *
   * <p>A new migration needs a number above the version that the cluster has reached, and keeps that number for good. A
   * server rejects code that breaks this rule, or that lacks a migration without {@link #requiresVersion}.
   *
   * <p>In the source, the function may only replace the current element, for example with {@code entry.setValue}, or
   * remove it from a map or set. To change the elements of a list or queue, add them to a new collection. A function
   * that throws is retried every 10 s. One that exceeds the time limit for handlers is retried only after a leader
   * change.
   *
   * <p>The cluster records what each reached number stands for: a migration or a backfill, the stored name of its
   * source, and its name. The function may be corrected, the source renamed with {@link StoredAs}, and a name added
   * later. A number may be used again if its deployment was rolled back before that version was reached.
   *
   * @param source returns a set, list or queue in a field of the state, or the {@code keySet()}, {@code values()} or
   *     {@code entrySet()} of a map there
   * @throws IllegalArgumentException if the source is anything else, or the version has a migration already
   */
  public <T> Service<S, E> migration(int inVersion, Function<S, Collection<T>> source, Migrator<S, T, E> migrate) {
    return migration(inVersion, "", source, migrate);
  }

  /**
   * Like {@link #migration(int, Function, Migrator)}, with a name. The cluster records the name, and rejects code that
   * gives this version to another migration of the same collection, or gives this name to another version.
   *
   * @param name must never change once it is deployed; empty for a migration without a name
   * @throws IllegalArgumentException also if another migration or backfill has that name
   */
  public <T> Service<S, E> migration(int inVersion, String name, Function<S, Collection<T>> source,
                                     Migrator<S, T, E> migrate) {
    Objects.requireNonNull(migrate, "migrate");
    return with(StateMigrationRunner.Definition.<S, T, T, E>of(inVersion, name, source, Optional.empty(),
      (state, element, same, step) -> migrate.migrate(state, element, step)));
  }

  /**
   * Like {@link #migration(int, Function, Migrator)}, for elements that are too large for one transaction, such as a
   * tenant with all its orders. The function is called for each part of each element.
   *
   * <p>The function must not replace the element, or the collection of its parts.
   *
   * @param parts returns a list, set or queue within an element, or the {@code keySet()}, {@code values()} or
   *     {@code entrySet()} of a map there
   */
  public <T, P> Service<S, E> migration(int inVersion, Function<S, Collection<T>> source,
                                        Function<T, Collection<P>> parts, PartMigrator<S, T, P, E> migrate) {
    return migration(inVersion, "", source, parts, migrate);
  }

  /**
   * Like {@link #migration(int, Function, Function, PartMigrator)}, with a
   * {@linkplain #migration(int, String, Function, Migrator) name}.
   */
  public <T, P> Service<S, E> migration(int inVersion, String name, Function<S, Collection<T>> source,
                                        Function<T, Collection<P>> parts, PartMigrator<S, T, P, E> migrate) {
    return with(StateMigrationRunner.Definition.of(inVersion, name, source, Optional.of(parts),
      Objects.requireNonNull(migrate, "migrate")));
  }

  /**
   * Returns a copy of this service with a backfill, and with its version raised to at least {@code inVersion}. A
   * backfill is a {@linkplain #migration(int, Function, Migrator) migration} of a map that locks nothing. Commands and
   * queries go on, and see entries with and without the new value until {@link #isBackfilled} returns true.
   *
   * <p>The deployment that adds a backfill must raise the version of the service. The backfill begins when that version
   * is reached, and ends at the largest key that the map had then. Each entry that exists throughout is visited exactly
   * once, in its current form. An entry that is written meanwhile may or may not be visited afterwards, so handlers
   * must write the new value, and the function must leave filled entries alone. Do not change the {@code compareTo}
   * method or the constructor of the keys until the backfill has ended.
   *
   * <p>A step that would duplicate a key of a unique index fails. A later migration waits for the backfill, and holds
   * its own locks meanwhile.
   *
   * <p>The function may also change other collections, emit events and schedule commands. A step that fails is retried,
   * and the condition {@code migration-failed} names its entry, which a command can correct. The backfill waits while
   * the leader builds an index that it needs, while it would exceed the quota, and while its events would fill more
   * than a quarter of the consumers' backlog.
   *
   * <p>Until its version is reached, handlers must leave the new field empty, and keep updating the fields from which
   * the backfill computes it.
   *
   * @param map returns a map in a field of the state
   * @param fill in that map, it may only change, replace or remove the given entry
   * @throws IllegalArgumentException if the map is anything else, or the version has a migration or backfill already
   */
  public <K, V> Service<S, E> backfill(int inVersion, Function<S, Map<K, V>> map,
                                       Migrator<S, Map.Entry<K, V>, E> fill) {
    return backfill(inVersion, "", map, fill);
  }

  /**
   * Like {@link #backfill(int, Function, Migrator)}, with a
   * {@linkplain #migration(int, String, Function, Migrator) name}.
   */
  public <K, V> Service<S, E> backfill(int inVersion, String name, Function<S, Map<K, V>> map,
                                       Migrator<S, Map.Entry<K, V>, E> fill) {
    return with(StateMigrationRunner.Definition.backfill(inVersion, name, Objects.requireNonNull(map, "map"),
      Objects.requireNonNull(fill, "fill")));
  }

  /**
   * Tells a handler or query whether a {@linkplain #backfill(int, Function, Migrator) backfill} has ended in the state
   * that it sees.
   *
   * @param map the map of the backfill, from the state that the handler or query got
   * @throws IllegalArgumentException if the map is not part of a state, or the service has no backfill in that version
   */
  public static boolean isBackfilled(Map<?, ?> map, int inVersion) {
    return BackfillStatus.hasEnded(map, inVersion);
  }

  private Service<S, E> with(StateMigrationRunner.Definition<S, E> migration) {
    int inVersion = migration.version();
    String name = Objects.requireNonNull(migration.name(), "name");
    if (!name.isEmpty() && tasks.migrations.values().stream().anyMatch(other -> other.name().equals(name))) {
      throw new IllegalArgumentException("there are two migrations named '" + name + "': rename the new migration");
    }
    // starting a traversal rejects an invalid source
    migration.traverse(newStore(), this);
    SortedMap<Integer, StateMigrationRunner.Definition<S, E>> more = new TreeMap<>(tasks.migrations);
    if (inVersion < 1 || more.put(inVersion, migration) != null) {
      throw new IllegalArgumentException("a migration cannot have version " + inVersion + ": give each migration"
        + " and backfill a unique version, starting at 1. One deployment may raise the version by several steps");
    }
    return new Service<>(types, commands, queries, new Tasks<>(tasks.consumers, more, tasks.indexes,
      tasks.requiredVersion), Math.max(version, inVersion), limits, warnings);
  }

  /**
   * Returns a copy of this service with at least that version. {@link Since} raises the version automatically, so this
   * is for changes that add no type or field.
   */
  public Service<S, E> version(int atLeast) {
    return new Service<>(types, commands, queries, tasks, Math.max(version, atLeast), limits, warnings);
  }

  /**
   * Returns a copy of this service that runs only on data which has reached that version, and whose migrations and
   * backfills up to that version have finished. Add it when you delete a migration. The version of the service is
   * raised to at least that number.
   *
   * <p>A server rejects any older data without changing it, for example an old backup, or a cluster that has skipped a
   * release. It decides that when it has caught up, and takes no snapshot while its data is too old.
   *
   * <p>A service in which no command has stored anything yet meets every requirement. If its members still run
   * different releases, this code rejects commands with status 503 until the required version is reached.
   *
   * <p>A server also rejects code that removes a field and skips a version which it neither requires nor has a
   * migration for. Require the highest such version, and deploy that release first. If no release had that number,
   * renumber the new code so that it leaves no gap.
   */
  public Service<S, E> requiresVersion(int atLeast) {
    if (atLeast < 0) {
      throw new IllegalArgumentException("requiresVersion is " + atLeast + "; allowed: 0 or more");
    }
    return new Service<>(types, commands, queries, new Tasks<>(tasks.consumers, tasks.migrations, tasks.indexes,
      Math.max(tasks.requiredVersion, atLeast)), Math.max(version, atLeast), limits, warnings);
  }

  /** Returns the service's {@link StateMachine#machineVersion()}; 0 by default. */
  public int version() {
    return version;
  }

  /**
   * Returns a copy of this service with another limit for the recent events that are retained for lagging readers. A
   * server retains fewer events if the events of all its services do not fit into its heap.
   *
   * @param bytes the limit, 4 MiB by default. Each event counts as the size of its JSON plus 100 bytes
   */
  public Service<S, E> keepChanges(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("keepChanges is " + bytes + " bytes; allowed: 1 or more");
    }
    return new Service<>(types, commands, queries, tasks, version,
      new Limits(bytes, limits.statementMillis, limits.answerBytes), warnings);
  }

  /**
   * Returns a copy of this service with a fixed limit for the JSON of a query's answer, and of a response that
   * {@link ServiceNode} serves. A larger answer fails with {@link CommandFailedException#ANSWER_TOO_LARGE}.
   *
   * <p>An answer whose decoded objects would not fit fails too, and a client does not repeat such a query. If a route
   * may have sent a command, its status is 504 instead. All answers that are being encoded, decoded, queued for a busy
   * caller or downloaded may together take two thirds of the free heap, of which downloads get half. Beyond that, or if
   * more than 90% of the real heap is in use, large answers are rejected with status 503, but never fail permanently.
   * What a handler allocates is not limited.
   *
   * @param bytes the limit. The default is a third of the heap that the state leaves free, and the limit never exceeds
   *   two thirds of that free heap
   */
  public Service<S, E> answerLimit(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("answerLimit is " + bytes + " bytes; allowed: 1 or more");
    }
    return new Service<>(types, commands, queries, tasks, version,
      new Limits(limits.keptBytes, limits.statementMillis, OptionalLong.of(bytes)), warnings);
  }

  /**
   * Returns a copy of this service with another limit for the time of one command, query, timer or step of a migration.
   * By default, the limit is the node's {@code requestTimeout}. A handler that exceeds the limit fails at its next use
   * of the state. No other request runs meanwhile, so a limit below the election timeout also avoids an election.
   *
   * <p>A handler that reaches the limit can cost its server the leadership, so the same request fails without running
   * if it arrives again soon. A loop that never uses the state cannot be stopped, but the server logs the handler's
   * name, as it does for any handler that takes longer than {@code heartbeatInterval} and 100 ms. The upkeep of indexes
   * does not count, except between lookups in the same index. Instead, the limit applies to each call of an index's
   * function.
   */
  public Service<S, E> statementLimit(Duration limit) {
    if (limit.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("statementLimit is " + limit + "; allowed: 1 ms or more");
    }
    return new Service<>(types, commands, queries, tasks, version,
      new Limits(limits.keptBytes, OptionalLong.of(TimeUnit.MILLISECONDS.convert(limit)), limits.answerBytes),
      warnings);
  }

  /**
   * Returns a copy of this service that treats an exception of that class or a subclass like the
   * {@link CommandFailedException} that the function returns. This applies to the handlers of commands and queries, to
   * the constructors of request bodies, and to the failures that {@link ServiceNode} serves. If several mapped classes
   * match, the most specific class applies. The function must not block.
   *
   * @throws IllegalArgumentException if the class is mapped already, or if the library throws it too, as it does
   *   {@code IllegalArgumentException}, {@code IllegalStateException} and their superclasses
   */
  public <X extends Exception> Service<S, E> rejectOn(Class<X> type,
                                                      Function<? super X, CommandFailedException> rejection) {
    return new Service<>(new Types<>(types.name, types.state, types.stateSerializer, types.events,
      types.declared, types.routes, types.rejections.with(type, rejection), types.validation), commands, queries, tasks,
      version, limits, warnings);
  }

  /**
   * Returns a copy of this service that passes each command and query to a check before its handler runs, for example
   * to run Bean Validation. The check also gets the records of {@link ServiceNode#readBody}, but not the commands of
   * timers. Like a handler, it must not block, and it rejects a request by throwing a {@link CommandFailedException}.
   * Several checks run in the order in which they were added.
   *
   * <p>Any exception other than a rejection gives status 500.
   */
  public Service<S, E> validator(Consumer<Object> check) {
    return with(types.validation.and(Objects.requireNonNull(check, "check")));
  }

  /**
   * Returns a copy of this service whose requests are read and checked by a controller, or by other code of the
   * application. It may then have annotations of Bean Validation without a {@link #validator}, and commands with
   * setters, private fields or a {@code @JsonCreator}. {@link ServiceNode#serveBody} and {@link ServiceNode#readBody}
   * still reject the latter classes. The service also does not warn about a field that no request body can fill.
   */
  public Service<S, E> suppressValidationWarnings() {
    return with(types.validation.checkedElsewhere());
  }

  private Service<S, E> with(RequestValidation validation) {
    return new Service<>(types.with(validation), commands, queries, tasks, version, limits, warnings);
  }

  /** The name of the application. */
  public String name() {
    return types.name();
  }

  /**
   * Creates a state machine with an empty state, for one start of one node. Do not wrap it.
   *
   * @throws IllegalArgumentException if a request declares a check that would be skipped, or the initial value of a
   *     Kotlin {@link Cell} contradicts its type. The message names each field and its cure
   */
  public StateMachine newMachine() {
    if (!isChecked) {
      checkTypes();
      isChecked = true;
    }
    return new TransactionalServiceStateMachine<>(this);
  }

  private void checkTypes() {
    types.validation.requireNoSkippedChecks(commands.serializer(), queries.serializer());
    List<String> cells = KotlinCells.contradictions(types.stateSerializer, CellSerializer.class::isInstance);
    if (!cells.isEmpty()) {
      throw new IllegalArgumentException(String.join(".\n", cells));
    }
    types.routes.omit(warnings());
  }

  /**
   * Returns a typed interface to the state machine that runs the service of this {@link #name()}. Given a node, that is
   * its unnamed state machine, or else the only one that runs the service. To choose among several, pass
   * {@link RaftNode#machine}. The call is cheap, and works before the node has started. An application's own
   * implementation of {@link ReplicatedMachine} is used as it is.
   *
   * @throws IllegalArgumentException if the selected state machine runs something else, or the node has none or several
   *     to choose from. The message names the candidates
   */
  public ServiceNode<E> on(ReplicatedMachine machine) {
    return new ServiceNode<>(this,
      MachineDirectory.find(machine, new MachineDirectory.Application(name(), true)).orElse(machine));
  }

  /** The codec of the commands, for the test kit and for raw requests. */
  public Codec<Command<?>> commands() {
    return codec(commands.serializer(), TypeSerializer.Rules.STRICT);
  }

  /** The codec of the queries. */
  public Codec<Query<?>> queries() {
    return codec(queries.serializer(), TypeSerializer.Rules.STRICT);
  }

  /** The codec of the events. Decoding fails for an event with an unknown field, unless {@link Removed} names it. */
  public Codec<E> events() {
    return Codec.of(event -> Json.encode(types.events.serializer(), event, TypeSerializer.Rules.LENIENT),
      bytes -> EventConsumerTracker.decode(this, bytes));
  }

  /** The codec of a command's result. */
  public <R> Codec<R> resultOf(Command<R> command) {
    return codec(outputOf(command).serializer(), TypeSerializer.Rules.LENIENT);
  }

  /** The codec of a query's result. */
  public <A> Codec<A> answerTo(Query<A> query) {
    return codec(outputOf(query).serializer(), TypeSerializer.Rules.LENIENT);
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the serializer was made for this type, and a result may be null
  private static <T> Codec<T> codec(TypeSerializer serializer, TypeSerializer.Rules rules) {
    return Codec.of(value -> Json.encode(serializer, value, rules), bytes -> (T) Json.decode(serializer, bytes, rules));
  }

  Buffer apply(Object state, Command<?> command, Step<E> step) {
    RequestHandlerRegistry.Entry<Applier<S, Object, Object, E>> handler = commands.of(command);
    try {
      if (!step.isScheduled()) {
        types.validation.check(command);
      }
      return step.result(handler.output().serializer(), handler.function().apply(cast(state), command, step));
    } catch (Exception thrown) {
      types.rejections.throwIfMapped(thrown);
      throw thrown;
    }
  }

  Buffer answer(Object state, Query<?> query, Moment now, TypeSerializer.View view, CollectionAccessBlocker locks) {
    RequestHandlerRegistry.Entry<Answerer<S, Object, Object>> handler = queries.of(query);
    try {
      types.validation.check(query);
      BoundedAnswer encoder = newAnswer(query);
      Object answer = handler.function().answer(cast(state), query, now);
      return locks.answering(answer,
        () -> encoder.encode(handler.output().serializer(), answer, TypeSerializer.Rules.LENIENT.in(view)));
    } catch (Exception thrown) {
      types.rejections.throwIfMapped(thrown);
      throw thrown;
    }
  }

  /** Creates the memory limit for one answer. The query is null for the result of a route's own function. */
  BoundedAnswer newAnswer(@Nullable Query<?> query) {
    return new BoundedAnswer(HeapUsage.PROCESS, limits.answerBytes, query);
  }

  ExceptionMappings rejections() {
    return types.rejections;
  }

  RequestValidation validation() {
    return types.validation;
  }

  RouteSerializers routeSerializers() {
    return types.routes;
  }

  S cast(Object state) {
    return types.state.cast(state);
  }

  OutputType outputOf(Command<?> command) {
    return commands.of(command).output();
  }

  OutputType outputOf(Query<?> query) {
    return queries.of(query).output();
  }

  Map<String, EventHandler<E>> consumers() {
    return tasks.consumers;
  }

  SortedMap<Integer, StateMigrationRunner.Definition<S, E>> migrations() {
    return tasks.migrations;
  }

  int requiredVersion() {
    return tasks.requiredVersion;
  }

  /** The warnings about the service's types, which a node logs at its start. */
  List<String> warnings() {
    return Stream.concat(warnings.stream(), types.validation.warnings(commands.serializer()).stream()).toList();
  }

  StateStore newStore() {
    StateStore store = types.declared.newStore(types.state);
    tasks.indexes.forEach(index -> store.indexes().add(index, types.declared::newSerializers));
    return store;
  }

  TypeSerializer stateSerializer() {
    return types.stateSerializer();
  }

  OutputType eventOutput() {
    return types.events;
  }

  PolymorphicSerializer querySerializer() {
    return queries.serializer();
  }

  PolymorphicSerializer commandSerializer() {
    return commands.serializer();
  }

  long keptBytes() {
    return limits.keptBytes;
  }

  /** The time limit of a handler; empty if the node's {@code requestTimeout} is the limit. */
  OptionalLong statementMillis() {
    return limits.statementMillis;
  }
}
