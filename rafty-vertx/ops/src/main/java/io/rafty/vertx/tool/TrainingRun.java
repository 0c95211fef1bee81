package io.rafty.vertx.tool;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.tool.internal.terminal.Format;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/** Runs common commands against a server in the current folder, so that the build can archive their classes. */
final class TrainingRun {

  private TrainingRun() {
  }

  public static void main(String[] args) {
    Rafty.avoidUnsafe();
    Vertx vertx = Vertx.vertx();
    vertx.timer(1, TimeUnit.MINUTES).onSuccess(late -> Runtime.getRuntime().halt(1));
    int code = 1;
    try {
      RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0).setDataFolder("a"),
        (index, command) -> Future.succeededFuture(command));
      String deployment = vertx.deployVerticle(server).await();
      String servers = "--servers=localhost:" + server.actualPort();
      int online = run("status", "--wait", servers) | run("members", Format.OPTION, servers);
      vertx.undeploy(deployment).await();
      code = online | run("verify", "a") | run("--help");
    } catch (Exception e) {
      e.printStackTrace();
    } finally {
      System.exit(code);
    }
  }

  private static int run(String... words) {
    return Rafty.run(ToolContext.real(), words);
  }
}
