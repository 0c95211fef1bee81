package io.rafty.vertx.service;

import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.internal.transport.exchange.CallerKey;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request in a framework that has no {@code RoutingContext}, such as Spring. It holds the request's
 * idempotency key, and remembers whether a command of the request may have taken effect. Create an instance for each
 * request, and pass it to {@link ServiceNode#request(ServiceCall, Command)} and {@link ServiceNode#errorOf}. It may be
 * used with several services, and from any thread.
 */
public final class ServiceCall {

  private final String scope;
  private final @Nullable String key;
  private final @Nullable String since;
  private final RouteCommands commands = new RouteCommands();

  private ServiceCall(String scope, @Nullable String key, @Nullable String since) {
    this.scope = Objects.requireNonNull(scope, "scope");
    this.key = key;
    this.since = since;
  }

  /**
   * Creates the call for one request.
   *
   * @param scope identifies the caller, so that different callers can use the same key: see
   *     {@link IdempotencyKey#scope}
   * @param headers returns a header of the request by its name, or null. This method reads {@code Idempotency-Key} and
   *     {@code Idempotency-Since}. Each command of the request is applied once, as {@link IdempotencyKey} describes
   */
  public static ServiceCall create(String scope, Function<String, @Nullable String> headers) {
    return new ServiceCall(scope, headers.apply(IdempotencyKey.HEADER), headers.apply(IdempotencyKey.SINCE_HEADER));
  }

  Future<Buffer> send(ReplicatedMachine machine, Buffer command) {
    return key == null ? commands.send(machine, command)
      : commands.send(CallerKey.of(scope, key, since), machine, command);
  }

  /** Notes a command that was rejected before it was encoded. */
  Future<Buffer> rejected(ReplicatedMachine machine, Supplier<Buffer> command, Future<Buffer> rejection) {
    return key == null ? rejection : commands.rejected(machine, command, rejection);
  }

  boolean mayHaveTakenEffect() {
    return commands.mayHaveTakenEffect();
  }
}
