package io.rafty.vertx.kill;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.metrics.RaftMeters;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.util.List;

/** A process with a change feed, whose HTTP server shares the node's event loop. Its argument is the port. */
final class FeedServer {

  private static final String HOST = "127.0.0.1";

  record Unused(List<String> lines) {
  }

  record Say(int letters) implements Command<Void> {
  }

  private static final Service<Unused, String> SPEAKER = Service.create("speaker", Unused.class, String.class)
    .keepChanges(16 << 20)
    .command(Say.class, (state, say, step) -> {
      step.emit("x".repeat(say.letters));
      return null;
    });

  private FeedServer() {
  }

  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    MeterRegistry meters = new SimpleMeterRegistry();
    vertx.deployVerticle(RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
      .setRequestTimeout(Waiting.HANGS), SPEAKER.newMachine()).log(InMemoryLog.create()).routes((own, node) -> {
        RaftMeters.create(node, meters);
        Router router = Router.router(vertx);
        router.get("/changes").handler(SPEAKER.on(node)::serveChanges);
        router.post("/say/:letters")
          .handler(http -> SPEAKER.on(node).serve(http, new Say(Integer.parseInt(http.pathParam("letters")))));
        router.get("/disconnected")
          .handler(http -> http.json((long) meters.get("rafty.readers.disconnected").functionCounter().count()));
        // the loopback would otherwise buffer megabytes for each browser
        vertx.createHttpServer(new HttpServerOptions().setSendBufferSize(4096).setAcceptBacklog(4096))
          .requestHandler(router).listen(Integer.parseInt(args[0]), HOST);
      })).await();
  }
}
