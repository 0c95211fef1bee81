package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.testkit.internal.PeerRequestAdapter;
import io.rafty.vertx.testkit.internal.PeerRequestType;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Three servers that serve a {@link RouteApplication} on the loopback, and the faults of the links between them. */
final class RouteCluster implements AutoCloseable {

  static final String HOST = "127.0.0.1";
  static final long REQUEST_TIMEOUT = 400;

  private static final List<String> IDS = List.of("a", "b", "c");

  record Server(String id, RaftNode node, RouteApplication application, int port) {
  }

  final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(3));
  final List<Server> servers = new CopyOnWriteArrayList<>();

  private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
  private final Set<String> cutOff = ConcurrentHashMap.newKeySet();
  /** The servers whose messages arrive, but who receive nothing. */
  private final Set<String> deaf = ConcurrentHashMap.newKeySet();
  private volatile Promise<Void> replication = Promise.promise();
  private volatile boolean losesResponses;

  /** Starts the servers. {@code observer} sees each HTTP request before its route does. */
  RouteCluster(RouteLimits limits, BiConsumer<RaftNode, RoutingContext> observer) {
    replication.complete();
    IDS.forEach(id -> servers.add(create(id, limits, observer)));
    await(Future.all(servers.stream().map(server -> server.node.start()).toList()));
    until("all servers vote", () -> leader().filter(leader ->
      leader.node.state().configuration().voters().size() == IDS.size()).isPresent());
  }

  private Server create(String id, RouteLimits limits, BiConsumer<RaftNode, RoutingContext> observer) {
    RaftOptions options = new RaftOptions().setNodeId(id).setAddress(id).setHeartbeatInterval(30)
      .setMinElectionTimeout(150).setMaxElectionTimeout(300).setRequestTimeout(REQUEST_TIMEOUT)
      .setMaxCommandBytes(limits.commandBytes()).setMaxPendingRequests(limits.pendingRequests())
      .setSecurity(new SecurityOptions().setInsecure(true));
    InProcessPeers peers = InProcessPeers.create();
    IDS.forEach(other -> peers.register(other, new Link(id, other)));
    RouteApplication application = new RouteApplication(limits);
    Context ofNode = newContext();
    RaftNode node = on(ofNode, () -> Future.succeededFuture(
      RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(), application.machines(), peers)));
    nodes.put(id, node);
    // a node treats callers on other threads differently, so one server has its routes there
    return new Server(id, node, application, on(id.equals("b") ? newContext() : ofNode, () -> {
      Router router = Router.router(vertx);
      router.route().handler(http -> {
        observer.accept(node, http);
        http.next();
      });
      RaftRouter.create(vertx, node, options).mountClients(router);
      application.mount(router, node);
      return vertx.createHttpServer().connectionHandler(connection -> connection.exceptionHandler(reset -> { }))
        .requestHandler(router).listen(0, HOST);
    }).actualPort());
  }

  Context newContext() {
    AtomicReference<Context> created = new AtomicReference<>();
    await(vertx.deployVerticle(context -> {
      created.set(context);
      return Future.succeededFuture();
    }));
    return created.get();
  }

  private static <T> T on(Context context, Supplier<Future<T>> work) {
    return await(Future.<T>future(result ->
      context.runOnContext(start -> Future.succeededFuture().compose(begin -> work.get()).onComplete(result))));
  }

  /** A leader that can be reached. */
  Optional<Server> leader() {
    return servers.stream().filter(server -> server.node.state().isLeader() && !deaf.contains(server.id)).findFirst();
  }

  Server awaitLeader() {
    AtomicReference<Optional<Server>> leader = new AtomicReference<>();
    until("a leader", () -> leader.updateAndGet(before -> leader()).isPresent());
    return leader.get().orElseThrow();
  }

  void cutOff(Server server) {
    cutOff.add(server.id);
    deafen(server);
  }

  void deafen(Server server) {
    deaf.add(server.id);
  }

  /** Holds back the messages that replicate entries, so that requests pile up. */
  void holdReplication() {
    replication = Promise.promise();
  }

  void releaseReplication() {
    replication.tryComplete();
  }

  /** Lets the leader execute forwarded requests, but loses its responses. */
  void loseResponses() {
    losesResponses = true;
  }

  void heal() {
    cutOff.clear();
    deaf.clear();
    losesResponses = false;
    releaseReplication();
  }

  @Override
  public void close() {
    heal();
    await(Future.join(servers.stream().map(server -> server.node.stop()).toList()).otherwiseEmpty());
    await(vertx.close());
  }

  private final class Link implements PeerRequestAdapter {

    private final String from;
    private final String to;

    Link(String from, String to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public <Q, A> Future<A> call(PeerRequestType<Q, A> kind, Q request) {
      Promise<Void> turn = Promise.promise();
      Context sender = vertx.getOrCreateContext();
      (kind.equals(PeerRequestType.APPEND) ? replication.future() : Future.succeededFuture())
        .onComplete(released -> sender.runOnContext(hop -> turn.complete()));
      return turn.future().compose(due -> deliver(from, to, due))
        .compose(sent -> kind.method().apply(nodes.get(to).endpoint(), request))
        .compose(response -> losesResponses && kind.equals(PeerRequestType.COMMAND)
          ? Future.failedFuture("the connection was reset") : deliver(to, from, response));
    }

    private <T> Future<T> deliver(String sender, String receiver, T message) {
      return cutOff.contains(sender) || deaf.contains(receiver) ? Future.failedFuture("the link is cut")
        : Future.succeededFuture(message);
    }
  }
}
