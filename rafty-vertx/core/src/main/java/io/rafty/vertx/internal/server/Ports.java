package io.rafty.vertx.internal.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.GroupRouter;
import io.rafty.vertx.http.NameResolver;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.http.SecretGate;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.LogLines;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.options.HostNames;
import io.rafty.vertx.internal.transport.link.PeerLimits;
import io.rafty.vertx.internal.transport.security.AccessRule;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.rafty.vertx.internal.transport.security.OpenAccessException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** The ports of one server and their keys: one port for all requests, or one for servers and one for clients. */
public final class Ports {

  private static final String OWN_NAME_OF_DEBIAN = "127.0.1.1";

  private final RaftOptions options;
  private final SecurityOptions limits;
  private final ProcessLimits process = ProcessLimits.now();
  private final ServerPort port;
  private final Optional<ServerPort> clientPort;
  private final Set<LocalNode> nodes = ConcurrentHashMap.newKeySet();
  private Vertx vertx;
  private Routers routers;
  private volatile Optional<Security> security = Optional.empty();

  public Ports(RaftOptions options) {
    this.options = options;
    this.limits = options.getSecurity();
    this.port = port(options.getHost(), options.getPort(), Optional.of(RaftRouter::isOfServer));
    String host = limits.getClientHost().isEmpty() ? options.getHost() : limits.getClientHost();
    this.clientPort = limits.isClientPortOwn()
      ? Optional.of(port(host, limits.getClientPort(), Optional.empty())) : Optional.empty();
  }

  private ServerPort port(String host, int number, Optional<Predicate<HttpServerRequest>> servers) {
    // servers themselves end a silent exchange before that
    long silence = 2 * PeerLimits.longestSilence(options);
    Connections connections = new Connections(process.port(limits), limits.getIdleTimeout(), silence, servers);
    String option = servers.isPresent() ? "port" : "clientPort";
    connections.onFull(why -> nodes.forEach(node -> node.tell(HealthConditionKind.PORT_FULL, option, why)));
    return new ServerPort(options.getNodeId(), host, number, limits, connections, new EarlyTls(connections::arrived));
  }

  /**
   * Listens on the current context, without any routes yet.
   *
   * @param authenticates true if a login will be in front of the routes for clients
   * @return the options with the actual port. Fails with {@link OpenAccessException} if routes would need no credential
   *     beyond the loopback, or behind a proxy
   */
  public Future<RaftOptions> open(Vertx onVertx, boolean authenticates) {
    vertx = onVertx;
    routers = clientPort.isPresent() ? Routers.apart(vertx) : Routers.together(vertx);
    process.advice(options).ifPresent(this::advise);
    adviseOnOwnAddress();
    adviseOnOwnName();
    return Security.load(vertx, limits).compose(loaded -> {
      security = Optional.of(loaded);
      loaded.onChange(this::update);
      return port.listen(vertx, routers.peers(), loaded.server(limits.isRequireCertificates()))
        .compose(listening -> clientPort.map(own ->
          own.listen(vertx, routers.clients(), loaded.server(limits.isRequireClientCertificates())))
          .orElse(Future.succeededFuture()));
    }).compose(listening -> refuseIfExposed(port, AccessRule.exposesServers(limits)))
      .compose(closed -> refuseIfExposed(clientPort.orElse(port), AccessRule.exposesClients(limits, authenticates)))
      .map(closed -> new RaftOptions(options).setPort(port.actual()));
  }

  private Future<Void> refuseIfExposed(ServerPort listening, boolean exposed) {
    if (exposed && !limits.getHostNames().isEmpty()) {
      return Future.failedFuture(AccessRule.refusal(options,
        "it as " + String.join(" or ", limits.getHostNames()) + " (option 'security.hostNames')"));
    } else if (!exposed || listening.host().equals(RaftOptions.DEFAULT_HOST)) {
      return Future.succeededFuture();
    }
    return NameResolver.create(vertx).lookUp(listening.host(), false)
      .map(found -> found.stream().allMatch(InetAddress::isLoopbackAddress)).otherwise(false)
      .compose(onLoopback -> onLoopback ? Future.succeededFuture()
        : Future.failedFuture(AccessRule.refusal(options, HostNames.address(listening.host(), listening.actual()))));
  }

  /** A server that its peers list under another name would wait for itself to found the cluster. */
  private void adviseOnOwnAddress() {
    String own = options.getAddress();
    String samePort = ":" + options.getPort();
    boolean unnamed = own.equals(RaftOptions.DEFAULT_HOST + samePort) || own.equals("0.0.0.0" + samePort);
    boolean listed = options.getPeers().stream().anyMatch(peer -> Addresses.same(own, peer));
    if (unnamed && !listed && options.getPeers().stream().anyMatch(peer -> peer.endsWith(samePort))) {
      advise("this server's address is " + own + ", which is not among its peers " + options.getPeers()
        + ": set option 'host' or 'address' to the name that the other servers use");
    }
  }

  /** Debian and Ubuntu list the name of the machine in their hosts file, with an address that only it can reach. */
  private void adviseOnOwnName() {
    if (!options.getPeers().isEmpty() && options.getHost().matches("(?!localhost$)[a-zA-Z][^:]*")) {
      NameResolver.create(vertx).lookUp(options.getHost(), false).onSuccess(found -> {
        if (found.get(0).getHostAddress().equals(OWN_NAME_OF_DEBIAN)) {
          advise("the host '" + options.getHost() + "' is " + OWN_NAME_OF_DEBIAN + " here, which other machines cannot"
            + " reach: correct the hosts file, or set option 'host' to 0.0.0.0 and 'address' to this name and port");
        }
      });
    }
  }

  private void advise(String what) {
    LogLines.advise(Env.of(vertx), options.getNodeId(), what);
  }

  private Future<?> update() {
    return Future.join(port.update(security().server(limits.isRequireCertificates())),
      clientPort.<Future<?>>map(own -> own.update(security().server(limits.isRequireClientCertificates())))
        .orElse(Future.succeededFuture()));
  }

  /** Until its end, the node reports a port that is full. */
  public void register(LocalNode node) {
    nodes.add(node);
    node.ended().onComplete(end -> nodes.remove(node));
  }

  /** As {@link Security#reload()}. */
  public Future<Boolean> reload() {
    return security.map(Security::reload).orElseGet(() -> Future.failedFuture(new IllegalStateException("server '"
      + options.getNodeId() + "' is not deployed")));
  }

  public Routers routers() {
    return routers;
  }

  public Security security() {
    return security.orElseThrow();
  }

  /**
   * Mounts the routes of a server with groups. They demand their credentials themselves, and each group guards its own
   * routes, since it may have its own authentication handler.
   */
  public void mount(GroupRouter groups, Optional<DeclaredHandler> authentication) {
    groups.mountPeers(routers.peers());
    routers.clients().route().handler(BrowserGate.hosts(options));
    authentication.ifPresent(handler -> {
      if (handler.isLogin()) {
        SecretGate.guard(routers.clients(), security(), handler);
      } else {
        // a guard would reject the users of a group's own login
        routers.clients().route().handler(handler);
      }
    });
    groups.mountClients(routers.clients());
  }

  public int actual() {
    return port.actual();
  }

  public int clientActual() {
    return clientPort.map(ServerPort::actual).orElse(actual());
  }

  public Future<Void> close() {
    security.ifPresent(Security::close);
    return Future.join(port.close(), clientPort.map(ServerPort::close).orElse(Future.succeededFuture())).mapEmpty();
  }
}
