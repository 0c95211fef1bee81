package io.rafty.vertx.kv;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The routes over a real socket, on a cluster of one. */
@ExtendWith(VertxExtension.class)
class KvRoutesTest {

  private WebClient client;
  private int port;

  @BeforeEach
  void startOneServer(Vertx vertx, VertxTestContext test) throws Throwable {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("1").setHost("127.0.0.1").setPort(0),
        KeyValueStateMachine.create())
      .log(InMemoryLog.create()).peers(InProcessPeers.create())
      .routes((router, node) -> {
        node.onChange(state -> {
          if (state.isLeader()) {
            test.completeNow();
          }
        });
        KvRoutes.mount(router, node, 1000);
      });
    vertx.deployVerticle(server).onFailure(test::failNow);
    assertTrue(test.awaitCompletion(5, TimeUnit.MINUTES), "a node without peers leads");
    client = WebClient.create(vertx);
    port = server.actualPort();
  }

  private HttpResponse<Buffer> send(HttpMethod method, String key, String body, Map<String, String> headers) {
    var request = client.request(method, port, "127.0.0.1", "/kv/" + key);
    headers.forEach(request::putHeader);
    return await(request.sendBuffer(Buffer.buffer(body)));
  }

  private int status(HttpMethod method, String body, Map<String, String> headers) {
    return send(method, "k", body, headers).statusCode();
  }

  @Test
  void compareAndSetByETag() {
    assertEquals(404, status(HttpMethod.GET, "", Map.of()));
    HttpResponse<Buffer> created = send(HttpMethod.PUT, "k", "a", Map.of("If-None-Match", "*"));
    assertEquals(201, created.statusCode());
    assertEquals(412, status(HttpMethod.PUT, "b", Map.of("If-None-Match", "*")));
    assertEquals(412, status(HttpMethod.PUT, "b", Map.of("If-Match", "\"999999\"")));
    assertEquals(204, status(HttpMethod.PUT, "b", Map.of("If-Match", created.getHeader("ETag"))));
    HttpResponse<Buffer> read = send(HttpMethod.GET, "k", "", Map.of());
    assertEquals("b", read.bodyAsString());
    assertEquals(412, status(HttpMethod.DELETE, "", Map.of("If-Match", created.getHeader("ETag"))));
    assertEquals(204, status(HttpMethod.DELETE, "", Map.of("If-Match", read.getHeader("ETag"))));
    assertEquals(404, status(HttpMethod.DELETE, "", Map.of()));
  }

  @Test
  void anInvalidOrTooLargeRequestChangesNothing() {
    send(HttpMethod.PUT, "k", "a", Map.of());
    assertEquals(400, status(HttpMethod.PUT, "b", Map.of("If-Match", "nonsense")));
    assertEquals(412, status(HttpMethod.PUT, "b", Map.of("If-Match", "\"1\"", "If-None-Match", "*")));
    assertEquals(400, status(HttpMethod.PUT, "b", Map.of("Content-Range", "bytes 0-0/2")));
    assertEquals(400, status(HttpMethod.PUT, "b", Map.of("If-Match", "*", "Idempotency-Key", "once")));
    for (String other : List.of("k/", "k//", "x/%2E%2E/k")) {
      assertEquals(400, send(HttpMethod.DELETE, other, "", Map.of()).statusCode(), other);
    }
    assertEquals(413, status(HttpMethod.PUT, "b".repeat(1001), Map.of()));
    assertEquals("a", send(HttpMethod.GET, "k", "", Map.of()).bodyAsString());
  }

  @Test
  void conditionsAreEvaluatedAsRfc9110Says() {
    assertEquals(412, status(HttpMethod.PUT, "a", Map.of("If-Match", "*")));
    assertEquals(201, status(HttpMethod.PUT, "a", Map.of("If-None-Match", "\"1\"")));
    for (String row : List.of("PUT If-Match 204 *", "PUT If-Match 204 \"1\", TAG", "PUT If-Match 412 W/TAG",
      "PUT If-Match 412 \"a,b\"", "PUT If-Match 400 TAG TAG", "PUT If-None-Match 412 W/TAG",
      "PUT If-None-Match 204 \"1\"", "GET If-None-Match 304 TAG", "HEAD If-None-Match 304 *",
      "GET If-None-Match 200 \"1\"", "GET If-Match 412 \"1\"", "GET If-Match 200 TAG", "DELETE If-Match 204 *")) {
      String[] cells = row.split(" ", 4);
      String tag = send(HttpMethod.PUT, "k", "a", Map.of()).getHeader("ETag");
      assertEquals(Integer.parseInt(cells[2]),
        status(HttpMethod.valueOf(cells[0]), "", Map.of(cells[1], cells[3].replace("TAG", tag))), row);
    }
  }

  @Test
  void headIsAnsweredLikeGetAndAWrongMethodIsToldTheRightOnes() {
    String tag = send(HttpMethod.PUT, "k", "a", Map.of()).getHeader("ETag");
    HttpResponse<Buffer> head = send(HttpMethod.HEAD, "k", "", Map.of());
    assertEquals(List.of(200, tag), List.of(head.statusCode(), head.getHeader("ETag")));
    assertEquals(200, await(client.head(port, "127.0.0.1", "/status").send()).statusCode());
    assertEquals("DELETE, GET, HEAD, PUT", send(HttpMethod.POST, "k", "", Map.of()).getHeader("Allow"));
    assertEquals("POST", await(client.get(port, "127.0.0.1", "/command").send()).getHeader("Allow"));
  }

  @Test
  void differentBytesAreNeverTheSameKey() {
    RandomGenerator random = new SplittableRandom(1);
    List<String> pieces = List.of("a", "%2F", "%25", "%2B", "%20", "%C3", "%A9", "%E9", "%FF", "%EF%BF%BD",
      "%ED%A0%80");
    Set<String> stored = new HashSet<>();
    for (int i = 0; i < 300; i++) {
      String key = random.ints(1 + random.nextInt(3), 0, pieces.size()).mapToObj(pieces::get)
        .collect(Collectors.joining());
      String text = URLDecoder.decode(key, StandardCharsets.UTF_8);
      boolean valid = URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20").equals(key);
      assertEquals(!valid ? 400 : stored.add(key) ? 201 : 204, send(HttpMethod.PUT, key, "", Map.of()).statusCode(),
        key);
    }
  }

  @Test
  void keysMayBeAnyText() {
    assertEquals(201, send(HttpMethod.PUT, "a%20b%2Fc", "x", Map.of()).statusCode());
    assertEquals("x", send(HttpMethod.GET, "a%20b%2Fc", "", Map.of()).bodyAsString());
  }
}
