package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;

/** Replaces the standard body of the error response to one request, wherever that request fails. */
@FunctionalInterface
public interface ErrorBodyOverride {

  /** The key in the data of a {@link RoutingContext}. */
  String KEY = ErrorBodyOverride.class.getName();

  /** Returns the body to send. The response already has its status and headers, which this method may change. */
  Buffer body(Buffer standard, Throwable failure);

  /** Uses this override if the request fails. */
  default void applyTo(RoutingContext context) {
    context.put(KEY, this);
  }

  /** The body for a request: the standard one, unless the request has an override. */
  static Buffer bodyFor(RoutingContext context, Buffer standard, Throwable failure) {
    ErrorBodyOverride override = context.get(KEY);
    return override == null ? standard : override.body(standard, failure);
  }
}
