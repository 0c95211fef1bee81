package io.rafty.vertx.internal.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.SecretGate;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.Optional;

/**
 * The routers of one server.
 *
 * @param peers   for requests of other servers; its routes are mounted first
 * @param clients for all other requests; the same as {@code peers} if there is one port for all
 */
public record Routers(Router peers, Router clients) {

  /** The statuses that Vert.x itself answers if no route matches, but with an error in the log for each request. */
  private static final List<Integer> MISTAKES_OF_CALLERS = List.of(400, 404, 405, 406, 415);

  static Routers together(Vertx vertx) {
    Router all = router(vertx);
    return new Routers(all, all);
  }

  public static Routers apart(Vertx vertx) {
    return new Routers(router(vertx), router(vertx));
  }

  public boolean areApart() {
    return !peers.equals(clients);
  }

  /**
   * Mounts the checks for clients. Mount the routes for servers first: with one port for all, these checks would
   * otherwise reject servers.
   */
  public void guard(RaftOptions options, Security security, Optional<DeclaredHandler> authentication) {
    clients.route().handler(BrowserGate.hosts(options));
    authentication.ifPresentOrElse(handler -> SecretGate.guard(clients, security, handler),
      () -> SecretGate.guard(clients, security));
  }

  private static Router router(Vertx vertx) {
    Router router = AccessRule.markChecked(Router.router(vertx));
    MISTAKES_OF_CALLERS.forEach(status -> router.errorHandler(status, context -> {
      if (status == 405 && !context.response().headWritten()) {
        context.response().putHeader(HttpHeaderNames.ALLOW, Routes.allowed(router, context.normalizedPath()));
      }
      Statuses.fail(context, mistake(status, context));
    }));
    return router.uncaughtErrorHandler(Routers::failed);
  }

  /** Vert.x would log the failure in full. After the error handler of a sub-router, it sends no response. */
  private static void failed(RoutingContext context) {
    int status = context.statusCode() < 0 ? 500 : context.statusCode();
    Env.of(context.vertx()).log(Env.Level.ERROR, "a route has failed with status " + status,
      Optional.ofNullable(context.failure()));
    HttpServerResponse response = context.response();
    if (response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      response.reset(status);
    } else {
      response.setStatusCode(status);
      Bodies.answerText(context, response.getStatusMessage());
    }
  }

  /** A route of the application may have failed with a reason of its own. */
  private static HttpException mistake(int status, RoutingContext context) {
    return new HttpException(status, context.failure() instanceof HttpException own && own.getPayload() != null
      ? own.getPayload() : "no route accepts " + context.request().method() + " " + context.request().path());
  }
}
