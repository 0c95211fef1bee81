package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.health.RaftMonitoring;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On the router of a closed node, only liveness and readiness respond to a caller without a credential. */
class ProbeAccessTest {

  private static final String HOST = "127.0.0.1";
  private static final String SECRET = "s".repeat(32);
  private static final String TOKEN = "of-a-user";
  private static final io.vertx.core.Handler<RoutingContext> LOGIN = Authentication.login(ProbeAccessTest::admit);

  /** Who has an authentication handler. */
  private enum Handler { NOBODY, NODE, SERVER_OF_GROUPS }

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private RaftVerticle verticle;
  private String prefix = "";

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  private void start(boolean isGroup, Handler handler) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0)
      .setDataFolder(folder.resolve("data").toString())
      .setSecurity(new SecurityOptions().setSecretPath(Files.writeString(folder.resolve("secret"), SECRET).toString()));
    if (isGroup) {
      RaftGroups groups = RaftGroups.create(options);
      vertx.deployVerticle(handler == Handler.SERVER_OF_GROUPS ? groups.authenticate(LOGIN) : groups).await();
      verticle = groups.verticle("orders", KeyValueStateMachine.create());
      prefix = "/groups/orders";
    } else {
      verticle = RaftVerticle.create(options, KeyValueStateMachine.create());
    }
    verticle.routes((router, node) -> RaftMonitoring.mount(vertx, node, router, router));
    vertx.deployVerticle(handler == Handler.NODE ? verticle.authenticate(LOGIN) : verticle).await();
  }

  private static void admit(RoutingContext context) {
    if (("Bearer " + TOKEN).equals(context.request().getHeader("Authorization"))) {
      Authentication.admit(context);
      context.next();
    } else {
      context.response().setStatusCode(401).end();
    }
  }

  private HttpRequest<Buffer> get(String path) {
    return web.get(verticle.actualPort(), HOST, prefix + path);
  }

  private String probeUntil(String path, int status) {
    HttpResponse<Buffer> response;
    do {
      response = vertx.timer(10).compose(due -> get(path).send()).await();
      assertTrue(List.of(200, 503).contains(response.statusCode()), response.bodyAsString());
    } while (response.statusCode() != status);
    return response.bodyAsString();
  }

  @ParameterizedTest(name = "a group: {0}, a handler: {1}")
  @CsvSource({"false, NOBODY", "false, NODE", "true, NOBODY", "true, NODE", "true, SERVER_OF_GROUPS"})
  void probesGetOnlyTheStatus(boolean isGroup, Handler handler) throws IOException {
    start(isGroup, handler);
    String credential = handler == Handler.NOBODY ? SECRET : TOKEN;

    for (String path : List.of("/health/live", "/health/ready")) {
      assertEquals("{\"status\":\"UP\"}", probeUntil(path, 200));
      assertTrue(get(path).bearerTokenAuthentication(credential).send().await().bodyAsString().contains("checks"));
    }
    for (String path : List.of("/metrics", "/health/cluster", "/status", "")) {
      assertEquals(401, get(path).send().await().statusCode(), path);
    }
    assertEquals(200, get("/metrics").bearerTokenAuthentication(credential).send().await().statusCode());

    verticle.node().stop().await();
    assertEquals("{\"status\":\"DOWN\"}", probeUntil("/health/ready", 503));
  }
}
