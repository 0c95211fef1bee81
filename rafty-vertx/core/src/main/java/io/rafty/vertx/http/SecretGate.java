package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Accepts requests with one of the secrets in the files that {@link io.rafty.vertx.SecurityOptions} name, and answers
 * 401 to all others. Without secrets, all requests pass.
 */
public final class SecretGate implements Handler<RoutingContext> {

  private static final String UNCHANGED = "io.rafty.vertx.secrets";

  private final Security security;
  private final Supplier<List<Secrets>> good;
  private final String wanted;

  /** Lets all requests pass if the first group of secrets is empty. */
  private SecretGate(Security security, Supplier<List<Secrets>> good, String wanted) {
    this.security = security;
    this.good = good;
    this.wanted = wanted;
  }

  /** Protects the routes for other servers. */
  public static SecretGate servers(Security security) {
    return new SecretGate(security, () -> List.of(security.secrets()), "send the secret of this cluster's servers");
  }

  /**
   * Demands the secret of a client or an operator. {@link RaftRouter} and {@link GroupRouter} do this for their routes;
   * mount this gate in front of your own routes that need the same protection.
   */
  public static SecretGate clients(Security security) {
    return new SecretGate(security, () -> List.of(security.clientSecrets(), security.operatorSecrets()),
      "send a client secret");
  }

  /** Protects the routes for operators, if these have their own secrets; mount it after {@link #clients}. */
  static SecretGate operators(Security security) {
    return new SecretGate(security, () -> List.of(security.operatorSecrets()), "send an operator secret");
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
    if (accepts(context.request())) {
      return true;
    }
    context.response().putHeader(HttpHeaderNames.WWW_AUTHENTICATE, Secrets.SCHEME);
    Statuses.fail(context, new HttpException(401, wanted + ", as Authorization: Bearer SECRET"));
    return false;
  }

  /** True if the request has one of the secrets, or none is needed. */
  boolean accepts(HttpServerRequest request) {
    List<Secrets> secrets = good.get();
    return secrets.get(0).first().isEmpty() || secrets.stream().anyMatch(some -> some.has(request));
  }
}
