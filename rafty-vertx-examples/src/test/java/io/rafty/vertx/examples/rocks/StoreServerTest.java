package io.rafty.vertx.examples.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers of the example on RocksDB, used over HTTP. */
@Tag("full")
class StoreServerTest {

  private static final String HOST = "127.0.0.1";

  private final Vertx vertx = Vertx.vertx();
  private final WebClient http = WebClient.create(vertx);

  @TempDir
  private Path folder;
  private List<Integer> ports;

  @BeforeEach
  void choosePorts() throws IOException {
    ports = FreePorts.take(2);
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void valuesAreWrittenCountedAndExpireWithoutFurtherRequests() {
    RaftVerticle server = start("a");
    assertEquals("200 0", call(server, "PUT /values/colour", "blue"));
    assertEquals("200 blue", call(server, "GET /values/colour", ""));
    assertEquals("200 5", call(server, "POST /values/visits?add=5", ""));
    assertTrue(call(server, "POST /values/colour", "").matches("422 .*'colour' is not a number.*"));
    assertTrue(call(server, "PUT /values/colour?ttl=soon", "red").matches("400 .*ttl is 'soon'.*"));
    assertTrue(call(server, "PUT /values/colour?ttl=-1", "red").matches("400 .*ttl is -1.*"));
    assertEquals("200 1", call(server, "DELETE /values/colour", ""));

    assertEquals("200 0", call(server, "PUT /values/session?ttl=1", "ann"));
    until(() -> send(server, "GET /values/session", "").map(answer -> answer.statusCode() == 404));
    assertEquals("200 5", call(server, "GET /values/visits", ""));
  }

  @Test
  void textIsAnsweredAsTextAndWhatWouldBeAlteredIsRefused() {
    RaftVerticle server = start("a");
    assertEquals("200 0", call(server, "PUT /values/note", "<b>bold"));
    assertEquals("text/plain; charset=utf-8", send(server, "GET /values/note", "").await().getHeader("Content-Type"));
    for (String path : List.of("/values/note/", "/values/x/../note", "/values//note", "/values/caf%E8")) {
      assertTrue(call(server, "PUT " + path, "other").startsWith("400 "), path);
    }
    assertEquals(400, http.put(server.actualPort(), HOST, "/values/note")
      .sendBuffer(Buffer.buffer("café", "ISO-8859-1")).await().statusCode());
    assertEquals("200 <b>bold", call(server, "GET /values/note", ""));
  }

  @Test
  @Tag("full")
  void restartsCopyNothingAndANewServerGetsTheDatabase() throws IOException {
    RaftVerticle first = start("a");
    Path marker = Files.createFile(folder.resolve("a/db/not-replaced"));
    for (int visit = 1; visit <= 60; visit++) {
      assertEquals("200 " + visit, call(first, "POST /values/visits", ""));
      call(first, "PUT /values/page-" + visit, "x".repeat(1000));
      if (visit % 25 == 0) {
        vertx.undeploy(first.deploymentID()).await();
        first = start("a");
      }
    }
    assertTrue(Files.exists(marker), "the database was restored");
    assertFalse(Files.exists(folder.resolve("a/checkpoints")), "the database was copied");

    RaftVerticle second = start("b", HOST + ":" + first.actualPort());
    assertEquals("200 60", call(second, "GET /values/visits", ""));
    assertTrue(Files.exists(folder.resolve("a/checkpoints")), "the log was enough for the new server");
    assertEquals("200 " + "x".repeat(1000), call(second, "GET /values/page-1", ""));
    assertEquals("200 61", call(first, "POST /values/visits", ""));
    assertEquals("200 61", call(second, "GET /values/visits", ""));
  }

  @Test
  void aCheckpointThatACrashHasLeftGoesAtTheNextStart() throws IOException {
    Path left = Files.createDirectories(folder.resolve("a/checkpoints/checkpoint-900"));
    start("a");
    assertFalse(Files.exists(left));
  }

  /** Returns when the server answers reads. Its log is shortened after every few commands. */
  private RaftVerticle start(String id, String... peers) {
    int port = ports.get(id.equals("a") ? 0 : 1);
    RaftVerticle server = StoreServer.create(vertx, new RaftOptions().setNodeId(id).setHost(HOST).setPort(port)
      .setPeers(List.of(peers)).setRequestTimeout(240_000).setSnapshots(new SnapshotOptions().setLogBytes(4096)),
      folder.resolve(id));
    vertx.deployVerticle(server).await();
    until(() -> send(server, "GET /values/none", "").map(answer -> answer.statusCode() == 404));
    return server;
  }

  private String call(RaftVerticle server, String request, String body) {
    HttpResponse<Buffer> answer = send(server, request, body).await();
    return answer.statusCode() + " " + answer.bodyAsString().strip();
  }

  private Future<HttpResponse<Buffer>> send(RaftVerticle server, String request, String body) {
    String[] words = request.split(" ");
    return http.request(HttpMethod.valueOf(words[0]), server.actualPort(), HOST, words[1])
      .putHeader("Connection", "close").sendBuffer(Buffer.buffer(body));
  }

  private void until(Supplier<Future<Boolean>> condition) {
    while (!condition.get().await()) {
      vertx.timer(20).await();
    }
  }
}
