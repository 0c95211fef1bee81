package io.rafty.vertx.service;

import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.service.json.Choice;
import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.Shape;
import io.rafty.vertx.service.json.Shapes;
import io.rafty.vertx.service.state.Store;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a state machine in memory: a state, and a handler for each command and query. Transactions,
 * snapshots, JSON, scheduled commands, events and upgrades come with it. It is immutable: keep it in a constant.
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
 * command that throws changes nothing, and no later code changes an outcome. A handler must not block, and must have no
 * side effects, because it may run more than once.
 *
 * <p>All types consist of records, enums, sealed interfaces, {@code int}, {@code long}, {@code double}, {@code
 * boolean}, {@code String}, {@code BigDecimal}, {@code UUID}, {@code Instant}, {@code LocalDate}, {@code Duration},
 * {@code Optional}, {@link Cell}, {@code List}, {@code Deque}, and sets and maps in their natural order. Outside the
 * state, final classes with a constructor without arguments work too. Any other type is refused with an {@link
 * IllegalArgumentException} when it is added. A missing field is zero, false or empty. An unknown field is ignored in
 * results and events; elsewhere it is refused, unless it is null or {@link Removed}.
 *
 * @param <S> the type of the state: a record of collections and cells, which the commands change
 * @param <E> the type of the events
 */
public final class Service<S, E> {

  /** The code with which a command is refused if some member does not know all of it: see {@link Since}. */
  public static final String UNKNOWN_COMMAND = "UNKNOWN_COMMAND";

  private static final long DEFAULT_KEPT_BYTES = 4 << 20;

  /** What a command does. It must not block, and must have no side effects. */
  @FunctionalInterface
  public interface Applier<S, C, R, E> {

    /**
     * Changes the state, and returns the result.
     *
     * @throws CommandFailedException to refuse the command; its changes are undone, unless the service is of {@code
     *     Service.of}
     */
    @Nullable R apply(S state, C command, Step<E> step);
  }

  /** What a query answers. It cannot change the state, and must not block. */
  @FunctionalInterface
  public interface Answerer<S, Q, A> {

    /** Returns the answer. What it throws goes to the caller. */
    @Nullable A answer(S state, Q query, Moment now);
  }

  /** The function for one class, and the shape of what it returns. */
  private record Handling<F>(F function, Shape outcome) {
  }

  /** The commands, or the queries. */
  private record Table<F>(Choice shape, Map<Class<?>, Handling<F>> byType) {

    Table<F> with(Shapes shapes, Class<?> type, Class<?> marker, F function) {
      Choice more = shape;
      Map<Class<?>, Handling<F>> all = new HashMap<>(byType);
      for (Class<?> kind : Shapes.kinds(type)) {
        more = more.with(kind, shapes.of(kind), shapes.since(kind));
        all.put(kind, new Handling<>(function, shapes.ofArgument(kind, marker)));
      }
      return new Table<>(more, all);
    }

    Handling<F> of(Object request) {
      Handling<F> found = byType.get(request instanceof Enum<?> one ? one.getDeclaringClass() : request.getClass());
      if (found == null) {
        throw new IllegalArgumentException(request.getClass().getName() + " has no function: add it to the service");
      }
      return found;
    }
  }

  private record Types<S>(String name, Class<S> state, Shape stateShape, int stateVersion, Shape eventShape,
    boolean transactional) {
  }

  private final Types<S> types;
  private final Table<Applier<S, Object, Object, E>> commands;
  private final Table<Answerer<S, Object, Object>> queries;
  private final int version;
  private final long keptBytes;

  private Service(Types<S> types, Table<Applier<S, Object, Object, E>> commands,
    Table<Answerer<S, Object, Object>> queries, int version, long keptBytes) {
    this.types = types;
    this.commands = commands;
    this.queries = queries;
    this.version = version;
    this.keptBytes = keptBytes;
  }

  /** A service without events. Otherwise as {@link #create(String, Class, Class)}. */
  public static <S> Service<S, Void> create(String name, Class<S> state) {
    return create(name, state, Void.class);
  }

