package io.rafty.vertx.page;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Optional;

/**
 * A server with the cluster page, for tests to kill. Browsers with the cookie {@code operator} may change the cluster.
 */
final class PageServer {

  /** Slow enough to see the progress of a snapshot. */
  private static final int SLOW = 1 << 19;

  private PageServer() {
  }

  /** Arguments: id, port, and the addresses of all servers. System property {@code data} names a data folder. */
  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args).subList(2, args.length)).setRequestTimeout(60_000)
      .setSnapshots(new SnapshotOptions().setChunkBytes(SLOW / 16).setMaxBytesPerSecond(SLOW));
    Optional<String> data = Optional.ofNullable(System.getProperty("data"));
    data.ifPresent(folder -> options.setDataFolder(folder).setSegmentBytes(1 << 20));
    RaftVerticle verticle = RaftVerticle.create(options, KeyValueStateMachine.create())
      .routes((router, node) -> {
        KvRoutes.mount(router, node, 1 << 16);
        ClusterPage.create(vertx, node).operators(context -> context.request().getCookie("operator") != null)
          .mount(router, "/cluster");
      });
    if (data.isEmpty()) {
      verticle.log(InMemoryLog.create()).snapshots(InMemorySnapshots.create());
    }
    vertx.deployVerticle(verticle).onFailure(failure -> {
      failure.printStackTrace();
      System.exit(1);
    });
  }
}
