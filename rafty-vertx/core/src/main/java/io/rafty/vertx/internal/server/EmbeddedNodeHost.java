package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The {@link NodeHost} of a node on the application's own HTTP server. The node's routes are mounted below the path of
 * its address.
 */
public final class EmbeddedNodeHost implements NodeHost {

  /**
   * The order of the next route. It puts the node's routes before all handlers of the application, since a
   * {@code BodyHandler} would wait for the end of a stream. Each route gets a unique order, because a router cannot
   * remove one of two routes with the same order.
   */
  private static final AtomicInteger NEXT_ORDER = new AtomicInteger(Integer.MIN_VALUE);

  private final RaftOptions options;
  private final Routers application;
  private final boolean oneRouter;
  private final List<Route> mounted = new ArrayList<>();
  private volatile Optional<Security> security = Optional.empty();
  private Optional<HttpPeers> peers = Optional.empty();

  /** Creates the host. The application may use the same router for peers and clients. */
  public EmbeddedNodeHost(RaftOptions options, Routers application) {
    this.options = options;
    this.application = application;
    this.oneRouter = !application.areApart();
  }

  @Override
  public Future<NodeResources> open(Vertx vertx, boolean authenticates) {
    String path = PeerAddress.of(options.getAddress()).map(PeerAddress::path).orElse("");
    if (path.isEmpty()) {
      return Future.failedFuture(new IllegalArgumentException("option 'address' is '" + options.getAddress() + "';"
        + " allowed with mountOn: the host and port of the application's HTTP server, and a path for the node, such as"
        + " 10.0.0.1:8080/raft. Give all peers that path too"));
    }
    SecurityOptions rules = options.getSecurity();
    if (AccessRule.exposesServers(rules) || AccessRule.exposesClients(rules, authenticates)) {
      return Future.failedFuture(AccessRule.refusal(options, path + " on the application's HTTP server"));
    }
    Routers own = oneRouter ? Routers.together(vertx) : Routers.apart(vertx);
    return Security.load(vertx, rules).map(loaded -> {
      security = Optional.of(loaded);
      return NodeResources.alone(vertx, options, loaded, own, () -> peers(vertx, loaded), node -> {
        IneffectiveOptionDetector.ofMountedNode(options, oneRouter).forEach(node::advise);
        mount(application.peers(), path, own.peers());
        if (!oneRouter) {
          mount(application.clients(), path, own.clients());
        }
      });
    });
  }

  private void mount(Router parent, String path, Router own) {
    mounted.add(parent.route(path + "/*").order(NEXT_ORDER.getAndIncrement()).subRouter(own));
  }

  private PeersProvider peers(Vertx vertx, Security loaded) {
    HttpPeers made = HttpPeers.create(vertx, options, loaded);
    peers = Optional.of(made);
    return made;
  }

  /**
   * True if the routes for clients should be mounted. A single router is often public, so these routes are mounted on
   * it only with a secret, roles or an auth handler.
   */
  @Override
  public boolean servesClients(boolean authenticates) {
    SecurityOptions rules = options.getSecurity();
    if (!oneRouter) {
      return true;
    }
    boolean hasClientSecret = AccessRule.hasTokensOfClients(rules);
    // on one port, every client has a certificate that would pass for a server's certificate, so an auth handler alone
    // is not enough
    boolean guardsPeers = !rules.getSecretPath().isEmpty() || (rules.isTls() && rules.isRequireCertificates()
      && (hasClientSecret || !rules.getOperatorSecretPath().isEmpty()));
    if (!guardsPeers && (authenticates || hasClientSecret || !rules.getOperatorSecretPath().isEmpty())) {
      throw new IllegalArgumentException("the clients of server '" + options.getNodeId() + "' could pose as servers,"
        + " which use the same router: set option 'security.secretPath', or pass two routers to mountOn");
    } else if (!authenticates && !hasClientSecret && !rules.getOperatorSecretPath().isEmpty()) {
      throw new IllegalArgumentException("option 'security.operatorSecretPath' is allowed on one router only with"
        + " 'security.clientSecretPath', 'security.rolesPath' or authenticate: otherwise the routes for operators are"
        + " not mounted");
    }
    return authenticates || hasClientSecret;
  }

  @Override
  public int port() {
    return PeerAddress.of(options.getAddress()).map(PeerAddress::port).orElse(options.getPort());
  }

  @Override
  public int clientPort() {
    return !oneRouter && options.getSecurity().isClientPortOwn() ? options.getSecurity().getClientPort() : port();
  }

  @Override
  public Future<Boolean> reload() {
    return security.map(Security::reload).orElseGet(() -> Future.failedFuture(new IllegalStateException("server '"
      + options.getNodeId() + "' is not deployed")));
  }

  @Override
  public Future<Void> close() {
    mounted.forEach(Route::remove);
    mounted.clear();
    security.ifPresent(Security::close);
    return peers.map(HttpPeers::close).orElse(Future.succeededFuture());
  }
}
