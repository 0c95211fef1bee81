package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.spi.AllFieldsMarker;
import io.rafty.vertx.internal.spi.RejectionBeforeEncoding;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests to a {@link Service} on one server. May be called from any thread. A method throws an {@link
 * IllegalArgumentException} if the service lacks the command or query, or if a field of it is null. A server
 * that is full rejects a command as overloaded before it checks the fields.
 *
 * <p>A Future completes on the caller's Vert.x context. If the caller has none, as in a Spring controller, it completes
 * on the node's event loop, where a slow step can cause an election. Continue with {@code await()}, or with
 * {@code toCompletionStage().thenApplyAsync}.
 *
 * @param <E> the type of the events
 */
public final class ServiceNode<E> {

  private static final String HISTORY_HEADER = "X-Raft-History";

  private final Service<?, E> service;
  private final ReplicatedMachine machine;
  private final HttpResponseWriter responses;

  ServiceNode(Service<?, E> service, ReplicatedMachine machine) {
    this(service, machine, Optional.empty());
  }

  private ServiceNode(Service<?, E> service, ReplicatedMachine machine, Optional<CustomErrorBody> errorBody) {
    this.service = service;
    this.responses = new HttpResponseWriter(service, errorBody);
    this.machine = Objects.requireNonNull(machine, "machine");
  }

  /** As {@link ReplicatedMachine#request(Buffer)}. */
  public <R> Future<R> request(Command<R> command) {
    return send(command, machine::request);
  }

  /** As {@link ReplicatedMachine#request(String, Buffer)}. */
  public <R> Future<R> request(String key, Command<R> command) {
    return send(command, bytes -> machine.request(key, bytes));
  }

  /** As {@link ReplicatedMachine#request(String, long, Buffer)}. */
  public <R> Future<R> request(String key, long since, Command<R> command) {
    return send(command, bytes -> machine.request(key, since, bytes));
  }

  /**
   * Sends the next command of an HTTP request, with its {@link IdempotencyKey} if it has one. Unless the command is
   * rejected, a later failure of the same HTTP request is served with 504 in place of 503, because 503 tells the caller
   * that nothing was changed.
   */
  public <R> Future<R> request(RoutingContext context, Command<R> command) {
    return decoded(command, submit(context, command));
  }

  /**
   * Like {@link #request(RoutingContext, Command)}, for another web framework. Pass any failure of the HTTP request to
   * {@link #errorOf}. An invalid command fails the Future, instead of throwing an exception.
   */
  public <R> Future<R> request(ServiceCall call, Command<R> command) {
    Supplier<Buffer> bytes = () -> service.commands().encode(command);
    return ExceptionSafeCalls.call(() -> decoded(command, rejectIfFull(0)
      .map(rejection -> call.rejected(machine, bytes, rejection)).orElseGet(() -> call.send(machine, bytes.get()))));
  }

  /** As {@link ReplicatedMachine#read}. */
  public <A> Future<A> read(Query<A> query) {
    return ask(query, machine::read);
  }

  /** As {@link ReplicatedMachine#readStale}. */
  public <A> Future<A> readStale(Query<A> query, long maxAgeMillis) {
    return ask(query, bytes -> machine.readStale(bytes, maxAgeMillis));
  }

  /** As {@link ReplicatedMachine#readLocal}. */
  public <A> Future<A> readLocal(Query<A> query) {
    return ask(query, machine::readLocal);
  }

  private <R> Future<R> send(Command<R> command, Function<Buffer, Future<Buffer>> way) {
    Optional<Future<Buffer>> rejected = rejectIfFull(0);
    return decoded(command, rejected.isPresent() ? rejected.get() : way.apply(service.commands().encode(command)));
  }

  /**
   * Sends a command for an HTTP request. To reject the command before encoding it when the node is full, the size of
   * the request body serves as an estimate of the command's size.
   */
  private Future<Buffer> submit(RoutingContext context, Command<?> command) {
    Optional<Future<Buffer>> rejected = rejectIfFull(context.request().bytesRead());
    if (rejected.isEmpty()) {
      return IdempotencyKey.request(context, machine, service.commands().encode(command));
    }
    if (!context.request().headers().contains(IdempotencyKey.HEADER)) {
      return rejected.get();
    }
    context.response().putHeader(IdempotencyKey.APPLIED_HEADER, Long.toString(machine.node().state().lastApplied()));
    return RouteCommands.of(context).rejected(machine, () -> service.commands().encode(command), rejected.get());
  }

  private Optional<Future<Buffer>> rejectIfFull(long expectedBytes) {
    return machine instanceof RejectionBeforeEncoding node ? node.rejectIfFull(expectedBytes) : Optional.empty();
  }

  private <R> Future<R> decoded(Command<R> command, Future<Buffer> result) {
    return result.recover(failure -> Future.failedFuture(OverloadRejectionCause.mark(failure, command)))
      .map(service.resultOf(command)::decode);
  }