  /**
   * A service that has no commands yet.
   *
   * @param name  its {@link StateMachine#application()}, which must never change
   * @param state a record whose fields are declared as {@code Map}, {@code Set}, their sorted and navigable interfaces,
   *              {@code List}, {@code Deque} or {@link Cell}. These may contain records with further collections
   * @throws IllegalArgumentException if a type cannot be stored; the message names the field
   */
  public static <S, E> Service<S, E> create(String name, Class<S> state, Class<E> events) {
    Objects.requireNonNull(name, "name");
    // refuses a state whose changes could not be replicated
    new Store(state, StoredCell.TYPE, Service::newShapes);
    Shapes shapes = newShapes(CellShape.EXTENSION);
    Shape stateShape = shapes.of(state);
    Types<S> types = new Types<>(name, state, stateShape, shapes.newest(), shapes.of(events), true);
    return new Service<>(types, new Table<>(new Choice(), Map.of()), new Table<>(new Choice(), Map.of()),
      shapes.newest(), DEFAULT_KEPT_BYTES);
  }

  /**
   * A service without events. Otherwise as {@link #of(String, Class, Class)}.
   *
   * @deprecated use {@link #create(String, Class)}, for the reasons at {@link #of(String, Class, Class)}
   */
  @Deprecated
  public static <S> Service<S, Void> of(String name, Class<S> state) {
    return of(name, state, Void.class);
  }

  /**
   * A service whose handlers run on every server, and again when a server replays its log. They must be deterministic,
   * and must refuse a command before they change anything. The state may also be a final class with fields. No object
   * that can change may be in two places, and sets and maps must be {@code TreeSet} and {@code TreeMap} without a
   * comparator. Otherwise snapshots fail, and name the field.
   *
   * @param name its {@link StateMachine#application()}, which must never change
   * @deprecated a refusal undoes nothing, an exception stops all servers, and a changed handler rewrites the past. Use
   *     {@link #create(String, Class, Class)}. Existing data moves to it by a backup and a restore: see Upgrades in the
   *     manual
   */
  @Deprecated
  public static <S, E> Service<S, E> of(String name, Class<S> state, Class<E> events) {
    Shapes shapes = newShapes(Shapes.Extension.NONE);
    Shape stateShape = shapes.of(state);
    Types<S> types = new Types<>(Objects.requireNonNull(name, "name"), state, stateShape, shapes.newest(),
      shapes.of(events), false);
    if (state.isInterface() || !types.stateShape().isMutable()) {
      throw new IllegalArgumentException("no command could change a state of " + state.getName() + ": use a record with"
        + " collections, or a final class with fields");
    }
    Service<S, E> service = new Service<>(types, new Table<>(new Choice(), Map.of()),
      new Table<>(new Choice(), Map.of()), shapes.newest(), DEFAULT_KEPT_BYTES);
    // refuses an initial value that cannot be stored
    service.newState();
    return service;
  }

  private Shapes shapes() {
    return newShapes(types.transactional() ? CellShape.EXTENSION : Shapes.Extension.NONE);
  }

  private static Shapes newShapes(Shapes.Extension extension) {
    return new Shapes(element -> Optional.ofNullable(element.getAnnotation(Since.class)).map(Since::value).orElse(0),
      type -> type.isAnnotationPresent(Removed.class) ? List.of(type.getAnnotation(Removed.class).value()) : List.of(),
      extension);
  }

  /** This service with another command, or with all commands of a sealed interface. */
  public <C extends Command<R>, R> Service<S, E> command(Class<C> type, Applier<S, C, R, E> apply) {
    Objects.requireNonNull(apply, "apply");
    Shapes shapes = shapes();
    Table<Applier<S, Object, Object, E>> more = commands.with(shapes, type, Command.class,
      (state, command, step) -> apply.apply(state, type.cast(command), step));
    return new Service<>(types, more, queries, Math.max(version, shapes.newest()), keptBytes);
  }

