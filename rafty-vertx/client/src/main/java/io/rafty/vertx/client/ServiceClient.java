package io.rafty.vertx.client;

import io.rafty.vertx.internal.spi.AllFieldsMarker;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/**
 * A {@link RaftClient} for the commands and queries of a {@link Service}. A method throws an
 * {@link IllegalArgumentException} if the service does not define the command or query, or if one of its fields is
 * null.
 *
 * @see RaftClient#service
 */
public final class ServiceClient {

  private final RaftClient client;
  private final Service<?, ?> service;

  ServiceClient(RaftClient client, Service<?, ?> service) {
    this.client = client;
    this.service = service;
  }

  /** Sends a command, like {@link RaftClient#request(Buffer)}. */
  public <R> Future<R> request(Command<R> command) {
    return send(command, client::request);
  }

  /** Sends a command with an idempotency key, like {@link RaftClient#request(String, Buffer)}. */
  public <R> Future<R> request(String key, Command<R> command) {
    return send(command, bytes -> client.request(key, bytes));
  }

  /** Sends a command with an idempotency key, like {@link RaftClient#request(String, long, Buffer)}. */
  public <R> Future<R> request(String key, long since, Command<R> command) {
    return send(command, bytes -> client.request(key, since, bytes));
  }

  /** Runs a linearizable query, like {@link RaftClient#read}. */
  public <A> Future<A> read(Query<A> query) {
    return ask(query, client::read);
  }

  /** Runs a query with bounded staleness, like {@link RaftClient#readStale}. */
  public <A> Future<A> readStale(Query<A> query, long maxAgeMillis) {
    return ask(query, bytes -> client.readStale(bytes, maxAgeMillis));
  }

  /** Runs a query on one server's local state, like {@link RaftClient#readLocal}. */
  public <A> Future<A> readLocal(Query<A> query) {
    return ask(query, client::readLocal);
  }

  private <R> Future<R> send(Command<R> command, Function<Buffer, Future<Buffer>> transport) {
    return transport.apply(service.commands().encode(command)).map(service.resultOf(command)::decode);
  }

  private <A> Future<A> ask(Query<A> query, Function<Buffer, Future<Buffer>> transport) {
    return transport.apply(AllFieldsMarker.askingForAllFields(service.queries().encode(query)))
      .map(service.answerTo(query)::decode);
  }
}
