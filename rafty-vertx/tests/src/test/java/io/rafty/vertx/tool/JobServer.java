package io.rafty.vertx.tool;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A process with one job, and no setup for operators. It stops in order when its standard input ends. */
final class JobServer {

  private JobServer() {
  }

  /** Arguments: id, port, data folder, and the addresses of all servers. */
  public static void main(String[] args) throws IOException {
    Vertx vertx = Vertx.vertx();
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setDataFolder(args[2]).setPeers(List.of(args).subList(3, args.length)).setRequestTimeout(Waiting.HANGS);
    vertx.deployVerticle(RaftVerticle.create(options, SharedStateMachine.create()).routes((router, node) ->
      RaftSharedData.create(vertx, node).every("report", Duration.ofSeconds(1), run -> Future.succeededFuture())))
      .onFailure(Throwable::printStackTrace);
    System.in.readAllBytes();
    vertx.close().await();
  }
}
