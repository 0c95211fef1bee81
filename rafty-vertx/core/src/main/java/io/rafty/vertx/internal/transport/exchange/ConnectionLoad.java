package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What one connection of a client holds in this server. A limit for each request would not do: with pipelining or
 * HTTP/2, a connection has many requests at once.
 *
 * @param queries the unanswered queries in its exchanges
 * @param unread  the bytes of answers that the client has not taken yet, except for a large answer
 * @param unreadLarge the bytes of that large answer
 */
public record ConnectionLoad(AtomicInteger queries, AtomicLong unread, AtomicLong unreadLarge) {

  /** Weak, because the one close handler of a connection belongs to the owner of the HTTP server. */
  private static final Map<HttpConnection, ConnectionLoad> ALL = Collections.synchronizedMap(new WeakHashMap<>());

  public static ConnectionLoad of(HttpServerRequest request) {
    return ALL.computeIfAbsent(request.connection(),
      first -> new ConnectionLoad(new AtomicInteger(), new AtomicLong(), new AtomicLong()));
  }
}
