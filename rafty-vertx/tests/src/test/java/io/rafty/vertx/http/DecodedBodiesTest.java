package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.internal.transport.exchange.SmallShares;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The decoded form of a body counts toward the memory of bodies until its request is answered. */
class DecodedBodiesTest {

  record State(Cell<Integer> unused) {
  }

  record Document(JsonArray items) {
  }

  private static final String HOST = "127.0.0.1";
  private static final Service<State, Void> SERVICE = Service.create("documents", State.class);

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient();
  private final Promise<Void> decoded = Promise.promise();
  private final Promise<String> answer = Promise.promise();
  private int port;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private Future<Integer> post(String path, int arrays) {
    return client.request(HttpMethod.POST, port, HOST, path)
      .compose(request -> request.putHeader("Content-Type", "application/json")
        .send("{\"items\":[" + "[],".repeat(arrays) + "0]}")).map(HttpClientResponse::statusCode);
  }

  @Test
  void smallBodiesWithManyValuesTakeTurns(@TempDir Path folder) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
      .setDataFolder(folder.toString()), SERVICE.newMachine()).routes((router, node) -> {
        ServiceNode<Void> service = SERVICE.on(node);
        router.post("/slow").handler(http -> service.serve(http, () ->
          service.readBody(http, Document.class).onSuccess(body -> decoded.complete())
            .compose(body -> answer.future())));
        router.post("/fast").handler(http -> service.serve(http, () -> service.readBody(http, Document.class).map("")));
      });
    vertx.deployVerticle(server).await();
    port = server.actualPort();
    SmallShares shares = new SmallShares(4 << 20, 4 << 20);
    try (shares) {
      Future<Integer> slow = post("/slow", 90_000);
      decoded.future().await();
      assertEquals(503, post("/fast", 90_000).await());
      assertEquals(413, post("/fast", 100_000).await());
      assertEquals(200, post("/fast", 1000).await());
      answer.complete("");
      assertEquals(200, slow.await());
      assertEquals(200, post("/fast", 90_000).await());
    }
  }
}
