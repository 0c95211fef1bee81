package io.rafty.vertx.http;

import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.exchange.MountedRouter;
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
 * With {@code mountOn}, it also checks certificates if they are the only protection. All routers of a server share one
 * instance.
 */
final class PeerAccessRule {

  /** The key under which a router's metadata records whether it serves servers or clients. */
  private static final String AUDIENCE = "io.rafty.vertx.audience";

  private static final String DEMAND = "make the application's HTTP server demand client certificates, and trust only"
    + " the CAs of option 'security.trustPath'";
  private static final String UNCHECKED = "option 'security.requireCertificates' has no effect, because the routes for"
    + " servers are on the application's own HTTP server: unless that server or a proxy checks certificates already, "
    + DEMAND;

  /** The callers for whom routes are mounted. */
  private enum Audience { SERVERS, CLIENTS }

  private final Security security;
  private final SecretGate secret;
  private final boolean expectsCertificate;
  private final boolean needsOwnPort;
  /** The port in the options, and each port on which a route for clients has received a request. */
  private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
  private volatile boolean sharesRouter;
  private volatile boolean servesServers;
  private volatile boolean needsCertificate;
  /** True once an HTTP server has been given TLS options that make it demand client certificates itself. */
  private volatile boolean serverChecks;

  PeerAccessRule(Security security) {
    SecurityOptions options = security.options();
    boolean bypassesSecrets = options.getSecretPath().isEmpty()
      && !(options.getClientSecretPath().isEmpty() && options.getOperatorSecretPath().isEmpty());
    this.security = security;
    this.secret = SecretGate.servers(security);
    this.expectsCertificate = options.isTls() && options.isRequireCertificates();
    this.needsCertificate = bypassesSecrets && expectsCertificate;
    this.needsOwnPort = bypassesSecrets && !needsCertificate;
    addClientPort(options.getClientPort());
  }

  /** Records that a router has routes for servers. */
  void mountingServers(Router router) {
    claim(router, Audience.SERVERS);
    if (MountedRouter.is(router) && expectsCertificate && security.options().getSecretPath().isEmpty()) {
      needsCertificate = true;
    }
    servesServers = true;
  }

  /** Records that an HTTP server has got the TLS options that demand certificates. */
  void serverChecksCertificates() {
    serverChecks = true;
  }

  /** Called when a node has started, by which time its application has normally set up its HTTP server. */
  void warnIfUnchecked() {
    if (servesServers && expectsCertificate && !needsCertificate && !serverChecks) {
      security.watch().warnOnce(UNCHECKED);
    }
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
        + " or " + DEMAND);
    } else if (expectsCertificate && !hasCertificate(context.request())) {
      // The request is not rejected, because a proxy may have checked the certificate. Warn here in case the check at
      // startup has missed this HTTP server.
      security.watch().warnOnce(UNCHECKED);
    }
    return secret.allows(context);
  }

  /** True if the request has the cluster secret, or there is none. */
  boolean hasSecret(HttpServerRequest request) {
    return secret.accepts(request);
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
