package io.rafty.vertx.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.internal.transport.wire.RouteRequest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientRequestTest {

  private static final Buffer BODY = Buffer.buffer("body");

  /** All requests in an exchange get the path and the headers of the request that has opened it. */
  @Test
  void requestsShareAnExchangeIfAndOnlyIfTheyNeedTheSamePathAndHeaders() {
    List<ClientRequest> requests = Stream.of(ClientRequest.command("key-1", BODY), ClientRequest.command("key-2", BODY),
        numbered("session-1", 1), numbered("session-1", 2), numbered("session-2", 1), ClientRequest.read(BODY),
        ClientRequest.read(Buffer.buffer("another body")), ClientRequest.readLocal(BODY),
        ClientRequest.readStale(BODY, 0), ClientRequest.readStale(BODY, 10), ClientRequest.readStale(BODY, 3_600_000))
      .flatMap(request -> Stream.of("", "orders", "users").map(request::machine))
      .flatMap(request -> Stream.of("", "cluster-1", "cluster-2").map(request::to)).toList();

    for (ClientRequest first : requests) {
      for (ClientRequest second : requests) {
        assertEquals(head(first).equals(head(second)), first.goesWith(second),
          () -> "whether " + head(first) + " and " + head(second) + " share an exchange");
      }
    }
  }

  private static ClientRequest numbered(String session, long number) {
    return new ClientRequest(ClientRequest.Kind.COMMAND, 0, "", "", "", session,
      new RouteRequest("", number, 1, 0, BODY));
  }

  private static List<Object> head(ClientRequest request) {
    return List.of(request.method(), request.path(), request.sharedHeaders());
  }
}
