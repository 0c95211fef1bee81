package io.rafty.vertx.internal.transport.exchange;

import io.rafty.vertx.RejectedException;
import io.vertx.ext.web.RoutingContext;

/** Lets the reader of a body count its decoded form toward the {@link MemoryLimit}, until the request is answered. */
public final class BodyMemory {

  private static final String KEY = BodyMemory.class.getName();

  private BodyMemory() {
  }

  /** Remembers the share of a body that has arrived. */
  public static void remember(RoutingContext context, MemoryLimit.Share share) {
    context.put(KEY, share);
  }

  /** Raises the share of the body to so many bytes, and throws a {@link RejectedException} if there is no room. */
  public static void reserve(RoutingContext context, long bytes) {
    MemoryLimit.Share share = context.get(KEY);
    // after the end of the exchange, nothing would release the memory
    if (share != null && !context.response().closed() && !context.response().ended() && !share.hold(0, bytes)) {
      share.close();
      throw new RejectedException(RejectedException.Reason.OVERLOADED,
        "incoming requests have reached their memory limit");
    }
  }
}
