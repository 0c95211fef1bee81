package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.rafty.vertx.client.AttemptResult.Answered;
import io.rafty.vertx.http.PeerAddress;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Attempts over real sockets. */
class HttpTransportTest {

  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Its timeout is over many times before the only connection is free. */
  @Test
  void anAttemptWaitsForAFreeConnection() {
    Promise<HttpServerRequest> first = Promise.promise();
    HttpServer server = await(vertx.createHttpServer().requestHandler(request -> {
      if (!first.tryComplete(request)) {
        request.response().putHeader("content-type", PlayedWorld.BYTES).end("second");
      }
    }).listen(0, HOST));
    String address = HOST + ":" + server.actualPort();
    HttpTransport transport = new HttpTransport(vertx, new RaftClientOptions().setServers(List.of(address))
      .setConnectionsPerServer(1).setAttemptTimeout(5));
    Server asked = new Server(PeerAddress.parse(address));
    Promise<AttemptResult> second = Promise.promise();
    vertx.getOrCreateContext().runOnContext(begin -> {
      transport.send(asked, ClientRequest.read(Buffer.buffer("1")), () -> { }, ignored -> { });
      first.future().onSuccess(open -> {
        transport.send(asked, ClientRequest.read(Buffer.buffer("2")), () -> { }, second::complete);
        vertx.setTimer(100, later -> open.response().end());
      });
    });
    assertEquals("second", assertInstanceOf(Answered.class, await(second.future())).body().toString());
  }
}
