package io.rafty.vertx.http.exchange;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the body of a request while asynchronous handlers run ahead of its reader. Vert.x discards what arrives in
 * that time, unless the request is paused.
 *
 * <p>Pausing is not enough: the authentication handlers of Vert.x resume the request, and another asynchronous handler
 * may follow them. So this class also keeps a piece that arrives nevertheless, and pauses again.
 */
public final class PausedBody {

  private static final String KEY = "io.rafty.vertx.pausedBody";
  /** Ahead of the handlers of an application. Unique, since a router cannot remove one of two routes with one order. */
  private static final AtomicInteger NEXT_ORDER = new AtomicInteger(Integer.MIN_VALUE / 2);

  private final HttpServerRequest request;
  private final Context connection;
  private Buffer arrived = Buffer.buffer(0);
  /** True if the request is on its way to a reader that calls {@link #take}. */
  private boolean reserved;
  private boolean released;
  /** Set until the handler that has paused the request returns. */
  private volatile @Nullable Thread pausedBy;

  private PausedBody(RoutingContext context) {
    this.request = context.request();
    this.connection = context.vertx().getOrCreateContext();
  }

  /**
   * Keeps the bodies of the requests that match a route, until their reader calls {@link #take}.
   *
   * @param route a new route without handlers, which becomes one of the first of its router
   */
  public static void reserve(Route route) {
    route.putMetadata(KEY, true).order(NEXT_ORDER.getAndIncrement()).handler(context -> {
      if (!context.request().isEnded()) {
        PausedBody body = paused(context);
        body.reserved = true;
        body.request.handler(body::keep);
      }
      context.next();
    });
  }

  /** True if the route was passed to {@link #reserve}. */
  public static boolean reserves(Route route) {
    return route.getMetadata(KEY) != null;
  }

  /** Mounts a handler for all requests. They are paused while it runs, so a later route can read their bodies. */
  public static void pauseDuring(Router router, Handler<RoutingContext> handler) {
    router.route().handler(PausedBody::pause);
    router.route().handler(handler);
    router.route().handler(context -> proceed(context, context::next));
  }

  /**
   * Pauses requests that are on their way to another router, until {@link #proceed}.
   *
   * @param route    a new route with a wildcard, which becomes one of the first of its router
   * @param reserves tells, from the method and the wildcard's value, whether the other router reserves the body. Only
   *                 then is a piece kept: any other reader would take the rest for the whole body
   */
  public static void pauseFirst(Route route, BiPredicate<HttpMethod, String> reserves) {
    route.order(NEXT_ORDER.getAndIncrement()).handler(context -> {
      if (!context.request().isEnded()) {
        PausedBody body = paused(context);
        String rest = Objects.requireNonNullElse(context.pathParam("*"), "");
        body.request.handler(piece -> {
          if (reserves.test(body.request.method(), rest)) {
            body.keep(piece);
          }
        });
      }
      pause(context);
    });
  }

  private static void pause(RoutingContext context) {
    if (context.request().isEnded()) {
      context.next();
      return;
    }
    PausedBody body = paused(context);
    body.pausedBy = Thread.currentThread();
    context.next();
    body.pausedBy = null;
  }

  private static PausedBody paused(RoutingContext context) {
    PausedBody body = context.get(KEY);
    if (body == null) {
      PausedBody first = new PausedBody(context);
      context.put(KEY, first);
      // the unread body of a rejected request would block its connection
      context.addBodyEndHandler(answered -> first.discard());
      body = first;
    }
    body.request.pause();
    return body;
  }

  /**
   * Continues with handlers that need not know of this class. If all handlers since the pause were synchronous, the
   * pause is undone. Otherwise the reader must resume the request, since those handlers may have paused it too, and
   * rely on that during further asynchronous steps.
   */
  public static void proceed(RoutingContext context, Runnable next) {
    PausedBody body = context.get(KEY);
    if (body == null) {
      next.run();
    } else if (Thread.currentThread().equals(body.pausedBy)) {
      body.pausedBy = null;
      if (!body.reserved && !body.request.isEnded()) {
        body.request.resume();
      }
      next.run();
    } else {
      Dispatcher.on(body.connection, Future.succeededFuture(), (nothing, never) -> next.run());
    }
  }

  /** Returns the bytes that were kept so far. The caller must set its own handler, and resume the request. */
  public static Buffer take(RoutingContext context) {
    PausedBody body = context.get(KEY);
    return body == null ? Buffer.buffer(0) : body.release();
  }

  private void keep(Buffer piece) {
    if (!released) {
      arrived.appendBuffer(piece);
      request.pause();
    }
  }

  private Buffer release() {
    Buffer kept = arrived;
    arrived = Buffer.buffer(0);
    released = true;
    return kept;
  }

  private void discard() {
    release();
    if (!request.isEnded()) {
      request.resume();
    }
  }
}
