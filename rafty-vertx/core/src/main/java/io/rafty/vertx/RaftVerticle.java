package io.rafty.vertx;

import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.internal.server.EmbeddedNodeHost;
import io.rafty.vertx.internal.server.NodeFactory;
import io.rafty.vertx.internal.server.NodeFactory.Part;
import io.rafty.vertx.internal.server.NodeHost;
import io.rafty.vertx.internal.server.PageAddresses;
import io.rafty.vertx.internal.server.Routers;
import io.rafty.vertx.internal.server.SingleNodeHost;
import io.rafty.vertx.internal.transport.security.DeclaredHandler;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Runs a node on its event loop, and serves the routes of {@link RaftRouter} over HTTP. By default the verticle keeps
 * the log in {@link RaftOptions#getDataFolder()} and connects over HTTP to the servers in {@link
 * RaftOptions#getPeers()}.
 *
 * <p>Deploy it once, as a single instance, on an event loop. Deploying fails with the cause if the port is in use
 * ({@link java.net.BindException}), the log cannot be used ({@link LogUnavailableException}), or the log is damaged
 * ({@link CorruptLogException}). It fails with {@link IllegalArgumentException} if the server would listen beyond the
 * loopback without a {@linkplain SecurityOptions credential}.
 *
 * <p>Undeploying stops the node, which hands leadership over first; the server stays a member of its cluster.
 * Once it is deployed, the methods that configure it throw an {@link IllegalStateException}.
 */
public final class RaftVerticle extends VerticleBase {

  private StateMachines machines;
  /** Empty if the options come with each deployment, or from a server with groups. */
  private final Optional<RaftOptions> options;
  private final Optional<NodeHost> group;
  private Optional<Routers> applicationRouters = Optional.empty();
  private Optional<NodeHost> host;
  private BiConsumer<Router, RaftNode> routes = (router, node) -> { };
  private Optional<DeclaredHandler> authentication = Optional.empty();
  private Optional<Log> ownLog = Optional.empty();
  private Optional<SnapshotStore> ownSnapshots = Optional.empty();
  private Optional<PeersProvider> ownPeers = Optional.empty();
  private Optional<LocalNode> node = Optional.empty();
  private Optional<String> eventAddress = Optional.empty();

  RaftVerticle(StateMachine machine, Optional<RaftOptions> options, Optional<NodeHost> group) {
    this.machines = StateMachines.of(machine);
    this.options = options;
    this.group = group;
    this.host = group.or(() -> options.map(SingleNodeHost::new));
  }

  /**
   * Creates a verticle for one server.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftVerticle create(RaftOptions options, StateMachine machine) {
    return new RaftVerticle(machine, Optional.of(new RaftOptions(options).validate()), Optional.empty());
  }

  /**
   * Creates a verticle for one server that reads its options from the configuration it is deployed with, {@link
   * io.vertx.core.DeploymentOptions#setConfig}, as {@link RaftOptions#RaftOptions(io.vertx.core.json.JsonObject)} reads
   * them. Deploying fails with {@link IllegalArgumentException} if an option is unknown or out of range; the message
   * names it.
   */
  public static RaftVerticle create(StateMachine machine) {
    return new RaftVerticle(machine, Optional.empty(), Optional.empty());
  }

  /**
   * Adds another state machine to the same log, see {@link StateMachines}. Send it requests through {@link
   * RaftNode#machine}.
   *
   * @throws IllegalArgumentException if the name is not valid, or is used already
   */
  public RaftVerticle machine(String name, StateMachine machine) {
    checkNotDeployed("machine");
    machines = machines.with(name, machine);
    return this;
  }

  /** Uses this log instead of files in the data folder. The node closes it. */
  public RaftVerticle log(Log log) {
    checkNotDeployed("log");
    ownLog = Optional.of(log);
    return this;
  }

  /**
   * Uses this store instead of a folder in the data folder. The node closes it. If the application sets {@link #log}
   * but no store, there are no snapshots.
   */
  public RaftVerticle snapshots(SnapshotStore snapshots) {
    checkNotDeployed("snapshots");
    ownSnapshots = Optional.of(snapshots);
    return this;
  }

  /** Uses this provider to find other servers and connect to them, instead of HTTP to the configured addresses. */
  public RaftVerticle peers(PeersProvider peers) {
    checkNotDeployed("peers");
    ownPeers = Optional.of(peers);
    return this;
  }

  /**
   * Serves the node on a router of the application's own HTTP server, instead of opening a port. The routes are mounted
   * below the path of {@link RaftOptions#getAddress()}, such as {@code 10.0.0.1:8080/raft}, ahead of all other handlers
   * of that router. They are removed when the verticle is undeployed. Deploying fails without a credential for servers,
   * such as {@link SecurityOptions#getSecretPath()}, even on the loopback.
   *
   * <p>The routes for clients and operators are mounted only behind {@link SecurityOptions#getClientSecretPath()},
   * {@link SecurityOptions#getRolesPath()} or {@link #authenticate}, because such a router is often public.
   *
   * <p>With a secret, the routes check no certificate, so a proxy may end TLS. The node reloads its secrets and the
   * certificate of its outgoing connections. Its warning about an expiring certificate checks the files, and not the
   * certificate that the application's server is using.
   *
   * @throws IllegalStateException for the verticle of a group, which its server serves
   */
  public RaftVerticle mountOn(Router router) {
    return mountOn(router, router);
  }

  /**
   * As {@link #mountOn(Router)}, with the routers of two ports. The routes for clients and operators are always
   * mounted.
   *
   * @param peers   gets the routes for other servers
   * @param clients gets the routes for clients and operators, and those of {@link #routes}
   */
  public RaftVerticle mountOn(Router peers, Router clients) {
    checkNotDeployed("mountOn");
    if (group.isPresent()) {
      throw new IllegalStateException("a group cannot be mounted on a router: its RaftGroups verticle serves it");
    }
    applicationRouters = Optional.of(new Routers(Objects.requireNonNull(peers, "peers"),
      Objects.requireNonNull(clients, "clients")));
    return this;
  }

  /**
   * Adds routes of the application to the HTTP server, after those of the node. If clients have a separate port, the
   * routes are served there. Each function is called once, in the order of these calls, when the verticle starts.
   * Paths of {@link RaftRouter}, such as {@code /status} and {@code /members}, are answered by the node. With {@link
   * #mountOn}, the routes are below the path of the node, too. They need the credential of a client, so serve public
   * routes on your own HTTP server.
   */
  public RaftVerticle routes(BiConsumer<Router, RaftNode> mount) {
    checkNotDeployed("routes");
    routes = routes.andThen(mount);
    return this;
  }

  /**
   * Puts a login or a filter in front of all routes for clients and operators, and of the application's own routes.
   * {@link io.rafty.vertx.http.Authentication} declares which of the two a handler is. <b>Each user of a login can
   * send every command and query</b>, so serve end users on your own HTTP server.
   *
   * <p>Deploying fails with {@link IllegalArgumentException} if there is no clients' secret, and the handler is neither
   * declared nor an {@link io.vertx.ext.web.handler.AuthenticationHandler}. With a login, it also fails if there are
   * roles, or unless {@link RaftOptions#getSecurity()} protects the routes of servers, which do not pass the handler:
   * by certificates, a secret, or a separate port for clients.
   *
   * <p>The handler may be asynchronous. The library's routes keep their bodies meanwhile, and so do routes that were
   * created with {@code Routes.withBody}.
   *
   * <p>A stream of a {@code RaftClient} passes the handler once, can do only what its path and parameters allow, and
   * lasts for at most 10 s or the idle timeout.
   */
  public RaftVerticle authenticate(Handler<RoutingContext> handler) {
    checkNotDeployed("authenticate");
    authentication = Optional.of(DeclaredHandler.of(handler));
    return this;
  }

  /** Publishes each {@link RaftEvent} of the node on the event bus, in the form of {@link RaftEvent#toJson()}. */
  public RaftVerticle publishEvents(String busAddress) {
    checkNotDeployed("publishEvents");
    eventAddress = Optional.of(busAddress);
    return this;
  }

  /**
   * The node of this verticle.
   *
   * @throws IllegalStateException if the verticle is not deployed yet
   */
  public RaftNode node() {
    return node.orElseThrow(RaftVerticle::notDeployed);
  }

  private static IllegalStateException notDeployed() {
    return new IllegalStateException("this verticle is not deployed yet: wait for the Future of"
      + " deployVerticle");
  }

  private void checkNotDeployed(String method) {
    if (node.isPresent()) {
      throw new IllegalStateException("this verticle is already deployed: call " + method + " before deployVerticle");
    }
  }

  private NodeHost host() {
    return host.orElseThrow(RaftVerticle::notDeployed);
  }

  /** The port that the verticle listens on; the actual one if the option is 0. */
  public int actualPort() {
    return host().port();
  }

  /** The port that clients use; the same as {@link #actualPort()} unless clients have a separate port. */
  public int actualClientPort() {
    return host().clientPort();
  }

  /**
   * Reads the files with keys, certificates and secrets again, and uses them for all new connections. For a group, this
   * applies to all groups of its server. May be called from any thread.
   *
   * @return whether anything has changed. Fails if the files cannot be read or used; the server then keeps the old keys
   *     and secrets
   */
  public Future<Boolean> reloadSecurity() {
    return host.map(NodeHost::reload).orElseGet(() -> Future.failedFuture(notDeployed()));
  }

  @Override
  public Future<?> start() {
    if (node.isPresent()) {
      return Future.failedFuture(new IllegalStateException("this verticle was deployed before, and its state machine is"
        + " no longer empty: create a new RaftVerticle with a new state machine"));
    }
    NodeHost server = group.orElseGet(() -> hostFor(options.orElseGet(() -> new RaftOptions(config()).validate())));
    host = Optional.of(server);
    return server.open(vertx, hasLogin()).compose(this::startNode)
      .recover(failure -> stop().transform(ignored -> Future.failedFuture(failure)));
  }

  private boolean hasLogin() {
    return authentication.filter(DeclaredHandler::isLogin).isPresent();
  }

  private NodeHost hostFor(RaftOptions own) {
    return applicationRouters.<NodeHost>map(routers -> new EmbeddedNodeHost(own, routers))
      .orElseGet(() -> new SingleNodeHost(own));
  }

  private Future<Void> startNode(NodeHost.NodeResources resources) {
    RaftOptions bound = resources.options();
    authentication.ifPresent(handler -> handler.check(bound.getSecurity()));
    if (hasLogin() && !bound.getSecurity().guardsPeers()) {
      return Future.failedFuture(SecurityRules.unguarded(bound));
    }
    boolean servesClients = host().servesClients(authentication.isPresent());
    // first, so that an invalid address leaves no log to close
    PeersProvider peers = ownPeers.orElseGet(resources.peers());
    LocalNode made = NodeFactory.create(vertx, bound,
      ownLog.map(Part::of).orElseGet(() -> Part.from(resources.log())), snapshots(resources), machines, peers,
      resources.hosting(), resources.repairSpace());
    node = Optional.of(made);
    eventAddress.ifPresent(bus -> made.onEvent(event -> vertx.eventBus().publish(bus, event.toJson())));
    RaftRouter own = RaftRouter.create(vertx, made, bound, resources.security());
    Routers routers = resources.routers();
    own.mountPeers(routers.peers());
    routers.guard(bound, resources.security(), authentication);
    if (servesClients) {
      own.mountClients(routers.clients());
    }
    // the second router of an application may be on any port
    if (bound.getSecurity().isClientPortOwn() || applicationRouters.filter(Routers::areApart).isEmpty()) {
      new PageAddresses(bound, host().clientPort(), made::servesPageAt).attachTo(routers.clients());
    }
    routes.accept(routers.clients(), made);
    resources.serve().accept(made);
    return made.start();
  }

  /**
   * Snapshots are kept next to the log's files. An application's own log may be less durable, so it gets no default.
   */
  private Part<SnapshotStore> snapshots(NodeHost.NodeResources resources) {
    return ownSnapshots.or(() -> ownLog.map(log -> SnapshotStore.none())).map(Part::of)
      .orElseGet(() -> Part.from(resources.snapshots()));
  }

  /**
   * Stops the node before the HTTP server, so that the server sends no answer that the node can no longer guarantee.
   * Runs of the node's periodic jobs first get time to end: their {@code leaseMillis}, but at most 15 s.
   */
  @Override
  public Future<?> stop() {
    return node.map(LocalNode::stopAfterJobs).orElse(Future.succeededFuture()).transform(
      ignored -> host.map(NodeHost::close).orElse(Future.succeededFuture()));
  }
}
