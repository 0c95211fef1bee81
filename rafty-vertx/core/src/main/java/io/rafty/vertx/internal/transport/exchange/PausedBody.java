package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the body of a request while asynchronous handlers run ahead of its reader. Vert.x discards what arrives in
 * that time, unless the request is paused.
 *
 * <p>Pausing is not enough: the authentication handlers of Vert.x resume the request, and another asynchronous handler
 * may follow them. So this class also keeps a piece that arrives nevertheless, and pauses again.
 *
 * <p>Requests for any other route are left alone, because their handlers may pause and resume them too.
 */
public final class PausedBody {

  private static final String KEY = "io.rafty.vertx.pausedBody";
  /**
   * The order of the next route, which comes before the handlers of the application. Each route gets a unique order,
   * because a router cannot remove one of two routes with the same order.
   */
  private static final AtomicInteger NEXT_ORDER = new AtomicInteger(Integer.MIN_VALUE / 2);
  private static final long WATCH_MILLIS = 100;
  private static final long NO_TIMER = -1;

  private final HttpServerRequest request;
  private final Context connection;
  private final Thread arrivalThread = Thread.currentThread();
  private final @Nullable Context arrivalContext = Vertx.currentContext();
  private final boolean mayHaveBody;
  private @Nullable Buffer arrived;
  private volatile boolean released;
  private volatile long timer = NO_TIMER;

  private PausedBody(RoutingContext context) {
    this.request = context.request();
    this.connection = context.vertx().getOrCreateContext();
    this.mayHaveBody = !HttpMethod.GET.equals(request.method());
  }

  /**
   * Keeps the bodies of the requests that match a route, until their reader calls {@link #take}.
   *
   * @param route a new route without handlers, which becomes one of the first of its router
   * @param paths matches the same paths as the route
   */
  public static void reserve(Route route, Pattern paths) {
    moveToFront(route).putMetadata(KEY, paths).handler(PausedBody::pause);
  }

  /** True if the route was passed to {@link #reserve}, and matches such a request. */
  public static boolean reserves(Route route, HttpMethod method, String path) {
    Object paths = route.getMetadata(KEY);
    return paths instanceof Pattern pattern && route.methods().contains(method) && pattern.matcher(path).matches();
  }

  /**
   * Keeps the bodies of requests that are on their way to another router.
   *
   * @param route    a new route with a wildcard, which becomes one of the first of its router
   * @param reserves tells, from the method and the rest of the path, whether the other router reserves the body
   */
  public static void reserveAhead(Route route, BiPredicate<HttpMethod, String> reserves) {
    moveToFront(route).handler(context -> {
      // the wildcard's parameter is decoded, so an escaped slash in it would look like the end of a segment
      String path = context.normalizedPath();
      int start = Math.min(path.length(), BodyReservations.mountPointLength(context) + route.getPath().length());
      if (reserves.test(context.request().method(), path.substring(start))) {
        pause(context);
      } else {
        context.next();
      }
    });
  }

  static Route moveToFront(Route route) {
    return route.order(NEXT_ORDER.getAndIncrement());
  }

  /** Keeps the body of this request, and passes the request to the next handler. */
  static void pause(RoutingContext context) {
    if (context.request().isEnded()) {
      context.next();
      return;
    }
    PausedBody body = paused(context);
    body.request.handler(body::keep);
    context.next();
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

  /** Continues after the application's handlers. A kept body is read only on the thread of its connection. */
  public static void proceed(RoutingContext context, Runnable next) {
    PausedBody body = context.get(KEY);
    if (body == null || (body.arrivalThread.equals(Thread.currentThread()) && !Context.isOnWorkerThread()
      && Objects.equals(body.arrivalContext, Vertx.currentContext()))) {
      next.run();
    } else {
      Dispatcher.on(body.connection, Future.succeededFuture(), (nothing, never) -> next.run());
    }
  }

  /** Returns the bytes that were kept so far. The caller must set its own handler, and resume the request. */
  public static Buffer take(RoutingContext context) {
    PausedBody body = context.get(KEY);
    Buffer kept = body == null ? null : body.release();
    return kept == null ? Buffer.buffer(0) : kept;
  }

  private void keep(Buffer piece) {
    if (!released) {
      Buffer kept = arrived;
      arrived = (kept == null ? Buffer.buffer(piece.length()) : kept).appendBuffer(piece);
      request.pause();
    }
  }

  private @Nullable Buffer release() {
    Buffer kept = arrived;
    arrived = null;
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
