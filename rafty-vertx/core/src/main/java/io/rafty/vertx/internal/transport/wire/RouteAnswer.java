package io.rafty.vertx.internal.transport.wire;

import io.vertx.core.buffer.Buffer;

/**
 * An answer in a {@code RouteExchange}: status and body of the response that the request would have had on its own.
 *
 * @param status  200, one of {@code Statuses}, or {@link #TOO_LARGE}
 * @param applied an index that the server has applied
 */
public record RouteAnswer(int status, long applied, Buffer body) {

  /** The request was carried out, but its result is larger than the client accepts. */
  public static final int TOO_LARGE = 1;

  /** The request was not looked at, because the exchange has expired or its connection is full. */
  public static final RouteAnswer NOT_TAKEN = new RouteAnswer(0, 0, Buffer.buffer());
}
