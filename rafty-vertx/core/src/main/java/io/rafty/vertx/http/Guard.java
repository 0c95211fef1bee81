package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.internal.transport.exchange.PausedBody;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.function.Predicate;

/**
 * Mounts a {@link SecretGate}, and the application's handler, in front of all later routes of a router. It notes in
 * each request what the gates of those routes need to know. A request for a group may pass two guards.
 */
final class Guard {

  /** Marks a router that has a login. */
  private static final String HAS_LOGIN = "io.rafty.vertx.hasLogin";
  /** The key of a guarded router's test for requests that lack a credential. */
  private static final String STRANGERS = "io.rafty.vertx.strangers";
  /** The key of the operators' gate, in a request that has passed a guard. */
  private static final String OPERATORS = "io.rafty.vertx.operators";
  /** The key of the test for declared operators, in a request that is past a login. */
  private static final String LOGIN = "io.rafty.vertx.login";
  private static final String ADMITTED = "io.rafty.vertx.admitted";

  private Guard() {
  }

  static void mount(Router router, Security security) {
    router.route().handler(gate(router, security));
  }

  static void mount(Router router, Security security, DeclaredHandler declared) {
    declared.check(security.options());
    if (declared.isLogin()) {
      mountLogin(router, security, declared);
    } else {
      router.route().handler(declared);
      Handler<RoutingContext> gate = gate(router, security);
      router.route().handler(context -> PausedBody.proceed(context, () -> gate.handle(context)));
    }
  }

  /** Has no effect until a route is added, so that a sub-router at the root does not close the rest of its parent. */
  static void mountForLaterRoutes(Router router, Security security) {
    Route own = router.route().disable().handler(gate(router, security));
    router.modifiedHandler(_ -> {
      if (!own.equals(router.getRoutes().getLast())) {
        own.enable();
      }
    });
  }

  private static Handler<RoutingContext> gate(Router router, Security security) {
    SecretGate clients = SecretGate.clients(security, router);
    SecretGate operators = SecretGate.operators(security);
    Predicate<RoutingContext> strangers = context -> !clients.accepts(context);
    router.putMetadata(STRANGERS, strangers);
    return context -> clients.handle(context.put(OPERATORS, operators));
  }

  private static void mountLogin(Router router, Security security, DeclaredHandler login) {
    SecretGate visitors = SecretGate.beforeLogin(security);
    router.route().handler(visitors);
    // an OAuth2AuthHandler mounts its callback only once it has been added to a route itself
    router.route().disable().handler(login.handler());
    router.route().handler(context -> {
      if (visitors.hasSecretOfTool(context) && Target.of(router, context).isOfLibrary()) {
        context.next();
      } else {
        login.handle(context);
      }
    });
    Handler<RoutingContext> gate = gate(router, security);
    router.route().handler(context -> afterLogin(context, login, gate));
    // only the login can tell whether a credential is valid
    Predicate<RoutingContext> strangers = context -> !SecretGate.hasAuthorization(context);
    router.putMetadata(STRANGERS, strangers).putMetadata(HAS_LOGIN, true);
  }

  private static void afterLogin(RoutingContext context, DeclaredHandler login, Handler<RoutingContext> gate) {
    // the handlers of Vert.x pass a CORS preflight on unchecked, and a route without a method would then serve it
    if (HttpMethod.OPTIONS.equals(context.request().method()) && !context.userContext().authenticated()
      && context.request().headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS)) {
      Statuses.fail(context, new HttpException(401, "a CORS preflight has no credential: to answer it, mount a"
        + " CorsHandler in front of the authentication, with order(-1)"));
      return;
    }
    Predicate<RoutingContext> earlier = context.get(LOGIN);
    context.put(LOGIN, earlier == null ? login.operators() : earlier.or(login.operators()));
    PausedBody.proceed(context, () -> gate.handle(context));
  }

  static void admit(RoutingContext context) {
    context.put(ADMITTED, true);
  }

  static boolean isPastLogin(RoutingContext context) {
    return context.get(LOGIN) != null;
  }

  /** A user counts only past a login, because any handler of the application may set one. */
  static boolean hasUser(RoutingContext context) {
    return isPastLogin(context) && (context.userContext().authenticated() || context.get(ADMITTED) != null);
  }

  static boolean hasDeclaredOperator(RoutingContext context) {
    Predicate<RoutingContext> operators = context.get(LOGIN);
    return operators != null && hasUser(context) && operators.test(context);
  }

  static boolean hasPassedWithoutOperator(RoutingContext context) {
    return context.get(OPERATORS) instanceof SecretGate operators && !operators.accepts(context);
  }

  static boolean hasLogin(Router router) {
    return router.getMetadata(HAS_LOGIN) != null;
  }

  /** True if the router has a guard, and the request lacks the credential for it. */
  static boolean isStranger(Router router, RoutingContext context) {
    Predicate<RoutingContext> strangers = router.getMetadata(STRANGERS);
    return strangers != null && strangers.test(context);
  }
}
