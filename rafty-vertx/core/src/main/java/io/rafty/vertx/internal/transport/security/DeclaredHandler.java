package io.rafty.vertx.internal.transport.security;

import io.rafty.vertx.SecurityOptions;
import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.AuthenticationHandler;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.JWTAuthHandler;
import io.vertx.ext.web.handler.OAuth2AuthHandler;
import java.util.function.Predicate;

/**
 * The handler that an application has passed to {@code authenticate}, and what it is for.
 *
 * @param operators selects the users who are operators
 */
public record DeclaredHandler(Purpose purpose, Handler<RoutingContext> handler, Predicate<RoutingContext> operators)
  implements Handler<RoutingContext> {

  private static final String PAST_CUSTOM = DeclaredHandler.class.getName() + ".pastCustom";

  /** Whether a handler checks a credential. */
  public enum Purpose { LOGIN, FILTER, UNKNOWN }

  /** A handler without operators. */
  public DeclaredHandler(Purpose purpose, Handler<RoutingContext> handler) {
    this(purpose, handler, context -> false);
  }

  /** The declaration of a handler, or else what its type says. */
  public static DeclaredHandler of(Handler<RoutingContext> handler) {
    return switch (handler) {
      case DeclaredHandler declared -> declared;
      case AuthenticationHandler login -> new DeclaredHandler(Purpose.LOGIN, login);
      default -> new DeclaredHandler(Purpose.UNKNOWN, handler);
    };
  }

  /** An unknown handler counts as a login. It runs only behind a clients' secret, so it admits nobody by itself. */
  public boolean isLogin() {
    return purpose != Purpose.FILTER;
  }

  /** Throws an {@link IllegalArgumentException} if the handler would lock callers out with these options. */
  public void check(SecurityOptions options) {
    if (purpose == Purpose.UNKNOWN && options.getClientSecretPath().isEmpty()) {
      throw new IllegalArgumentException("the handler " + handler.getClass().getName() + " is no AuthenticationHandler,"
        + " so it is not known whether it replaces the secret. If it checks no credential, as a rate limit, pass"
        + " Authentication.filter(handler): callers then need the secret. Otherwise pass Authentication.login(handler),"
        + " and let the handler set a user or call Authentication.admit for each caller whose credential is valid");
    }
    if (isLogin() && !options.getRolesPath().isEmpty()) {
      throw new IllegalArgumentException("option 'security.rolesPath' is '" + options.getRolesPath() + "', but a login"
        + " would identify the callers too: remove the option, or serve the routes for users on your own HTTP server."
        + " If the handler checks no credential, pass Authentication.filter(handler)");
    }
  }

  /** True if the request has passed a handler that may have granted it rights by any of its headers. */
  public static boolean isPastCustom(RoutingContext context) {
    return context.get(PAST_CUSTOM) != null;
  }

  @Override
  public void handle(RoutingContext context) {
    if (!(handler instanceof JWTAuthHandler || handler instanceof OAuth2AuthHandler
      || handler instanceof BasicAuthHandler)) {
      context.put(PAST_CUSTOM, true);
    }
    handler.handle(context);
  }
}
