package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.rafty.vertx.internal.transport.security.DeclaredHandler.Purpose;
import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Declares what a handler for {@code RaftVerticle.authenticate} or {@link SecretGate#guard} is for. An {@link
 * io.vertx.ext.web.handler.AuthenticationHandler} is a login without a declaration.
 */
public final class Authentication {

  private Authentication() {
  }

  /**
   * Declares a login. A request to which it gives a user does not need the secret of the servers, but still needs a
   * clients' secret or a certificate that the server requires. <b>Each user can send every command and query</b>, but
   * is no operator.
   *
   * <p>A request with the servers' or the operators' secret skips the login on the routes of {@link RaftRouter} and
   * {@link GroupRouter}, so that the tool {@code rafty} works. It skips it on no route that the application adds.
   */
  public static Handler<RoutingContext> login(Handler<RoutingContext> handler) {
    return new DeclaredHandler(Purpose.LOGIN, Objects.requireNonNull(handler, "handler"));
  }

  /**
   * As {@link #login(Handler)}, with users who may also use the routes for operators, without the operators' secret.
   *
   * @param operators selects those users. It is called after the login, only for requests that the login has given a
   *                  user or {@linkplain #admit admitted}, and must not block
   */
  public static Handler<RoutingContext> login(Handler<RoutingContext> handler, Predicate<RoutingContext> operators) {
    return new DeclaredHandler(Purpose.LOGIN, Objects.requireNonNull(handler, "handler"),
      Objects.requireNonNull(operators, "operators"));
  }

  /**
   * Declares a handler that checks no credential, such as a rate limit. It sees the requests of clients and operators
   * before their credentials are checked, and they need the same credentials as without it. No secret skips it.
   */
  public static Handler<RoutingContext> filter(Handler<RoutingContext> handler) {
    return new DeclaredHandler(Purpose.FILTER, Objects.requireNonNull(handler, "handler"));
  }

  /**
   * Lets a request count as that of a user, for a login that has checked a credential but sets no {@link
   * RoutingContext#user()}. Call it before {@code next()}. The idempotency keys of such callers are shared, unless you
   * also call {@link IdempotencyKey#scope}.
   */
  public static void admit(RoutingContext context) {
    Guard.admit(context);
  }
}
