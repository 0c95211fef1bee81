package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Clustered Vert.x instances with real managers, which are closed after each test. */
public final class ManagedNodes implements AfterEachCallback {

  private final List<Vertx> started = new CopyOnWriteArrayList<>();

  /** Options for a cluster on the loopback, with free ports for so many nodes. */
  public static RaftClusterOptions loopback(int nodes) throws IOException {
    List<Integer> ports = FreePorts.take(nodes);
    return ports.get(nodes - 1) != ports.get(0) + nodes - 1 ? loopback(nodes)
      : new RaftClusterOptions().setPort(ports.get(0)).setLoopbackPorts(nodes);
  }

  public static ClusterOverview overview(Vertx node) {
    return await(RaftClusterManager.of(node).overview());
  }

  /** Blocks the thread of a node's manager meanwhile. */
  public static void whileFrozen(Vertx node, Runnable story) {
    CompletableFuture<Void> thawed = new CompletableFuture<>();
    RaftClusterManager.of(node).call(own -> Future.succeededFuture(thawed.join()), Promise.promise());
    try {
      story.run();
    } finally {
      thawed.complete(null);
    }
  }

  public Vertx start(RaftClusterOptions options) {
    return await(starting(options, new VertxOptions()));
  }

  Future<Vertx> starting(RaftClusterOptions options, VertxOptions ofVertx) {
    return Vertx.builder().with(ofVertx.setEventLoopPoolSize(1)).withClusterManager(RaftClusterManager.create(options))
      .buildClustered().andThen(end -> Optional.ofNullable(end.result()).ifPresent(started::add));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    started.forEach(node -> await(node.close()));
  }
}
