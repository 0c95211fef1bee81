package io.rafty.vertx.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.HttpWork;
import io.rafty.vertx.internal.transport.exchange.MemoryLimit;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WaitingBodyTest {
  private static final int BODY_BYTES = 40_000;
  private static final int PASSES = 100;

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aBodyCountsUntilItIsHandledEvenIfItsClientHasGone() throws IOException {
    long before = MemoryLimit.SHARED.held();
    CompletableFuture<Void> clientGone = new CompletableFuture<>();
    List<String> seen = new CopyOnWriteArrayList<>();
    Promise<Void> handled = Promise.promise();
    Router router = Router.router(vertx);
    router.route().handler(context -> {
      Runnable look = () -> seen.add(context.response().closed() + " " + (MemoryLimit.SHARED.held() - before));
      clientGone.join();
      IntStream.range(0, PASSES)
        .forEach(pass -> HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, () -> { }));
      HttpWork.BODIES.run(BulkWork.BYTES_PER_PASS, look);
      Bodies.read(context, BODY_BYTES, body -> {
        look.run();
        handled.complete();
      });
    });
    int port = vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1").await().actualPort();
    try (Socket client = new Socket("127.0.0.1", port)) {
      client.getOutputStream().write(("PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + BODY_BYTES + "\r\n\r\n"
        + "x".repeat(BODY_BYTES)).getBytes(StandardCharsets.US_ASCII));
    } finally {
      clientGone.complete(null);
    }
    handled.future().await();
    assertEquals(List.of("true " + BODY_BYTES, "true 0"), seen);
  }
}
