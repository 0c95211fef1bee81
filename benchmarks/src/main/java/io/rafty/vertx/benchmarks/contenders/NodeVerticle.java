package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.RaftRouter;
import io.rafty.vertx.spi.Peer;
import io.rafty.vertx.spi.PeersProvider;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One server of rafty-vertx. It starts in three steps, so that its routes exist before another server calls: deploying
 * it opens the port, {@link #create} creates the node, {@link #startNode} starts it.
 */
final class NodeVerticle extends VerticleBase {

  /** A state machine that answers everything with nothing. */
  static final class Nothing implements StateMachine {

    /** Shared, so that nothing is allocated, as with the other contenders. */
    private static final Future<Buffer> EMPTY = Future.succeededFuture(Buffer.buffer());

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return EMPTY;
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return EMPTY;
    }

    @Override
    public boolean borrowsCommands() {
      return Boolean.getBoolean(Subject.BORROWS);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(() -> Future.succeededFuture(Optional.empty())));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return Future.succeededFuture();
    }
  }

  private static final String HOST = "127.0.0.1";

  private final RaftOptions options;
  private final Store store;
  private final Optional<InProcessPeers> network;
  private final String address;
  private Router router;
  private PeersProvider peers;
  private RaftNode node;

  /**
   * A server that others reach over the given network, or else over HTTP.
   *
   * @param options with the id, and with the port to listen on
   */
  NodeVerticle(RaftOptions options, Store store, Optional<InProcessPeers> network) {
    this.options = new RaftOptions(options).setSecurity(withoutCredentials());
    this.store = store;
    this.network = network;
    this.address = network.isPresent() ? options.getNodeId() : HOST + ":" + options.getPort();
  }

  /** The library of a baseline may lack the option {@code insecure}, and then needs no credentials anyway. */
  private static SecurityOptions withoutCredentials() {
    SecurityOptions security = new SecurityOptions();
    return security.toJson().containsKey("insecure") ? security.setInsecure(true) : security;
  }

  @Override
  public Future<?> start() {
    if (network.isPresent()) {
      return Future.succeededFuture();
    }
    router = Router.router(vertx);
    // as the port of a RaftVerticle
    HttpServerOptions port = new HttpServerOptions().setHttp2ClearTextEnabled(false).setMaxChunkSize(64 << 10);
    return vertx.createHttpServer(port).connectionHandler(each -> each.exceptionHandler(lost -> { }))
      .requestHandler(router).listen(options.getPort(), HOST);
  }

  /** Creates the node, but does not start it. */
  Future<Void> create(List<String> addresses) {
    return onContext(() -> {
      options.setAddress(address).setPeers(addresses);
      peers = network.<PeersProvider>map(all -> known(all, addresses))
        .orElseGet(() -> HttpPeers.create(vertx, options));
      node = RaftNode.create(vertx, options, store.log(), store.snapshots(), new Nothing(), peers);
      network.ifPresentOrElse(all -> all.register(address, node),
        () -> router.route("/*").subRouter(RaftRouter.create(vertx, node, options).router()));
      return Future.succeededFuture();
    });
  }

  /** All addresses from the beginning, so that the first server to start does not found a cluster alone. */
  private static PeersProvider known(InProcessPeers network, List<String> addresses) {
    return new PeersProvider() {
      @Override
      public Future<List<String>> addresses() {
        return Future.succeededFuture(addresses);
      }

      @Override
      public Peer connect(String address) {
        return network.connect(address);
      }
    };
  }

  /** Starts the node. */
  Future<Void> startNode() {
    return node.start();
  }

  @Override
  public Future<?> stop() {
    return node.stop().eventually(this::closePeers);
  }

  private Future<Void> closePeers() {
    return peers instanceof HttpPeers overHttp ? overHttp.close() : Future.succeededFuture();
  }

  /** Stops the server, in whatever state it is. */
  Future<Void> end() {
    network.ifPresent(all -> all.unregister(address));
    return vertx.undeploy(deploymentID());
  }

  RaftNode node() {
    return node;
  }

  /** Runs work on the event loop of this server. */
  <T> Future<T> onContext(Supplier<Future<T>> work) {
    Promise<T> done = Promise.promise();
    context.runOnContext(start -> Future.succeededFuture().compose(nothing -> work.get()).onComplete(done));
    return done.future();
  }
}
