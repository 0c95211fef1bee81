package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.http.HttpPeers;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A server with a {@link FileMachine} in its own process, which ends with its standard input. It takes snapshots only
 * on request.
 */
final class BigServer {

  private BigServer() {
  }

  public static void main(String[] args) throws IOException {
    RaftOptions options = new RaftOptions()
      .setNodeId(args[0])
      .setHost("127.0.0.1")
      .setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args[2].split(",")))
      .setDataFolder(args[3])
      .setSnapshots(new SnapshotOptions().setLogBytes(0));
    JournalServer.endWithStandardInput();
    Vertx vertx = Vertx.vertx();
    ProbedPeers peers = new ProbedPeers(HttpPeers.create(vertx, options));
    AtomicReference<Standstill> standstill = new AtomicReference<>(Standstill.watch(vertx));
    FileMachine machine = new FileMachine(vertx, Path.of(args[3], "state"), Integer.parseInt(args[4]));
    RaftVerticle verticle = RaftVerticle.create(options, machine).peers(peers)
      .routes((router, node) -> router.get("/probe").handler(context -> {
        try (Standstill before = standstill.getAndSet(Standstill.watch(vertx))) {
          context.json(peers.ask().put("stoodStill", before.millis()));
        }
      }));
    try {
      await(vertx.deployVerticle(verticle));
    } catch (RuntimeException e) {
      e.printStackTrace();
      System.exit(1);
    }
  }
}
