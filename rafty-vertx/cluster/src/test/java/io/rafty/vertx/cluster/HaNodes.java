package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.cluster.internal.directory.Directory;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.VerticleFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Real Vert.x instances with HA, which a test can freeze and kill, and a record of their verticles. */
final class HaNodes implements AutoCloseable {

  /** As "start a@0" and "stop a@0", with the name of the verticle and the number of the node. */
  final List<String> history = new CopyOnWriteArrayList<>();
  /** The start of a verticle ends with the Future that this returns for its "a@0". */
  volatile Function<String, Future<?>> gate = verticle -> Future.succeededFuture();

  private final List<String> running = new CopyOnWriteArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final String name = UUID.randomUUID().toString();
  private final List<Integer> ports = FreePorts.take(6);
  private final long nodeTimeout;

  HaNodes(long nodeTimeout) throws IOException {
    this.nodeTimeout = nodeTimeout;
  }

  /** The options of the next node. */
  RaftClusterOptions options() {
    return new RaftClusterOptions().setClusterName(name).setNodeTimeout(nodeTimeout).setHost("127.0.0.1")
      .setPort(ports.get(nodes.size())).setExpectedNodes(1)
      .setPeers(ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  Node start() {
    return start(options(), new VertxOptions());
  }

  Node start(RaftClusterOptions options, VertxOptions vertxOptions) {
    Node node = new Node(options, vertxOptions);
    nodes.add(node);
    return node;
  }

  List<String> running() {
    return running.stream().sorted().toList();
  }

  void untilRunning(String... verticles) {
    until(List.of(verticles) + " run", () -> running().equals(List.of(verticles)));
  }

  @Override
  public void close() {
    nodes.forEach(Node::thaw);
    await(Future.join(nodes.stream().map(node -> node.vertx.close()).toList()));
  }

  final class Node implements VerticleFactory {

    final RaftClusterManager manager;
    final Vertx vertx;
    private final int number = nodes.size();
    private CompletableFuture<Void> thawed = new CompletableFuture<>();

    private Node(RaftClusterOptions options, VertxOptions vertxOptions) {
      manager = RaftClusterManager.create(options);
      vertx = await(Vertx.builder().with(vertxOptions.setHAEnabled(true)).withClusterManager(manager).buildClustered());
      vertx.registerVerticleFactory(this);
    }

    Future<String> deploy(String verticle) {
      return vertx.deployVerticle("noted:" + verticle, new DeploymentOptions().setHa(true));
    }

    /** Blocks the thread of the manager; verticles go on. */
    void freeze() {
      CompletableFuture<Void> end = new CompletableFuture<>();
      thawed = end;
      await(Future.future(frozen -> manager.call(node -> {
        frozen.complete();
        return Future.succeededFuture(end.join());
      }, Promise.promise())));
    }

    void thaw() {
      thawed.complete(null);
    }

    /** Leaves without telling HA, as Vert.x's own tests kill a node. */
    Future<Void> kill() {
      return Future.<Void>future(manager::leave)
        .andThen(left -> running.removeIf(verticle -> verticle.endsWith("@" + number)));
    }

    void untilVoters(int count) {
      until(count + " nodes vote", () -> await(Future.<Boolean>future(answer -> manager.call(node ->
        Future.succeededFuture(node.cluster().isPresent() && node.raftNodes().values().stream()
          .map(raft -> raft.state().configuration()).allMatch(all -> !all.joint() && all.voters().size() == count)),
        answer))));
    }

    /** The node of each HA verticle, as the log has it. */
    List<String> owners() {
      return await(Future.future(answer -> manager.call(node -> node.latest().map(current -> List.copyOf(
        node.view().directory().maps().getOrDefault(Directory.HA_OWNERS, Map.of()).values())), answer)));
    }

    @Override
    public String prefix() {
      return "noted";
    }

    @Override
    public void createVerticle2(String identifier, ClassLoader loader, Promise<Callable<? extends Deployable>> made) {
      String verticle = VerticleFactory.removePrefix(identifier) + "@" + number;
      made.complete(() -> new Deployable() {
        @Override
        public Future<?> deploy(Context context) {
          Future<?> started = gate.apply(verticle);
          history.add("start " + verticle);
          return started.onSuccess(done -> running.add(verticle));
        }

        @Override
        public Future<?> undeploy(Context context) {
          history.add("stop " + verticle);
          running.remove(verticle);
          return Future.succeededFuture();
        }
      });
    }
  }
}
