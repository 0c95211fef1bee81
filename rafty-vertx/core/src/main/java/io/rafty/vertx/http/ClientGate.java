package io.rafty.vertx.http;

import io.vertx.core.Handler;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;

/**
 * Responds with 401 to requests without a client secret, if client secrets are configured.
 *
 * <p>Internal: applications should not use this type.
 *
 * @deprecated use {@link SecretGate#clients}
 */
@Deprecated
public final class ClientGate implements Handler<RoutingContext> {

  private final SecretGate gate;

  private ClientGate(SecretGate gate) {
    this.gate = gate;
  }

  /** Protects the routes for clients; mount it in front of them. */
  public static ClientGate create(Security security) {
    return new ClientGate(SecretGate.clients(Objects.requireNonNull(security, "security")));
  }

  @Override
  public void handle(RoutingContext context) {
    gate.handle(context);
  }
}
