package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routes that an application adds to the server of its verticle. */
class ApplicationRoutesTest {

  private static final int MORE_THAN_SOCKETS_HOLD = 16 << 20;

  private final Vertx vertx = Vertx.vertx();
  private final RaftVerticle server = RaftVerticle.create(
    new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0), KeyValueStateMachine.create())
    .log(InMemoryLog.create());

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void routesOfSeveralCallsAreAllServed() throws IOException {
    server.routes((router, node) -> router.get("/first").handler(context -> context.end("from the first")))
      .routes((router, node) -> router.post("/second").handler(context -> context.end("from the second")));
    String answers = pipelined();
    assertTrue(answers.contains("from the first") && answers.contains("from the second"), answers);
  }

  @Test
  @Tag("full")
  void aRequestThatWaitedForItsClientIsHandledOnce() throws IOException {
    AtomicInteger handled = new AtomicInteger();
    afterALargeAnswer(context -> {
      if (handled.incrementAndGet() == 1) {
        vertx.timer(1).compose(later -> flood(context)).onComplete(sent -> vertx.runOnContext(last -> context.end()));
      }
    });
    assertEquals(1, handled.get());
  }

  @Test
  void aRequestThatWaitedKeepsItsBody() throws IOException {
    String answers = afterALargeAnswer(context -> context.request().body().onSuccess(context::end));
    assertTrue(answers.endsWith("hello"), answers);
  }

  /** A handler for authentication pauses a request until it has decided. */
  @Test
  void aRequestThatWaitedCanBePaused() throws IOException {
    String answers = afterALargeAnswer(context -> {
      context.request().pause();
      vertx.timer(1).compose(decided -> context.request().resume().body())
        .onComplete(context::end, failure -> context.end(failure.toString()));
    });
    assertTrue(answers.endsWith("hello"), answers);
  }

  private String afterALargeAnswer(Handler<RoutingContext> second) throws IOException {
    server.routes((router, node) -> {
      router.get("/first").handler(context -> {
        flood(context);
        context.end();
      });
      router.post("/second").handler(second);
    });
    return pipelined();
  }

  /** Fills the sockets and the write queue, which counts chunks. */
  private static Future<Void> flood(RoutingContext context) {
    Future<Void> last = context.response().setChunked(true).write(Buffer.buffer(new byte[MORE_THAN_SOCKETS_HOLD]));
    for (int chunk = 0; chunk < 100; chunk++) {
      last = context.response().write(Buffer.buffer(new byte[1]));
    }
    return last;
  }

  /** Sends a second request before it has read the first answer. Returns both answers without their zeros. */
  private String pipelined() throws IOException {
    await(vertx.deployVerticle(server));
    try (Socket socket = new Socket("127.0.0.1", server.actualPort())) {
      socket.getOutputStream().write("GET /first HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
      socket.getInputStream().skipNBytes(1);
      socket.getOutputStream().write(("POST /second HTTP/1.1\r\n"
        + "Host: localhost\r\nConnection: close\r\nContent-Length: 5\r\n\r\nhello").getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII).replaceAll("\0+", "");
    }
  }
}
