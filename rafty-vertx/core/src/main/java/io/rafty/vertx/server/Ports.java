package io.rafty.vertx.server;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.conditions.ConditionKind;
import io.rafty.vertx.http.BrowserGate;
import io.rafty.vertx.http.NameResolver;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.http.SecretGate;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.http.link.PeerLimits;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.LogLines;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.options.Addresses;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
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
  private final AtomicReference<Future<?>> reloading = new AtomicReference<>(Future.succeededFuture());
  private Vertx vertx;
  private CertificateWatch certificates;
  private Routers routers;
  private Optional<Security> security = Optional.empty();
  private long watch = -1;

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
    connections.onFull(why -> nodes.forEach(node -> node.tell(ConditionKind.PORT_FULL, option, why)));
    return new ServerPort(options.getNodeId(), host, number, limits, connections, new EarlyTls(connections::arrived));
  }

  /** Listens on the current context. Returns the options with the actual port. */
  public Future<RaftOptions> open(Vertx onVertx) {
    vertx = onVertx;
    certificates = new CertificateWatch(vertx.getOrCreateContext(), Env.of(vertx)::wallClock,
      outlook -> nodes.forEach(node -> tell(node, outlook)));
    routers = clientPort.isPresent() ? Routers.apart(vertx) : Routers.together(vertx);
    process.advice(options).ifPresent(this::advise);
    adviseOnOwnAddress();
    adviseOnOwnName();
    return Security.load(vertx, limits).compose(loaded -> {
      security = Optional.of(loaded);
      loaded.exposed().onSuccess(files -> {
        if (!files.isEmpty()) {
          advise("other users of this machine can read secrets: run chmod 600 " + String.join(" ", files));
        }
      });
      loaded.objection().ifPresent(this::advise);
      loaded.onChange(this::update);
      return port.listen(vertx, routers.peers(), loaded.server(limits.isRequireCertificates()))
        .compose(listening -> clientPort.map(own ->
          own.listen(vertx, routers.clients(), loaded.server(limits.isRequireClientCertificates())))
          .orElse(Future.succeededFuture()));
    }).compose(listening -> watchCertificates()).map(watching -> {
      if (limits.getReloadInterval() > 0) {
        watch = vertx.setPeriodic(limits.getReloadInterval(), tick -> {
          if (reloading.get().isComplete()) {
            reload();
          }
        });
      }
      return new RaftOptions(options).setPort(port.actual());
    });
  }

  /** A server that its peers list under another name would wait for itself to found the cluster. */
  private void adviseOnOwnAddress() {
    String own = options.getAddress();
    String samePort = ":" + options.getPort();
    boolean unnamed = own.equals(RaftOptions.DEFAULT_HOST + samePort) || own.equals("0.0.0.0" + samePort);
    boolean listed = options.getPeers().stream().anyMatch(peer -> Addresses.same(own, peer));
    if (unnamed && !listed && options.getPeers().stream().anyMatch(peer -> peer.endsWith(samePort))) {
      advise("this server calls itself " + own + ", which is not among its peers " + options.getPeers()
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

  private Future<?> watchCertificates() {
    return security().server(false).<Future<?>>map(certificates::use).orElse(Future.succeededFuture());
  }

  private static void tell(LocalNode node, CertificateWatch.Outlook outlook) {
    node.certificate(outlook.expiry().getEpochSecond(), outlook.expired(), outlook.warning());
  }

  /** Until its end, the node reports problems with the keys and secrets of its server as events. */
  public void register(LocalNode node) {
    nodes.add(node);
    certificates.repeat(outlook -> tell(node, outlook));
    node.ended().onComplete(end -> nodes.remove(node));
  }

  /** One after the other, or files that were read earlier could replace newer ones. */
  public Future<Boolean> reload() {
    Promise<Boolean> done = Promise.promise();
    Future<?> before = reloading.getAndSet(done.future());
    return before.isComplete() ? reloadNow().onComplete(done)
      : before.transform(over -> reloadNow()).onComplete(done);
  }

  private Future<Boolean> reloadNow() {
    return security.map(read -> read.reload()
      .compose(changed -> changed ? watchCertificates().map(true) : Future.succeededFuture(false)).onComplete(end -> {
        String why = end.failed() ? String.valueOf(end.cause().getMessage()) : "";
        nodes.forEach(node -> node.keysFailing(why));
      })).orElseGet(() -> Future.failedFuture(new IllegalStateException("server '"
      + options.getNodeId() + "' is not deployed")));
  }

  public Routers routers() {
    return routers;
  }

  public Security security() {
    return security.orElseThrow();
  }

  /** Mounts the checks for clients: after the routes for servers, and before those for clients. */
  public void guard(Router clients) {
    clients.route().handler(BrowserGate.hosts(options));
    if (!limits.getClientSecretPath().isEmpty()) {
      clients.route().handler(SecretGate.clients(security()));
    }
  }

  public int actual() {
    return port.actual();
  }

  public int clientActual() {
    return clientPort.map(ServerPort::actual).orElse(actual());
  }

  public Future<Void> close() {
    vertx.cancelTimer(watch);
    certificates.close();
    return Future.join(port.close(), clientPort.map(ServerPort::close).orElse(Future.succeededFuture())).mapEmpty();
  }
}