  @SuppressWarnings({"unchecked", "NullAway"}) // the serializer was made for this type, and an answer may be null
  private <A> Future<A> ask(Query<A> query, Function<Buffer, Future<Buffer>> way) {
    return way.apply(AllFieldsMarker.askingForAllFields(service.queries().encode(query)))
      .map(json -> (A) service.newAnswer(query).decode(service.outputOf(query).serializer(), json));
  }

  /**
   * Responds to an HTTP request with the JSON of a command's result, or as {@link #serveFailure} does. The command is
   * sent with the request's idempotency key. With {@link Service#create}, {@code Void} gives 204, and an empty
   * {@code Optional} or null gives 404. If a field of the command is null, such as a missing parameter, the status is
   * 400. If the result cannot be shown, because an accessor throws for example, the status is 504.
   */
  public void serve(RoutingContext context, Command<?> command) {
    OutputType output = service.outputOf(command);
    responses.respond(context, ExceptionSafeCalls.call(() -> submit(context, command))
      .map(stored -> HttpResponseWriter.showResult(context, output, stored)), output);
  }

  /**
   * Like {@link #serve(RoutingContext, Command)}, for the answer that {@link #read} gives to a query. If the service
   * has events, the header {@code X-Raft-History} has the {@link #history()} to which the answer belongs.
   */
  public void serve(RoutingContext context, Query<?> query) {
    OutputType output = service.outputOf(query);
    responses.respond(context, ExceptionSafeCalls.call(() -> withHistory(context,
      machine.read(AllFieldsMarker.askingForResponse(service.queries().encode(query))))), output);
  }

  /**
   * Adds the history header after the read has completed, because a new server may not know its cluster id before then.
   */
  private <T> Future<T> withHistory(RoutingContext context, Future<T> answer) {
    return service.eventOutput().isVoid() ? answer : answer.map(read -> {
      if (!context.response().headWritten()) {
        context.response().putHeader(HISTORY_HEADER, history());
      }
      return read;
    });
  }

  /**
   * Like {@link #serve(RoutingContext, Command)}, but decodes a command of the given class from the request body, which
   * must be a JSON object of at most 1 MiB. Responds with 415 for another content type, with 413 if the body is too
   * large or too deep, and with 400 and the path of the field if the body is not a valid command. If an asynchronous
   * step comes first, create the route with {@link io.rafty.vertx.http.Routes#withBody}; a body that was lost during
   * such a step gets 500.
   *
   * @throws IllegalArgumentException if the service lacks the command, or a body would bypass one of its checks
   */
  public void serveBody(RoutingContext context, Class<? extends Command<?>> type) {
    TypeSerializer serializer = service.commandSerializer().of(type);
    service.routeSerializers().ofBody(type, context.vertx());
    responses.prepare(context);
    new JsonBodyReader(service).read(context, serializer, body -> body
      .onSuccess(command -> ExceptionSafeCalls.run(() -> serve(context, (Command<?>) command))
        .ifPresent(failure -> serveFailure(context, failure)))
      .onFailure(failure -> serveFailure(context, failure)));
  }

  /**
   * Reads the JSON body of a request as a record, with the same checks and limits as {@link #serveBody}. Call it within
   * {@link #serve(RoutingContext, Supplier)}, and build the command from the record, the path and the logged-in user.
   * The class may have any types that a command may have, and need not be added to the service. The service's
   * {@linkplain Service#validator validator} gets the record too.
   *
   * @return fails if the body is invalid. If the body could not be received, because it is too large for example, the
   *     error response has already been sent, and serving the failure has no effect
   * @throws IllegalArgumentException if the class has a type that is not supported, or a check that would be skipped
   */
  public <B> Future<B> readBody(RoutingContext context, Class<B> type) {
    TypeSerializer serializer = service.routeSerializers().ofBody(type, context.vertx());
    responses.prepare(context);
    return new JsonBodyReader(service).read(context, serializer).map(body -> {
      service.validation().check(body);
      return type.cast(body);
    });
  }

  /**
   * Calls a function, and responds with the JSON of its result. If the function throws or its Future fails, it responds
   * as {@link #serveFailure} does. The function typically checks the user, calls {@link #readBody} and {@link
   * #request(RoutingContext, Command)} or {@link #read}, and maps the result.
   *
   * <p>The result may consist of the types that a service supports, which can be nested in any {@code Map}, {@code
   * Collection}, {@code JsonObject} or generic record. The subtype of a sealed interface is named only where a record
   * declares that interface. The status is 200, unless the route has set another. An empty {@code Optional} gives 404.
   * Null, as in a {@code Future<Void>}, gives 404 for GET and HEAD, and otherwise an empty response with 204 in place
   * of 200.
   */
  public void serve(RoutingContext context, Supplier<? extends Future<?>> work) {
    responses.respond(context, ExceptionSafeCalls.call(() -> withHistory(context,
      Objects.requireNonNull(work.get(), "the function of serve has returned null instead of a Future"))));
  }

