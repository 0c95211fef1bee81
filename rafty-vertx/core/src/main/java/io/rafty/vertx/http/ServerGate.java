package io.rafty.vertx.http;

import io.rafty.vertx.SecurityOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The access rule of the routes for other servers: the secret of servers, if there is one.
 *
 * <p>These routes accept commands too. So if only clients or operators have secrets, certificates or a separate port
 * must protect these routes. An application's own HTTP server may provide neither, so this class checks both.
 */
final class ServerGate {

  /** The key under which a router's metadata records whose routes it has. */
  private static final String AUDIENCE = "io.rafty.vertx.audience";

  /** The callers for whom routes are mounted. */
  enum Audience { SERVERS, CLIENTS }

  private final SecretGate secret;
  private final boolean needsCertificate;
  private final boolean needsOwnRouter;
  private volatile boolean sharesRouter;

  ServerGate(Security security) {
    SecurityOptions options = security.options();
    boolean bypassesSecrets = options.getSecretPath().isEmpty()
      && !(options.getClientSecretPath().isEmpty() && options.getOperatorSecretPath().isEmpty());
    this.secret = SecretGate.servers(security);
    this.needsCertificate = bypassesSecrets && options.isTls() && options.isRequireCertificates();
    this.needsOwnRouter = bypassesSecrets && !needsCertificate;
  }

  /** Records whose routes a router has. */
  void claim(Router router, Audience audience) {
    if (needsOwnRouter) {
      Audience earlier = router.getMetadata(AUDIENCE);
      if (earlier != null && earlier != audience) {
        sharesRouter = true;
      }
      router.putMetadata(AUDIENCE, audience);
    }
  }

  /** True if the request may continue; otherwise the response has been sent. */
  boolean allows(RoutingContext context) {
    if (sharesRouter) {
      return refuse(context, "the routes for servers are closed, because they share a router with the routes for"
        + " clients: set option 'security.secretPath', or serve them on a port that only servers can reach");
    } else if (needsCertificate && !hasCertificate(context.request())) {
      return refuse(context, "the routes for servers need a TLS client certificate: set option 'security.secretPath',"
        + " or serve them with the TLS options of Security.server(true)");
    }
    return secret.allows(context);
  }

  private static boolean refuse(RoutingContext context, String message) {
    Statuses.fail(context, new HttpException(403, message));
    return false;
  }

  private static boolean hasCertificate(HttpServerRequest request) {
    try {
      return request.isSSL() && !request.connection().peerCertificates().isEmpty();
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }
}
