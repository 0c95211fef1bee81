package io.rafty.vertx;

import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.node.Env;
import io.rafty.vertx.node.loop.LocalNode;
import io.rafty.vertx.server.NodeHost;
import io.rafty.vertx.server.Ports;
import io.rafty.vertx.server.SingleNodeHost;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.PeersProvider;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Runs a node on its event loop, and serves the routes of {@link RaftRouter} over HTTP. By default the verticle keeps
 * the log in {@link RaftOptions#getDataFolder()} and connects over HTTP to the servers in {@link
 * RaftOptions#getPeers()}.
 *
 * <p>Deploy it once, as a single instance, on an event loop. Deploying fails with the cause if the port is in use
 * ({@link java.net.BindException}), the log cannot be used ({@link LogUnavailableException}), or the log is damaged
 * ({@link CorruptLogException}). Undeploying stops the node, which hands leadership over first; the server stays a
 * member of its cluster. Once it is deployed, the methods that configure it throw an {@link IllegalStateException}.
 */
public final class RaftVerticle extends VerticleBase {

  private StateMachines machines;
  /** Empty if the options come with each deployment. */
  private final Optional<NodeHost> given;
  private Optional<NodeHost> host;
  private BiConsumer<Router, RaftNode> routes = (router, node) -> { };
  private Optional<Handler<RoutingContext>> authentication = Optional.empty();
  private Optional<Log> ownLog = Optional.empty();
  private Optional<SnapshotStore> ownSnapshots = Optional.empty();
  private Optional<PeersProvider> ownPeers = Optional.empty();
  private Optional<RaftNode> node = Optional.empty();
  private Optional<String> eventAddress = Optional.empty();

  RaftVerticle(StateMachine machine, Optional<NodeHost> host) {
    this.machines = StateMachines.of(machine);
    this.given = host;
    this.host = host;
  }

  /**
   * Creates a verticle for one server.
   *
   * @throws IllegalArgumentException if an option is out of range; the message names it
   */
  public static RaftVerticle create(RaftOptions options, StateMachine machine) {
    return new RaftVerticle(machine, Optional.of(new SingleNodeHost(new RaftOptions(options).validate())));
  }

  /**
   * Creates a verticle for one server that reads its options from the configuration it is deployed with, {@link
   * io.vertx.core.DeploymentOptions#setConfig}, as {@link RaftOptions#RaftOptions(io.vertx.core.json.JsonObject)} reads
   * them. Deploying fails with {@link IllegalArgumentException} if an option is unknown or out of range; the message
   * names it.
   */
  public static RaftVerticle create(StateMachine machine) {
    return new RaftVerticle(machine, Optional.empty());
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
   * Adds routes of the application to the HTTP server, after those of the node. If clients have a separate port, the
   * routes are served there. Each function is called once, in the order of these calls, when the verticle starts.
   * Paths of {@link RaftRouter}, such as {@code /status} and {@code /members}, are answered by the node.
   */
  public RaftVerticle routes(BiConsumer<Router, RaftNode> mount) {
    checkNotDeployed("routes");
    routes = routes.andThen(mount);
    return this;
  }

  /**
   * Puts a handler, such as an {@link io.vertx.ext.web.handler.AuthenticationHandler}, in front of all routes for
   * clients and operators, and of the application's own routes. Requests of other servers do not pass it. Deploying
   * therefore fails with {@link IllegalArgumentException} unless {@link RaftOptions#getSecurity()} protects the routes
   * of servers: by certificates, a secret, or a separate port for clients.
   */
  public RaftVerticle authenticate(Handler<RoutingContext> handler) {
    checkNotDeployed("authenticate");
    authentication = Optional.of(handler);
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

  private Ports ports() {
    return host.orElseThrow(RaftVerticle::notDeployed).ports();
  }

  /** The port that the verticle listens on; the actual one if the option is 0. */
  public int actualPort() {
    return ports().actual();
  }

  /** The port that clients use; the same as {@link #actualPort()} unless clients have a separate port. */
  public int actualClientPort() {
    return ports().clientActual();
  }

  /**
   * Reads the files with keys, certificates and secrets again, and uses them for all new connections. For a group, this
   * applies to all groups of its server. May be called from any thread.
   *
   * @return whether anything has changed. Fails if the files cannot be read or used; the server then keeps the old keys
   *     and secrets
   */
  public Future<Boolean> reloadSecurity() {
    return host.map(open -> open.ports().reload()).orElseGet(() -> Future.failedFuture(notDeployed()));
  }

  @Override
  public Future<?> start() {
    if (node.isPresent()) {
      return Future.failedFuture(new IllegalStateException("this verticle was deployed before, and its state machine"
        + " has a state: create a new RaftVerticle with a new state machine"));
    }
    NodeHost server = given.orElseGet(() -> new SingleNodeHost(new RaftOptions(config()).validate()));
    host = Optional.of(server);
    return server.open(vertx).compose(this::startNode)
      .recover(failure -> stop().transform(ignored -> Future.failedFuture(failure)));
  }

  private Future<Void> startNode(NodeHost.NodeResources resources) {
    RaftOptions bound = resources.options();
    if (authentication.isPresent() && !bound.getSecurity().guardsPeers()) {
      return Future.failedFuture(SecurityRules.unguarded(bound));
    }
    // first, so that an invalid address leaves no log to close
    PeersProvider peers = ownPeers.orElseGet(resources.peers());
    Env env = Env.of(vertx);
    LocalNode made = LocalNode.create(env, bound, ownLog.orElseGet(resources.folder()::log), snapshots(resources),
      machines, peers, ownLog.isEmpty() && ownSnapshots.isEmpty() ? resources.hosting().in(resources.folder())
        : resources.hosting());
    node = Optional.of(made);
    eventAddress.ifPresent(bus -> made.onEvent(event -> vertx.eventBus().publish(bus, event.toJson())));
    RaftRouter own = RaftRouter.create(vertx, made, bound, ports().security());
    resources.routers().mount(own::mountPeers, resources.guard(), authentication, own::mountClients);
    routes.accept(resources.routers().clients(), made);
    resources.serve().accept(made);
    ports().register(made);
    return made.start();
  }

  /**
   * Snapshots are kept next to the log's files. An application's own log may be less durable, so it gets no default.
   */
  private SnapshotStore snapshots(NodeHost.NodeResources resources) {
    return ownSnapshots.orElseGet(() -> ownLog.isPresent() ? SnapshotStore.none() : resources.folder().snapshots());
  }

  /**
   * Stops the node before the HTTP server, so that the server sends no answer that the node can no longer guarantee.
   */
  @Override
  public Future<?> stop() {
    return node.map(RaftNode::stop).orElse(Future.succeededFuture()).transform(
      ignored -> host.map(NodeHost::close).orElse(Future.succeededFuture()));
  }
}
