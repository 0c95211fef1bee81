package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts requests with the credential that {@link SecurityOptions} demand of servers, clients or operators. A missing
 * secret gets status 401, and a missing certificate or right 403. Clients without a credential of their own need what
 * servers need, or a user from a {@linkplain Authentication#login login}. Operators without a secret of their own need
 * the credential of clients, for which a user is not enough. The token of a {@linkplain SecurityOptions#getRolesPath()
 * role} opens only what that role lists. Where no credential is demanded, a request that a proxy has marked as
 * forwarded gets status 403, unless the server is {@linkplain SecurityOptions#isInsecure() insecure}.
 *
 * <p>A secret is sent as {@code Authorization: Bearer SECRET}. Clients and operators may also send it as the password
 * of Basic authentication, with any user name, so that a browser can ask for it.
 */
public final class SecretGate implements Handler<RoutingContext> {

  private static final String UNCHANGED = "io.rafty.vertx.secrets";
  /** The key of the role with which a request was accepted. The file may have changed since. */
  private static final String ROLE = "io.rafty.vertx.role";
  private static final List<String> OF_PROXIES =
    List.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via");

  /** A visitor is a client that has yet to pass a login. */
  private enum Caller { SERVER, VISITOR, CLIENT, OPERATOR }

  /** What a request lacks. */
  private enum Missing {
    NOTHING(200, ""),
    SERVER_SECRET(401, "send the secret of this cluster's servers, as Authorization: Bearer SECRET"),
    CLIENT_SECRET(401, "send a client secret, as Authorization: Bearer SECRET"),
    OPERATOR_SECRET(401, "send an operator secret, as Authorization: Bearer SECRET"),
    TOKEN(401, "send a token of at least " + Secrets.SHORTEST + " characters whose digest is in the file of roles, as"
      + " Authorization: Bearer TOKEN"),
    USER(401, "the login has given this request no user: send a credential that it accepts. A login that sets no user"
      + " must call Authentication.admit"),
    OPERATOR(403, "this user is no operator: send the secret of the operators or else of the servers, or select the"
      + " operators among the users in Authentication.login"),
    RIGHT(403, "the role of this token does not allow this request: see its line in the file of roles"),
    DIRECT_CONNECTION(403, "a proxy has forwarded this request, but this server demands no credential, so it would be"
      + " open to all who reach the proxy: give it a secret in option 'security.secretPath'"),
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
  /** The router that this gate is mounted on, if that is known. */
  private final @Nullable Router router;

  private SecretGate(Security security, Caller caller, @Nullable Router router) {
    this.router = router;
    this.security = security;
    this.options = security.options();
    this.caller = caller;
  }

  /** Protects the routes for other servers. */
  public static SecretGate servers(Security security) {
    return new SecretGate(security, Caller.SERVER, null);
  }

  /**
   * Demands the credential of a client or an operator. {@link RaftRouter} and {@link GroupRouter} do this for their
   * routes; mount this gate in front of your own routes that need the same protection. Of the roles, only an operator
   * may use those.
   */
  public static SecretGate clients(Security security) {
    return new SecretGate(security, Caller.CLIENT, null);
  }

  /** As {@link #clients(Security)}, and lets a role reach the library's routes on the router. */
  static SecretGate clients(Security security, Router router) {
    return new SecretGate(security, Caller.CLIENT, router);
  }

  /** Demands those credentials of a client that a login does not replace. */
  static SecretGate beforeLogin(Security security) {
    return new SecretGate(security, Caller.VISITOR, null);
  }

  /** Protects the routes for operators; mount it after {@link #clients}. */
  static SecretGate operators(Security security) {
    return new SecretGate(security, Caller.OPERATOR, null);
  }

  /**
   * Demands the credential of a client for all routes that are added to a router from now on, as {@code RaftVerticle}
   * does. Mount the routes for servers first, if they use the same router.
   */
  public static void guard(Router router, Security security) {
    Guard.mount(router, security);
  }

  /**
   * As {@link #guard(Router, Security)}, with a {@linkplain Authentication login or a filter}, which may be
   * asynchronous.
   *
   * @throws IllegalArgumentException if there is no clients' secret, and the handler is neither declared nor an {@code
   *     AuthenticationHandler}; or if there are both a login and roles
   */
  public static void guard(Router router, Security security, Handler<RoutingContext> authentication) {
    Guard.mount(router, security, DeclaredHandler.of(authentication));
  }

  /** True if a request has passed a {@link #guard}, but may not use the routes for operators. */
  public static boolean lacksOperator(RoutingContext context) {
    return Guard.hasPassedWithoutOperator(context);
  }

  /**
   * Returns the state machine that a route has chosen for an accepted request.
   *
   * @param writes true for commands, false for queries
   * @throws HttpException if the caller's role does not allow that
   */
  static ReplicatedMachine permit(RoutingContext context, ReplicatedMachine machine, boolean writes) {
    if (context.get(ROLE) instanceof CallerRole role && !role.mayUse(Target.groupOf(context), machine.name(), writes)) {
      throw new HttpException(403, "caller '" + role.name() + "' is no " + (writes ? "writer" : "reader") + " of the"
        + " state machine " + (machine.name().isEmpty() ? "without a name" : "'" + machine.name() + "'")
        + ": see its line in the file of roles");
    }
    return machine;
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
    CallerRole role = role(context);
    Missing missing = missing(context, role);
    if (missing == Missing.NOTHING) {
      if (role != null) {
        // only at the first gate, so that a later handler may narrow the scope
        if (context.get(ROLE) == null) {
          IdempotencyKey.scopeWithin(context, role.name());
        }
        context.put(ROLE, role);
      }
      return true;
    }
    if (missing.status == 401) {
      boolean prompts = caller != Caller.SERVER && BrowserLogin.mayAsk(context);
      context.response().putHeader(HttpHeaderNames.WWW_AUTHENTICATE, prompts ? BrowserLogin.CHALLENGE : Secrets.SCHEME);
    }
    Statuses.fail(context, new HttpException(missing.status, missing.advice));
    return false;
  }

  /** True if the request has the credential, or none is needed. */
  boolean accepts(RoutingContext context) {
    return missing(context, role(context)) == Missing.NOTHING;
  }

  /** True if the request has a secret with which the tool {@code rafty} may be run. */
  boolean hasSecretOfTool(RoutingContext context) {
    return has(context, security.secrets()) || has(context, security.operatorSecrets());
  }

  private @Nullable CallerRole role(RoutingContext context) {
    return caller == Caller.SERVER || options.getRolesPath().isEmpty() ? null
      : sent(context).flatMap(security.roles()::find).orElse(null);
  }

  private Missing missing(RoutingContext context, @Nullable CallerRole role) {
    return switch (caller) {
      case SERVER -> missingForServer(context, AccessRule.demandsCertificatesOfServers(options));
      case VISITOR -> missingForClient(context, role, true);
      case CLIENT -> missingForClient(context, role, Guard.hasUser(context));
      case OPERATOR -> missingForOperator(context, role);
    };
  }

  private Missing missingForOperator(RoutingContext context, @Nullable CallerRole role) {
    if (role != null) {
      return role.isOperator() ? Missing.NOTHING : Missing.RIGHT;
    } else if (has(context, security.operatorSecrets()) || Guard.hasDeclaredOperator(context)) {
      return Missing.NOTHING;
    } else if (!security.operatorSecrets().isEmpty()) {
      return Missing.OPERATOR_SECRET;
    }
    Missing withoutUser = missingForClient(context, null, false);
    return withoutUser == Missing.USER ? Missing.OPERATOR : withoutUser;
  }

  private Missing missingForClient(RoutingContext context, @Nullable CallerRole role, boolean isUser) {
    if (options.isRequireClientCertificates() && !hasCertificate(context.request())) {
      return Missing.CERTIFICATE;
    } else if (role != null) {
      return role.mayReach(Target.of(router, context)) ? Missing.NOTHING : Missing.RIGHT;
    } else if (has(context, security.clientSecrets()) || has(context, security.operatorSecrets())) {
      return Missing.NOTHING;
    } else if (security.clientSecrets().isEmpty() && has(context, security.secrets())) {
      return Missing.NOTHING;
    } else if (AccessRule.hasTokensOfClients(options)) {
      return options.getRolesPath().isEmpty() ? Missing.CLIENT_SECRET : Missing.TOKEN;
    } else if (options.isRequireClientCertificates()) {
      return Missing.NOTHING;
    }
    boolean demandsCertificate = AccessRule.sharesCertificatesOfServers(options);
    if (!isUser && !Guard.isPastLogin(context)) {
      return missingForServer(context, demandsCertificate);
    } else if (demandsCertificate && (security.secrets().isEmpty() || options.isInsecure())) {
      return hasCertificate(context.request()) ? Missing.NOTHING : Missing.CERTIFICATE;
    }
    return isUser ? Missing.NOTHING : Missing.USER;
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
    if (demandsCertificate) {
      return hasCertificate(context.request()) ? Missing.NOTHING : Missing.CERTIFICATE;
    }
    return options.isInsecure() || !isForwarded(context.request()) ? Missing.NOTHING : Missing.DIRECT_CONNECTION;
  }

  private static boolean isForwarded(HttpServerRequest request) {
    return OF_PROXIES.stream().anyMatch(request.headers()::contains);
  }

  private boolean has(RoutingContext context, Secrets secrets) {
    return !secrets.isEmpty() && sent(context).filter(secrets::has).isPresent();
  }

  /** The secret or token in a request. */
  private Optional<String> sent(RoutingContext context) {
    return Secrets.bearer(context.request())
      .or(() -> caller == Caller.SERVER ? Optional.empty() : BrowserLogin.password(context));
  }

  static boolean hasAuthorization(RoutingContext context) {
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
