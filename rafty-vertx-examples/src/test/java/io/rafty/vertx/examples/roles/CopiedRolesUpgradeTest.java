package io.rafty.vertx.examples.roles;

import static io.rafty.vertx.TestTokens.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The upgrade step for an application that has copied {@link Roles} and {@link Role} from the examples of 21e07575.
 * These are such copies, with the one line that the step adds.
 */
class CopiedRolesUpgradeTest {

  record Book(List<String> names) { }

  record Add(String name) implements Command<Integer> { }

  private static final String HOST = "127.0.0.1";
  private static final Service<Book, Void> BOOK = Service.create("book", Book.class)
    .command(Add.class, (book, add, step) -> {
      book.names().add(add.name());
      return book.names().size();
    });
  private static final Roles ROLES = new Roles(Map.of(Roles.digest(token("admin")), Role.operator(),
    Roles.digest(token("shop")), Role.writer("", ""),
    Roles.digest(token("team")), Role.keys("", "team/", Role.READ_WRITE)));

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private int port;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void aRetryAcrossTheUpgradeIsAppliedOnceAndEachCallerKeepsItsRights() throws IOException {
    // as in 21e07575, the handler alone decides, and the request has no user
    String before = start(Authentication.filter(ROLES), true);
    List<String> results = write("first");
    vertx.undeploy(before).await();

    assertThrows(IllegalArgumentException.class, () -> start(ROLES, false));
    start(Authentication.login(ROLES, http -> true), false);

    assertEquals(results, write("first"));
    assertEquals("2", write("second").getFirst());
    assertEquals(List.of(200, 403, 403, 401), List.of(backup("admin"), backup("shop"), backup("team"), backup("eve")));
  }

  private String start(Handler<RoutingContext> handler, boolean insecure) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setAddress(HOST + ":1")
      .setRequestTimeout(Waiting.HANGS).setDataFolder(folder.resolve("a").toString());
    options.getSecurity().setInsecure(insecure)
      .setSecretPath(Files.writeString(folder.resolve("servers"), token("servers")).toString());
    RaftVerticle server = RaftVerticle.create(options, BOOK.newMachine()).authenticate(handler)
      .machine("settings", KeyValueStateMachine.create())
      .routes((router, node) -> KvRoutes.mount(router, node.machine("settings"), 100));
    String deployment = vertx.deployVerticle(server).await();
    port = server.actualPort();
    return deployment;
  }

  /** A writer's key has no scope, and that of a role for keys has the prefix. */
  private List<String> write(String key) {
    HttpResponse<Buffer> add = send("shop", HttpMethod.POST, "/command", key, BOOK.commands().encode(new Add("ann")));
    HttpResponse<Buffer> put = send("team", HttpMethod.PUT, "/kv/team%2F" + key, key, Buffer.buffer("1"));
    assertEquals(List.of(200, 201), List.of(add.statusCode(), put.statusCode()));
    return List.of(add.bodyAsString(), put.getHeader("ETag"));
  }

  private int backup(String caller) {
    return web.get(port, HOST, "/backup").bearerTokenAuthentication(token(caller)).send().await().statusCode();
  }

  private HttpResponse<Buffer> send(String caller, HttpMethod method, String path, String key, Buffer body) {
    return web.request(method, port, HOST, path).bearerTokenAuthentication(token(caller))
      .putHeader(IdempotencyKey.HEADER, key).sendBuffer(body).await();
  }
}
