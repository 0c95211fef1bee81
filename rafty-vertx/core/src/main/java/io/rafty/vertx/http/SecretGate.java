package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.internal.transport.exchange.PausedBody;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Accepts requests with the credential that {@link SecurityOptions} demand of servers, clients or operators. A missing
 * secret gets status 401, and a missing certificate 403. Operators without a secret of their own need only what clients
 * need, and clients without a credential of their own need what servers need.
 *
 * <p>A secret is sent as {@code Authorization: Bearer SECRET}. Clients and operators may also send it as the password
 * of Basic authentication, with any user name, so that a browser can ask for it.
 */
public final class SecretGate implements Handler<RoutingContext> {

  private static final String UNCHANGED = "io.rafty.vertx.secrets";
  /** Marks a router that has an authentication handler, and each request that must pass that handler. */
  private static final String AUTHENTICATES = "io.rafty.vertx.authenticates";
  /** The key of the operators' gate, in a request that has passed a {@link #guard}. */
  private static final String OPERATORS = "io.rafty.vertx.operators";
  /** The key of a guarded router's test for requests that lack a credential. */
  private static final String STRANGERS = "io.rafty.vertx.strangers";

  private enum Caller { SERVER, CLIENT, OPERATOR }

  /** What a request lacks. */
  private enum Missing {
    NOTHING(200, ""),
    SERVER_SECRET(401, "send the secret of this cluster's servers, as Authorization: Bearer SECRET"),
    CLIENT_SECRET(401, "send a client secret, as Authorization: Bearer SECRET"),
    OPERATOR_SECRET(401, "send an operator secret, as Authorization: Bearer SECRET"),
    CERTIFICATE(403, "this route needs a TLS client certificate: make the application's HTTP server demand client"
      + " certificates, and trust only the CAs of option 'security.trustPath', or use a secret instead");

    private final int status;
    private final String advice;

    Missing(int status, String advice) {
      this.status = status;
      this.advice = advice;
    }
  }

  private final Security security;
  private final SecurityOptions options;
  private final Caller caller;

  private SecretGate(Security security, Caller caller) {
    this.security = security;
    this.options = security.options();
    this.caller = caller;
  }

  /** Protects the routes for other servers. */
  public static SecretGate servers(Security security) {
    return new SecretGate(security, Caller.SERVER);
  }

  /**
   * Demands the credential of a client or an operator. {@link RaftRouter} and {@link GroupRouter} do this for their
   * routes; mount this gate in front of your own routes that need the same protection.
   */
  public static SecretGate clients(Security security) {
    return new SecretGate(security, Caller.CLIENT);
  }

  /** Protects the routes for operators, if these have their own secrets; mount it after {@link #clients}. */
  static SecretGate operators(Security security) {
    return new SecretGate(security, Caller.OPERATOR);
  }

  /**
   * Demands the credential of a client for all routes that are added to a router from now on, as {@code RaftVerticle}
   * does. Mount the routes for servers first, if they use the same router.
   */
  public static void guard(Router router, Security security) {
    SecretGate clients = clients(security);
    Predicate<RoutingContext> strangers = context -> !clients.accepts(context);
    router.putMetadata(STRANGERS, strangers);
    if (clients.mayReject()) {
      router.route().handler(clients);
    }
    if (!security.options().getOperatorSecretPath().isEmpty()) {
      SecretGate operators = operators(security);
      router.route().handler(context -> context.put(OPERATORS, operators).next());
    }
  }

  /**
   * As {@link #guard(Router, Security)}, with a handler that authenticates the clients, and may be asynchronous. They
   * then do not need the secret of the servers.
   */
  public static void guard(Router router, Security security, Handler<RoutingContext> authentication) {
    router.putMetadata(AUTHENTICATES, true).route().handler(context -> context.put(AUTHENTICATES, true).next());
    guard(router, security);
    // only the handler can tell whether a credential is valid
    Predicate<RoutingContext> strangers = context -> !hasAuthorization(context);
    router.putMetadata(STRANGERS, strangers).route().handler(authentication);
    router.route().handler(SecretGate::afterAuthentication);
  }

