package io.rafty.vertx.service;

import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.http.IdempotencyKey;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.function.Function;

/**
 * The requests to a {@link Service} on one server. May be called from any thread. A method throws an {@link
 * IllegalArgumentException} if the service lacks the command or query, or if a field of it is null.
 *
 * @param <E> the type of the events
 */
public final class ServiceNode<E> {

  private final Service<?, E> service;
  private final ReplicatedMachine machine;

  ServiceNode(Service<?, E> service, ReplicatedMachine machine) {
    this.service = service;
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

  /** With the {@link IdempotencyKey} of an HTTP request, if it has one. */
  public <R> Future<R> request(RoutingContext context, Command<R> command) {
    return send(command, bytes -> IdempotencyKey.request(context, machine, bytes));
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
    return way.apply(service.commands().encode(command)).map(service.resultOf(command)::decode);
  }

  private <A> Future<A> ask(Query<A> query, Function<Buffer, Future<Buffer>> way) {
    return way.apply(service.queries().encode(query)).map(service.answerTo(query)::decode);
  }

  /** The number of the latest event, as {@link ReplicatedMachine#read} sees it; 0 if there has been none. */
  public Future<Long> lastChange() {
    return machine.read(ServiceMachine.NOTHING).map(number -> Long.valueOf(number.toString()));
  }

  /** As {@link ReplicatedMachine#changes}. */
  public ReadStream<NumberedChange<E>> changes(long after) {
    return machine.changes(after, service.events());
  }

  /**
   * A handler for browsers: answers with the events as JSON, in the format of an {@code EventSource}. It begins after
   * the number in the header {@code Last-Event-ID}, or else in the parameter {@code after}, or else after the latest
   * event. If events are lost, it sends an event named {@code lost} and ends; the browser then continues from the
   * latest one.
   */
  public void serveChanges(RoutingContext context) {
    ServerSentEvents.serve(context, machine, this::lastChange);
  }

  /** The same state machine, with commands and results as bytes. */
  public ReplicatedMachine machine() {
    return machine;
  }
}