  /** This service with another query, or with all queries of a sealed interface. */
  public <Q extends Query<A>, A> Service<S, E> query(Class<Q> type, Answerer<S, Q, A> answer) {
    Objects.requireNonNull(answer, "answer");
    Shapes shapes = shapes();
    Table<Answerer<S, Object, Object>> more = queries.with(shapes, type, Query.class,
      (state, query, now) -> answer.answer(state, type.cast(query), now));
    return new Service<>(types, commands, more, Math.max(version, shapes.newest()), keptBytes);
  }

  /** This service in that version, or in the highest that a {@link Since} names: for a change that needs no type. */
  public Service<S, E> version(int atLeast) {
    return new Service<>(types, commands, queries, Math.max(version, atLeast), keptBytes);
  }

  /** Its {@link StateMachine#machineVersion()}; 0 at first. */
  public int version() {
    return version;
  }

  /**
   * This service with another limit for the latest events, which the state keeps for readers that are behind.
   *
   * @param bytes each event counts with its JSON and 100 more; by default 4 MiB
   */
  public Service<S, E> keepChanges(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("keepChanges is " + bytes + " bytes; allowed: 1 or more");
    }
    return new Service<>(types, commands, queries, version, bytes);
  }

  /** The name of the application. */
  public String name() {
    return types.name();
  }

  /** A state machine with a new state, for one start of one node. Pass it on as it is, without a wrapper. */
  public StateMachine newMachine() {
    return types.transactional() ? new TransactionMachine<>(this) : new ServiceMachine<>(this);
  }

  /** The requests to this service, on a node that runs it, or on its {@link RaftNode#machine} of that name. */
  public ServiceNode<E> on(ReplicatedMachine machine) {
    return new ServiceNode<>(this, machine);
  }

  /** The codec of the commands, for the test kit and for requests of bytes. */
  public Codec<Command<?>> commands() {
    return codec(commands.shape(), Shape.Rules.STRICT);
  }

  /** The codec of the queries. */
  public Codec<Query<?>> queries() {
    return codec(queries.shape(), Shape.Rules.STRICT);
  }

  /** The codec of the events. */
  public Codec<E> events() {
    return codec(types.eventShape(), Shape.Rules.LENIENT);
  }

  /** The codec of a command's result. */
  public <R> Codec<R> resultOf(Command<R> command) {
    return codec(commands.of(command).outcome(), Shape.Rules.LENIENT);
  }

  /** The codec of a query's answer. */
  public <A> Codec<A> answerTo(Query<A> query) {
    return codec(queries.of(query).outcome(), Shape.Rules.LENIENT);
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the shape was made for this type, and a result may be null
  private static <T> Codec<T> codec(Shape shape, Shape.Rules rules) {
    return Codec.of(value -> Json.encode(shape, value, rules), bytes -> (T) Json.decode(shape, bytes, rules));
  }

  Buffer apply(Object state, Command<?> command, Step<E> step) {
    Handling<Applier<S, Object, Object, E>> handling = commands.of(command);
    return Json.encode(handling.outcome(), handling.function().apply(types.state().cast(state), command, step),
      Shape.Rules.LENIENT);
  }

  Buffer answer(Object state, Query<?> query, Moment now) {
    Handling<Answerer<S, Object, Object>> handling = queries.of(query);
    return Json.encode(handling.outcome(), handling.function().answer(types.state().cast(state), query, now),
      Shape.Rules.LENIENT);
  }

  Object newState() {
    return Objects.requireNonNull(Json.decode(stateShape(), Buffer.buffer("{}"), Shape.Rules.LENIENT));
  }

  Store newStore() {
    return new Store(types.state(), StoredCell.TYPE, Service::newShapes);
  }

  /** The highest version in which a part of the state is new. */
  int stateVersion() {
    return types.stateVersion();
  }

  Shape stateShape() {
    return types.stateShape();
  }

  Shape eventShape() {
    return types.eventShape();
  }

  Choice commandShape() {
    return commands.shape();
  }

  long keptBytes() {
    return keptBytes;
  }
}
