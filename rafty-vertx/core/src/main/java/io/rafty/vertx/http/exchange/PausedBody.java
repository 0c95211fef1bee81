package io.rafty.vertx.http.exchange;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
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
  private static final long WATCH_MILLIS = 100;
  private static final long NO_TIMER = -1;

  private final HttpServerRequest request;
  private final Context connection;
  private final boolean mayHaveBody;
  private Buffer arrived = Buffer.buffer(0);
  /** True if the request is on its way to a reader that calls {@link #take}. */
  private boolean reserved;
  /** The same for a request on its way to another router, which is slower to find out. */
  private BooleanSupplier reservedElsewhere = () -> false;
  private volatile boolean released;
  private volatile long timer = NO_TIMER;
  /** Set until the handler that has paused the request returns. */
  private volatile @Nullable Thread pausedBy;

  private PausedBody(RoutingContext context) {
    this.request = context.request();
    this.connection = context.vertx().getOrCreateContext();
    this.mayHaveBody = !HttpMethod.GET.equals(request.method());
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
        context.next();
        body.watch();
      } else {
        context.next();
      }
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
   * @param route    a new route with a wildcard, which becomes one of the first of its router. The wildcard's first
   *                 segment names the other router. A path that ends there may be the application's, and is not paused
   * @param reserves tells, from the method and the wildcard's value, whether the other router reserves the body. Only
   *                 then is a piece kept: any other reader would take the rest for the whole body
   */
  public static void pauseFirst(Route route, BiPredicate<HttpMethod, String> reserves) {
    route.order(NEXT_ORDER.getAndIncrement()).handler(context -> {
      String rest = Objects.requireNonNullElse(context.pathParam("*"), "");
      if (context.request().isEnded() || rest.indexOf('/') <= 0) {
        context.next();
        return;
      }
      PausedBody body = paused(context);
      body.reservedElsewhere = () -> reserves.test(body.request.method(), rest);
      body.request.handler(piece -> {
        if (body.reservedElsewhere.getAsBoolean()) {
          body.keep(piece);
        }
      });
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
    body.watch();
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
    } else if (body.connection.equals(Vertx.currentContext()) && Context.isOnEventLoopThread()) {
      next.run();
    } else if (body.reserved || body.reservedElsewhere.getAsBoolean()) {
      Dispatcher.on(body.connection, Future.succeededFuture(), (nothing, never) -> next.run());
    } else {
      // the handler may have resumed the request, whose body would be gone after a change of threads
      next.run();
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
    if (timer != NO_TIMER) {
      connection.owner().cancelTimer(timer);
    }
    return kept;
  }

  /**
   * Discards the body after the response if the end handler is gone: a reroute removes it, and a route may replace it.
   * Only the timer may use the request. A handler may have passed it to another thread, and using it from the caller
   * as well can deadlock with HTTP/2.
   */
  private void watch() {
    if (mayHaveBody && !released && timer == NO_TIMER) {
      timer = connection.owner().setTimer(WATCH_MILLIS, due -> {
        timer = NO_TIMER;
        if (request.response().ended()) {
          discard();
        } else if (!request.isEnded() && !request.response().closed()) {
          watch();
        }
      });
    }
  }

  private void discard() {
    release();
    if (!request.isEnded()) {
      request.resume();
    }
  }
}
