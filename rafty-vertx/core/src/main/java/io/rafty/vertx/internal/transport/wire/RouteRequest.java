package io.rafty.vertx.internal.transport.wire;

import io.vertx.core.buffer.Buffer;

/**
 * What differs between the requests of a {@code RouteExchange}. The numbers are those of {@link
 * io.rafty.vertx.message.ClientCommand}, and 0 for a query.
 *
 * @param key  the idempotency key; empty for a command of the exchange's session, and for a query
 * @param body the command or query
 */
public record RouteRequest(String key, long number, long lowest, long since, Buffer body) {

  /** The most bytes of a message besides its body. */
  public static final int OVERHEAD = 512;
}