  /** The handlers of Vert.x pass a CORS preflight on unchecked, and a route without a method would then serve it. */
  private static void afterAuthentication(RoutingContext context) {
    if (HttpMethod.OPTIONS.equals(context.request().method()) && context.user() == null
      && context.request().headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS)) {
      Statuses.fail(context, new HttpException(401, "a CORS preflight has no credential: to answer it, mount a"
        + " CorsHandler in front of the authentication, with order(-1)"));
    } else {
      PausedBody.proceed(context, context::next);
    }
  }

  /** True if a request has passed a {@link #guard}, but lacks the operator secret that {@code /members} demands. */
  public static boolean lacksOperatorSecret(RoutingContext context) {
    return context.get(OPERATORS) instanceof SecretGate operators && !operators.accepts(context);
  }

  /** True if a {@link #guard} with an authentication handler protects the router. */
  static boolean authenticates(Router router) {
    return router.getMetadata(AUTHENTICATES) != null;
  }

  /** True if the router has a {@link #guard}, and the request lacks the credential for it. */
  static boolean isStranger(Router router, RoutingContext context) {
    Predicate<RoutingContext> strangers = router.getMetadata(STRANGERS);
    return strangers != null && strangers.test(context);
  }

  /** True until the secrets that have admitted an exchange change, which may be before it reaches its route. */
  static BooleanSupplier unchanged(RoutingContext exchange, Security security) {
    return exchange.get(UNCHANGED, security.unchanged());
  }

  @Override
  public void handle(RoutingContext context) {
    if (RaftRouter.isExchange(context.request())) {
      // an earlier gate may have checked other secrets
      BooleanSupplier earlier = unchanged(context, security);
      BooleanSupplier own = security.unchanged();
      context.put(UNCHANGED, (BooleanSupplier) () -> earlier.getAsBoolean() && own.getAsBoolean());
    }
    if (allows(context)) {
      context.next();
    }
  }

  /** True if the request may continue; otherwise it has been answered. */
  boolean allows(RoutingContext context) {
    Missing missing = missing(context);
    if (missing == Missing.NOTHING) {
      return true;
    }
    if (missing != Missing.CERTIFICATE) {
      boolean prompts = caller != Caller.SERVER && BrowserLogin.mayAsk(context);
      context.response().putHeader(HttpHeaderNames.WWW_AUTHENTICATE, prompts ? BrowserLogin.CHALLENGE : Secrets.SCHEME);
    }
    Statuses.fail(context, new HttpException(missing.status, missing.advice));
    return false;
  }

  /** True if the request has the credential, or none is needed. */
  boolean accepts(RoutingContext context) {
    return missing(context) == Missing.NOTHING;
  }

  /** False if the options have no credential for clients or servers, so that a route for this gate would only cost. */
  private boolean mayReject() {
    return !options.getSecretPath().isEmpty() || !options.getClientSecretPath().isEmpty() || options.isTls()
      || options.isRequireClientCertificates();
  }

  private Missing missing(RoutingContext context) {
    return switch (caller) {
      case SERVER -> missingForServer(context, AccessRule.demandsCertificatesOfServers(options));
      case CLIENT -> missingForClient(context);
      case OPERATOR -> security.operatorSecrets().isEmpty() || has(context, security.operatorSecrets())
        ? Missing.NOTHING : Missing.OPERATOR_SECRET;
    };
  }

  private Missing missingForClient(RoutingContext context) {
    if (options.isRequireClientCertificates() && !hasCertificate(context.request())) {
      return Missing.CERTIFICATE;
    } else if (has(context, security.clientSecrets()) || has(context, security.operatorSecrets())) {
      return Missing.NOTHING;
    } else if (!security.clientSecrets().isEmpty()) {
      return Missing.CLIENT_SECRET;
    }
    Missing asServer = missingForServer(context, AccessRule.sharesCertificatesOfServers(options));
    return asServer == Missing.NOTHING || options.isRequireClientCertificates() || context.get(AUTHENTICATES) != null
      ? Missing.NOTHING : asServer;
  }

  /**
   * The secret alone is enough, because a proxy may end TLS in front of an application's HTTP server. An insecure
   * server still rejects the wrong secret of another server, so that the mistake shows before the cluster depends on
   * it. The header of a client may be meant for a gateway or for a route of the application.
   */
  private Missing missingForServer(RoutingContext context, boolean demandsCertificate) {
    if (has(context, security.secrets())) {
      return Missing.NOTHING;
    }
    boolean isWaived = options.isInsecure() && (caller != Caller.SERVER || !hasAuthorization(context));
    if (!security.secrets().isEmpty() && !isWaived) {
      return Missing.SERVER_SECRET;
    }
    return demandsCertificate && !hasCertificate(context.request()) ? Missing.CERTIFICATE : Missing.NOTHING;
  }

  private boolean has(RoutingContext context, Secrets secrets) {
    return !secrets.isEmpty() && Secrets.bearer(context.request())
      .or(() -> caller == Caller.SERVER ? Optional.empty() : BrowserLogin.password(context))
      .filter(secrets::has).isPresent();
  }

  private static boolean hasAuthorization(RoutingContext context) {
    return context.request().getHeader(HttpHeaderNames.AUTHORIZATION) != null;
  }

  private static boolean hasCertificate(HttpServerRequest request) {
    try {
      return request.connection().isSsl() && !request.connection().peerCertificates().isEmpty();
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }
}