  /**
   * Returns a copy whose routes get the bodies of their error responses from a function. Its result is written as JSON,
   * like that of {@link #serve(RoutingContext, Supplier)}. The response already has its status and headers, which the
   * function may change, but it must not write to the response. If the function returns null or throws, the caller gets
   * the standard body. The library's own routes are not affected.
   */
  public ServiceNode<E> withErrorBody(BiFunction<RoutingContext, RouteError, ? extends @Nullable Object> body) {
    return new ServiceNode<>(service, machine,
      Optional.of(new CustomErrorBody(Objects.requireNonNull(body, "body"), service.routeSerializers())));
  }

  /**
   * Responds with the status of a failure as {@link Statuses#fail} does, for a route that writes its own result. The
   * caller gets the message of a refusal, but neither advice for operators nor the text of any other exception.
   *
   * @param failure may be null in the failure handler of a route, which then responds with the status of the context
   */
  public void serveFailure(RoutingContext context, @Nullable Throwable failure) {
    responses.fail(context, failure != null ? failure
      : new HttpException(context.statusCode() < 400 ? 500 : context.statusCode()));
  }

  /**
   * Returns the status and the standard body that {@link #serveFailure} would send, for another web framework. The
   * status is 504 in place of 503 if a command of the call may have taken effect. Add the header {@code Retry-After} to
   * status 503. This method logs nothing, so log the {@link RouteError#cause()} of status 500.
   */
  public RouteError errorOf(ServiceCall call, Throwable failure) {
    return responses.errorOf(failure, call.mayHaveTakenEffect());
  }

  /**
   * As {@link ReplicatedMachine#reachedVersion}. A type or field with {@link Since} can be used once its version is
   * reached.
   */
  public Future<Integer> reachedVersion() {
    return machine.reachedVersion();
  }

  /** The number of the latest event, as {@link ReplicatedMachine#read} sees it; 0 if there has been none. */
  public Future<Long> lastChange() {
    return machine.read(TransactionalServiceStateMachine.NOTHING).map(number -> Long.valueOf(number.toString()));
  }

  /**
   * Identifies the sequence to which event numbers belong. It is the same on all servers, and changes with a restore or
   * a recovery, or if the cluster starts again without data. Call it after a read has succeeded, since a new server may
   * not know its cluster before. The id of an event for {@link #serveChanges} is its number, a hyphen, and this
   * value.
   */
  public String history() {
    // the cluster id itself must not be exposed
    return Integer.toHexString(machine.node().state().configuration().clusterId().hashCode());
  }

  /**
   * As {@link ReplicatedMachine#changes}.
   *
   * <p>The stream fails if the server stops, or has no leader for {@code requestTimeout}. It ends when its verticle is
   * undeployed, or with {@code handler(null)}.
   *
   * <p>A side effect in a reader would run once on each server, so use a consumer for that.
   */
  public ReadStream<NumberedChange<E>> changes(long after) {
    return machine.changes(after, service.events());
  }

  /**
   * A handler for browsers: answers with the events as JSON, in the format of an {@code EventSource}. It begins after
   * the id in the header {@code Last-Event-ID}, or else the id or number in the parameter {@code after}, or else the
   * latest event. If events are lost or unreadable, or the id is from before the restore of a backup, it sends an event
   * named {@code lost} and ends; the browser then continues from the latest one. All browsers share a memory limit,
   * at which the slowest are disconnected.
   *
   * <p>A route that writes the state itself must send {@link #history()} with it.
   */
  public void serveChanges(RoutingContext context) {
    responses.prepare(context);
    BrowserEventStream.serve(context, this, service);
  }

  /**
   * Removes the position of a consumer that is retired for good. The events that it has not handled are discarded.
   * Fails with a {@link CommandFailedException} while the leader's code still has that consumer.
   *
   * @return false if no consumer of that name had a position
   */
  public Future<Boolean> removeConsumer(String name) {
    return machine.request(new BuiltInCommand.RemoveConsumer(name).encode())
      .map(had -> Boolean.valueOf(had.toString()));
  }

  /** Returns the next event of each consumer that has unhandled events. */
  public Future<List<PendingEvent>> pendingEvents() {
    return machine.read(PendingEvent.QUERY).map(PendingEvent::decode);
  }

  /**
   * Makes a consumer give up on the event at which it is stuck. The event is never passed to that consumer again. Fails
   * with a {@link CommandFailedException} if the consumer has not reached that event.
   *
   * @param number the number from {@link #pendingEvents()}, so that a repeated call skips no further event
   * @return false if the consumer was already past that event
   */
  public Future<Boolean> skipEvent(String consumer, long number) {
    return machine.request(new BuiltInCommand.SkipEvent(consumer, number).encode())
      .map(result -> new JsonObject(result).getBoolean("skipped"));
  }

  /**
   * Makes {@link Step#newId()} return only ids above {@code floor}. Call it, for example, after importing records
   * that have ids of another system. It never lowers the ids. A restore or a recovery raises them by itself.
   *
   * @param floor from 0 to 2<sup>52</sup>
   * @return the number after which the ids continue
   */
  public Future<Long> raiseIds(long floor) {
    return machine.request(new BuiltInCommand.RaiseIds(floor).encode()).map(last -> Long.valueOf(last.toString()));
  }

  /** The same state machine, with commands and results as bytes. */
  public ReplicatedMachine machine() {
    return machine;
  }
}
