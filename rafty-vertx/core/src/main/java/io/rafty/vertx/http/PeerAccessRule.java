package io.rafty.vertx.http;

import io.rafty.vertx.SecurityOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Controls access to the server-to-server routes. They require the cluster secret, if one is configured.
 *
 * <p>These routes accept commands too. So if only clients or operators have secrets, certificates or a separate port
 * must protect these routes. An application's own HTTP server may provide neither, so this class checks both.
 * All routers of a server share one instance.
 */
final class PeerAccessRule {

  /** The key under which a router's metadata records whether it serves servers or clients. */
  private static final String AUDIENCE = "io.rafty.vertx.audience";

  /** The callers for whom routes are mounted. */
  private enum Audience { SERVERS, CLIENTS }

  private final Security security;
  private final SecretGate secret;
  private final boolean needsCertificate;
  private final boolean needsOwnPort;
  /** The port in the options, and each port on which a route for clients has received a request. */
  private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
  private volatile boolean sharesRouter;

  PeerAccessRule(Security security) {
    SecurityOptions options = security.options();
    boolean bypassesSecrets = options.getSecretPath().isEmpty()
      && !(options.getClientSecretPath().isEmpty() && options.getOperatorSecretPath().isEmpty());
    this.security = security;
    this.secret = SecretGate.servers(security);
    this.needsCertificate = bypassesSecrets && options.isTls() && options.isRequireCertificates();
    this.needsOwnPort = bypassesSecrets && !needsCertificate;
    addClientPort(options.getClientPort());
  }

  /** Records that a router has routes for servers. */
  void mountingServers(Router router) {
    claim(router, Audience.SERVERS);
  }

  /** Records that a router has routes for clients, and learns the ports on which it receives requests. */
  void mountingClients(Router router) {
    claim(router, Audience.CLIENTS);
    if (needsOwnPort) {
      // an application may mount both kinds of routers below the same parent
      router.route().handler(context -> {
        addClientPort(localPort(context));
        context.next();
      });
    }
  }

  private void claim(Router router, Audience audience) {
    if (needsOwnPort) {
      Audience earlier = router.getMetadata(AUDIENCE);
      if (earlier != null && earlier != audience) {
        sharesRouter = true;
      }
      router.putMetadata(AUDIENCE, audience);
    }
  }

  private void addClientPort(int port) {
    if (port > 0) {
      clientPorts.add(port);
    }
  }

  private static int localPort(RoutingContext context) {
    return context.request().localAddress().port();
  }

  /** True if the request may continue; otherwise the response has been sent. */
  boolean allows(RoutingContext context) {
    if (needsOwnPort && (sharesRouter || clientPorts.contains(localPort(context)))) {
      return refuse(context, "the routes for servers are closed, because they share a port with the routes for"
        + " clients: set option 'security.secretPath', or serve them on a port that only servers can reach");
    } else if (needsCertificate && !hasCertificate(context.request())) {
      return refuse(context, "the routes for servers need a TLS client certificate: set option 'security.secretPath',"
        + " or serve them with the TLS options of Security.server(true)");
    } else if (security.options().isTls() && security.options().isRequireCertificates()
      && !hasCertificate(context.request())) {
      // not rejected, because an existing deployment may have a proxy that checks the certificates
      security.watch().warnOnce("option 'security.requireCertificates' has no effect, because the application's own"
        + " HTTP server accepts connections without a certificate: give it the TLS options of Security.server(true)");
    }
    return secret.allows(context);
  }

  private static boolean refuse(RoutingContext context, String message) {
    Statuses.fail(context, new HttpException(403, message));
    return false;
  }

  private static boolean hasCertificate(HttpServerRequest request) {
    try {
      return request.connection().isSsl() && !request.connection().peerCertificates().isEmpty();
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }
}
