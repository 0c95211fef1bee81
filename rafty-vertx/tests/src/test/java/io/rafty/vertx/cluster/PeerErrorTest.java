package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.netty.channel.ConnectTimeoutException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.cluster.internal.HttpHost;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the real host reports errors as the simulation assumes. In particular, no error is mistaken for a
 * response, because a response would prove that another process has taken over the address.
 */
@Tag("full")
class PeerErrorTest {

  private static final String LOOPBACK = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @ParameterizedTest
  @CsvSource({"401, '', DENIED", "403, '', BAD_STATUS", "404, '', BAD_STATUS", "502, '', BAD_STATUS",
    "503, '{}', BAD_STATUS", "200, '<html>', MALFORMED", "200, '{}', UNKNOWN_VERSION"})
  void anUnexpectedResponseIsAnError(int status, String body, PeerError expected) throws IOException {
    assertFailsWith(expected, request -> request.response().setStatusCode(status).end(body));
  }

  @Test
  void aClosedConnectionIsAnError() throws IOException {
    assertFailsWith(PeerError.CLOSED, request -> request.connection().close());
  }

  /** Without discovery, this error alone proves that a node has died. */
  @Test
  void aClosedPortRefusesTheConnection() throws IOException {
    Throwable failure = failureAt(FreePorts.take(1).get(0));

    assertInstanceOf(ConnectException.class, failure);
    assertFalse(failure instanceof ConnectTimeoutException, failure::toString);
  }

  private void assertFailsWith(PeerError expected, Handler<HttpServerRequest> peer) throws IOException {
    int peerPort = await(vertx.createHttpServer().requestHandler(peer).listen(0, LOOPBACK)).actualPort();
    Throwable failure = failureAt(peerPort);

    assertEquals(expected.exception().getClass(), failure.getClass(), failure::toString);
  }

  private Throwable failureAt(int peerPort) throws IOException {
    RaftClusterOptions options = new RaftClusterOptions().setPort(FreePorts.take(1).get(0)).setLoopbackPorts(1)
      .setNodeTimeout(Waiting.HANGS);
    HttpHost host = await(HttpHost.open(vertx, "caller", options, name -> Future.succeededFuture(List.of())));

    Throwable failure = await(host.ask(LOOPBACK + ":" + peerPort)
      .transform(end -> Future.succeededFuture(end.cause())));

    assertNotNull(failure, "the error was taken for a response");
    return failure;
  }
}
