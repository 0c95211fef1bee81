package io.rafty.vertx.examples.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three instances of the application, each with its own HTTP server. */
class WebApplicationTest {

  private static final String HOST = "localhost";
  private static final String SECRET = "s".repeat(32);
  private static final long POLL_MILLIS = 20;

  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);
  private final List<Integer> ports = new ArrayList<>();
  private final List<String> deployments = new ArrayList<>();

  @TempDir
  private Path folder;

  @BeforeEach
  void start() throws IOException {
    ports.addAll(FreePorts.take(3));
    for (int i = 0; i < 3; i++) {
      deployments.add(deploy(i).await());
    }
  }

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void itsFileMeansWhatItMeansToAllReadersOfJson() throws IOException {
    Path file = Files.writeString(folder.resolve("config.json"), "{\"raft\": {\"port\": 80.0}}");
    System.setProperty("vertx-config-path", file.toString());
    try {
      assertEquals(80, new RaftOptions(WebApplication.configuration(vertx).await().getJsonObject("raft")).getPort());
    } finally {
      System.clearProperty("vertx-config-path");
    }
  }

  @Test
  @Tag("full")
  void aSeparatorOfThousandsInItsYamlFileIsNotTakenForADecimalPoint() throws IOException {
    Path file = Files.writeString(folder.resolve("config.yaml"), "raft:\n  sessionTimeout: 600.000\n");
    System.setProperty("vertx-config-path", file.toString());
    try {
      JsonObject raft = WebApplication.configuration(vertx).await().getJsonObject("raft");
      String message = assertThrows(IllegalArgumentException.class, () -> new RaftOptions(raft)).getMessage();
      assertTrue(message.startsWith("option 'sessionTimeout' is 600.000"), message);
    } finally {
      System.clearProperty("vertx-config-path");
    }
  }

  private Future<String> deploy(int i) {
    String secret = folder.resolve("secret" + i).toString();
    vertx.fileSystem().writeFileBlocking(secret, Buffer.buffer(SECRET));
    List<String> addresses = ports.stream().map(port -> HOST + ":" + port + "/raft").toList();
    JsonObject raft = new JsonObject().put("nodeId", "web" + i).put("address", addresses.get(i))
      .put("peers", new JsonArray(addresses)).put("dataFolder", folder.resolve("web" + i).toString())
      .put("requestTimeout", "10m").put("security", JsonObject.of("secretPath", secret));
    return vertx.deployVerticle(new WebApplication(), new DeploymentOptions().setConfig(new JsonObject()
      .put("http", new JsonObject().put("port", ports.get(i))).put("raft", raft)));
  }

  private HttpResponse<Buffer> ask(HttpMethod method, int server, String path, String body) {
    HttpRequest<Buffer> request = client.request(method, ports.get(server), HOST, path);
    HttpResponse<Buffer> response = request.sendBuffer(Buffer.buffer(body)).await();
    // the server knows no leader for a moment, and has done nothing
    while (response.statusCode() == 503) {
      response = request.sendBuffer(Buffer.buffer(body)).await();
    }
    return response;
  }

  private void put(int expected, int server, String name, String body) {
    HttpResponse<Buffer> response = ask(HttpMethod.PUT, server, "/flags/" + name, body);
    assertEquals(expected, response.statusCode(), response.bodyAsString());
  }

  private void untilALeaderIsKnown(int server) {
    Promise<Void> known = Promise.promise();
    poll(server, known);
    known.future().await();
  }

  private void poll(int server, Promise<Void> known) {
    client.get(ports.get(server), HOST, "/flags").send().onComplete(asked -> {
      if (asked.succeeded() && asked.result().statusCode() == 200) {
        known.complete();
      } else {
        vertx.setTimer(POLL_MILLIS, again -> poll(server, known));
      }
    });
  }

  @Test
  void flagsAreTheSameOnAllServersAndSurviveRestarts() throws Exception {
    untilALeaderIsKnown(0);
    put(201, 0, "dark-mode", "{\"on\": true, \"by\": \"ann\"}");
    put(204, 1, "dark-mode", "{\"on\": false, \"by\": \"bob\"}");
    assertEquals(new JsonObject().put("on", false).put("by", "bob"),
      ask(HttpMethod.GET, 2, "/flags/dark-mode", "").bodyAsJsonObject());
    for (int i = 0; i < 3; i++) {
      vertx.undeploy(deployments.get(i)).await();
      put(i == 0 ? 201 : 204, (i + 1) % 3, "beta", "{\"on\": true, \"by\": \"server " + i + " is away\"}");
      deployments.set(i, deploy(i).await());
      untilALeaderIsKnown(i);
    }
    for (String deployment : deployments) {
      vertx.undeploy(deployment).await();
    }
    for (int i = 0; i < 3; i++) {
      deploy(i).await();
    }
    untilALeaderIsKnown(1);
    assertEquals(2, ask(HttpMethod.GET, 1, "/flags", "").bodyAsJsonObject().size());
    assertEquals(204, ask(HttpMethod.DELETE, 2, "/flags/beta", "").statusCode());
    assertEquals(404, ask(HttpMethod.GET, 0, "/flags/beta", "").statusCode());
    assertEquals(404, ask(HttpMethod.DELETE, 0, "/flags/beta", "").statusCode());
  }

  @Test
  @Tag("full")
  void wrongRequestsAreRefusedAndOtherRoutesStillWork() throws Exception {
    untilALeaderIsKnown(0);
    for (String body : List.of("", "[]", "{", "{\"on\": 1}", "{\"on\": true}")) {
      put(400, 0, "x", body);
    }
    put(413, 0, "x", "{\"on\": true, \"by\": \"" + "x".repeat(2000) + "\"}");
    assertEquals("{}", ask(HttpMethod.GET, 0, "/flags", "").bodyAsString());
    assertEquals(200, ask(HttpMethod.GET, 0, "/", "").statusCode());
    assertEquals(401, ask(HttpMethod.POST, 0, "/raft/command", "").statusCode(), "only for servers");
    assertEquals(404, client.post(ports.get(0), HOST, "/raft/command").bearerTokenAuthentication(SECRET).send().await()
      .statusCode(), "not for clients");
  }
}
