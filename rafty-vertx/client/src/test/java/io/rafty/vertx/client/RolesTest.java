package io.rafty.vertx.client;

import static io.rafty.vertx.TestTokens.digest;
import static io.rafty.vertx.TestTokens.line;
import static io.rafty.vertx.TestTokens.token;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.MachineName;
import io.rafty.vertx.http.WireCodec;
import io.rafty.vertx.internal.transport.exchange.RouteExchange;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvRoutes;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A role allows what it lists, and nothing else. */
@Tag("full")
class RolesTest {

  record Book(List<String> names) { }

  record Add(String name) implements Command<Void> { }

  record Count() implements Query<Integer> { }

  private static final Service<Book, Void> BOOK = Service.create("book", Book.class)
    .command(Add.class, (book, add, step) -> {
      book.names().add(add.name());
      return null;
    })
    .query(Count.class, (book, count, now) -> book.names().size());

  private static final String HOST = "127.0.0.1";
  private static final long TIMEOUT_MILLIS = 120_000;
  private static final List<String> RESTRICTED = List.of("shop", "reports", "team");
  private static final String ADD = BOOK.commands().encode(new Add("ann")).toString();
  private static final String COUNT = BOOK.queries().encode(new Count()).toString();
  private static final String STREAM = "Content-Type: " + RouteExchange.CONTENT_TYPE;
  private static final String OF_SERVER = "Content-Type: " + WireCodec.CONTENT_TYPE;
  private static final String SETTINGS = MachineName.HEADER + ": settings";

  private final Vertx vertx = Vertx.vertx();
  private int port;

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void onlyAKnownTokenIsAccepted() throws IOException {
    start(options());
    String admin = token("admin");
    for (String wrong : List.of("", "Bearer", "Bearer " + admin + "x", "Bearer " + admin.substring(1), "Basic " + admin,
      admin, "Bearer " + digest(admin))) {
      assertEquals(401, send("GET /status", "", wrong.isEmpty() ? "Accept: */*" : "Authorization: " + wrong), wrong);
    }
    assertEquals(200, send("GET /status", "", "Authorization: bearer " + admin));
    assertEquals(200, send("GET /status", "", "Authorization: Basic "
      + Base64.getEncoder().encodeToString(("any:" + admin).getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void everyRequestThatIsNotListedNeedsAnOperator() throws IOException {
    start(options());
    for (String caller : RESTRICTED) {
      for (String request : List.of("GET /backup", "HEAD /backup", "GET /members", "POST /members",
        "DELETE /members/a", "POST /leader", "POST /snapshot", "POST /skip", "POST /repair", "GET /status/cluster",
        "GET /", "GET /unknown", "GET /query", "PUT /command", "POST /status", "OPTIONS /query", "POST /query/",
        "POST /query/../skip", "POST /query/%2e%2e/skip", "POST /query;/command", "GET /own",
        "GET /status/../backup", "GET /backup?/status", "GET /kv/team%2Fa/../../backup", "POST /groups/a/query")) {
        expect(403, caller, request, "");
      }
    }
    expect(200, "admin", "GET /backup", "");
    expect(200, "admin", "GET /members", "");
    expect(200, "admin", "GET /own", "");
  }

  @Test
  void readersAndWritersAreLimitedToTheirRoutesAndStateMachine() throws IOException {
    RaftVerticle server = start(options());
    expect(200, "shop", "POST /command", ADD);
    expect(200, "reports", "POST /query?consistency=local", COUNT);
    expect(403, "reports", "POST /command", ADD);
    expect(403, "reports", "POST /query/../command", ADD);
    expect(403, "reports", "POST /command", "", STREAM);
    expect(422, "reports", "POST /query", ADD);
    for (String caller : RESTRICTED) {
      for (String request : List.of("POST /command", "POST /query")) {
        expect(403, caller, request, "", SETTINGS);
        expect(403, caller, request, "", SETTINGS, STREAM);
      }
    }
    expect(403, "shop", "GET /kv/team%2Fa", "");
    expect(403, "team", "POST /command", ADD);
    expect(403, "team", "POST /query", COUNT);
    assertEquals(1, BOOK.on(server.node()).read(new Count()).await());
  }

  /** On a busy machine, an attempt may get no response. The client then reports an unknown outcome, not the denial. */
  @Test
  @Tag("trials")
  void aBusyClientHasTheRightsOfItsRole() throws IOException {
    start(options());
    ServiceClient writer = client("shop", new RaftClientOptions());
    ServiceClient reader = client("reports", new RaftClientOptions());

    Future.all(Stream.generate(() -> writer.request(new Add("ann"))).limit(50).toList()).await();
    for (Future<Void> denied : Stream.generate(() -> reader.request(new Add("bob"))).limit(50).toList()) {
      assertEquals(RejectedException.Reason.NOT_ALLOWED, assertThrows(RejectedException.class, denied::await).reason());
    }

    Stream.generate(() -> reader.read(new Count())).limit(50).toList().forEach(read -> assertEquals(50, read.await()));
  }

  @Test
  void aPrefixIsComparedWithTheKeyThatTheRouteUses() throws IOException {
    start(options());
    expect(201, "team", "PUT /kv/team%2Fa+b", "1", "Idempotency-Key: first");
    expect(201, "admin", "PUT /kv/other", "2", "Idempotency-Key: first");
    expect(200, "team", "GET /kv/%74eam%2fa%2Bb", "");
    // dots after an encoded slash are a part of the key
    expect(404, "team", "GET /kv/team%2F..%2Fother", "");
    for (String key : List.of("other", "team", "teams", "Team%2Fa", "team/a", "team%252Fa", "other%2F..%2Fteam%2Fa",
      "team%2Fa/../other", "team%2Fa/%2e%2e/other", "team%2Fa/", "other?key=team%2Fa", "..", "")) {
      for (String method : List.of("GET", "HEAD", "PUT", "DELETE")) {
        expect(403, "team", method + " /kv/" + key, "");
      }
    }
    for (String key : List.of("team%2F%FF", "team%C0%AFa", "team%2F%", "team%2F%zz", "team%2F%+1", "team%2F%-0",
      "other/../team%2Fa+b")) {
      int status = send("GET /kv/" + key, "", "Authorization: Bearer " + token("team"));
      assertTrue(status == 400 || status == 403, key + ": " + status);
    }
    expect(403, "team", "POST /kv/team%2Fa+b", "");
    expect(204, "team", "DELETE /kv/team%2Fa+b", "");
  }

  @Test
  void aCallerKeepsItsKeysWithANewTokenAndSharesThemWithNobody() throws IOException {
    RaftVerticle server = start(options());
    client("shop", new RaftClientOptions()).request("order", new Add("ann")).await();
    expect(200, "shop", "POST /command", ADD, "Idempotency-Key: visit");

    writeRoles("shop " + digest(token("renewed")) + " writer machine\n" + line("reports", "writer machine"));
    assertTrue(server.reloadSecurity().await());

    expect(401, "shop", "GET /status", "");
    client("renewed", new RaftClientOptions()).request("order", new Add("ann")).await();
    expect(200, "renewed", "POST /command", ADD, "Idempotency-Key: visit");
    assertEquals(2, BOOK.on(server.node()).read(new Count()).await());
    client("reports", new RaftClientOptions()).request("order", new Add("ann")).await();
    expect(200, "reports", "POST /command", ADD, "Idempotency-Key: visit");
    assertEquals(4, BOOK.on(server.node()).read(new Count()).await());
  }

  @Test
  void aFilterDividesTheKeysOfACallerAmongItsUsers() throws IOException {
    RaftVerticle server = RaftVerticle.create(options(), BOOK.newMachine()).authenticate(Authentication.filter(http -> {
      IdempotencyKey.scope(http, http.request().getHeader("X-User"));
      http.next();
    }));
    vertx.deployVerticle(server).await();
    port = server.actualClientPort();

    for (String user : List.of("ann", "bob", "ann")) {
      expect(200, "shop", "POST /command", ADD, "Idempotency-Key: visit", "X-User: " + user);
    }
    expect(200, "admin", "POST /command", ADD, "Idempotency-Key: visit", "X-User: ann");

    assertEquals(3, BOOK.on(server.node()).read(new Count()).await());
  }

  @Test
  void aChangedRoleEndsOpenStreamsAndAnInvalidFileChangesNothing() throws IOException {
    RaftVerticle server = start(options());
    ServiceClient writer = client("shop", new RaftClientOptions());
    Future.all(Stream.generate(() -> writer.request(new Add("ann"))).limit(50).toList()).await();

    writeRoles(line("shop", "raeder machine"));
    assertThrows(IllegalArgumentException.class, server.reloadSecurity()::await);
    writer.request(new Add("bob")).await();

    writeRoles(line("shop", "reader machine"));
    server.reloadSecurity().await();
    assertEquals(RejectedException.Reason.NOT_ALLOWED,
      assertThrows(RejectedException.class, writer.request(new Add("eve"))::await).reason());
    assertEquals(51, writer.read(new Count()).await());
  }

  @Test
  void noTokenOpensTheRoutesForServers() throws IOException {
    start(options());
    for (String caller : List.of("admin", "shop", "reports", "team")) {
      for (String path : List.of("/exchange", "/batch", "/appendentries", "/requestvote", "/installsnapshot", "/join",
        "/command")) {
        expect(401, caller, "POST " + path, "", OF_SERVER);
      }
    }
  }

  @Test
  void aClientPortHasNoRoutesForServers() throws IOException {
    RaftOptions options = options();
    options.getSecurity().setClientPort(FreePorts.take(1).get(0));
    start(options);
    expect(403, "shop", "POST /exchange", "", OF_SERVER);
    expect(403, "reports", "POST /command", "", OF_SERVER);
    expect(403, "shop", "POST /command", "", OF_SERVER);
  }

  @Test
  void aRoleAppliesToOneGroup() throws IOException {
    RaftGroups groups = RaftGroups.create(options());
    writeRoles(line("shop", "writer a/machine") + line("team", "reader a/kv:*")
      + line("reports", "reader group:ab group:absent") + line("both", "writer a/machine:settings ab/machine"));
    vertx.deployVerticle(groups).await();
    for (String name : List.of("a", "ab")) {
      vertx.deployVerticle(groups.verticle(name, BOOK.newMachine()).machine("settings", KeyValueStateMachine.create())
        .routes((router, node) -> KvRoutes.mount(router, node.machine("settings"), 100))).await();
    }
    port = groups.actualClientPort();

    client("shop", new RaftClientOptions().setGroup("a")).request(new Add("ann")).await();
    expect(404, "team", "GET /groups/a/kv/key", "");
    expect(200, "reports", "POST /groups/ab/query", COUNT);
    expect(404, "reports", "GET /groups/ab/kv/key", "");
    expect(403, "reports", "POST /groups/ab/command", ADD);
    expect(403, "reports", "PUT /groups/ab/kv/key", "");
    expect(403, "reports", "POST /groups/a/query", COUNT);
    // a client must learn that this server lacks its group, and nobody else
    expect(404, "reports", "POST /groups/absent/query", COUNT);
    expect(403, "shop", "POST /groups/absent/query", COUNT);
    // a right in one group does not lend its state machine to another
    expect(403, "both", "POST /groups/a/command", ADD);
    expect(403, "both", "POST /groups/a/command", "", STREAM);
    expect(200, "both", "POST /groups/ab/command", ADD);
    for (String caller : List.of("shop", "team")) {
      for (String request : List.of("GET /groups", "GET /groups/a", "GET /groups/a/backup",
        "POST /groups/ab/command", "POST /groups/a/../ab/command", "GET /groups/ab/kv/key",
        "GET /groups/a/kv/..", "GET /groups/a/kv/%2e", "PUT /groups/a/kv/key")) {
        expect(403, caller, request, "");
      }
      expect(403, caller, "POST /groups/a%2F..%2Fab/command", "");
      expect(401, caller, "POST /groups/a/command", "", OF_SERVER);
      expect(401, caller, "POST /exchange", "", OF_SERVER);
    }
    assertEquals(401, send("GET /groups/a/backup", "", "Authorization: Bearer "));
    assertEquals(401, send("GET /groups/unknown/status", "", "Authorization: Bearer "));
  }

  private String writeRoles(String lines) throws IOException {
    return Files.writeString(folder.resolve("roles"), lines).toString();
  }

  private RaftOptions options() throws IOException {
    RaftOptions options = new RaftOptions().setNodeId("a").setHost(HOST).setPort(0).setRequestTimeout(TIMEOUT_MILLIS)
      .setDataFolder(folder.resolve("a").toString());
    options.getSecurity().setSecretPath(Files.writeString(folder.resolve("servers"), token("servers")).toString())
      .setRolesPath(writeRoles(line("admin", "operator") + line("shop", "writer machine")
        + line("reports", "reader machine") + line("team", "writer kv:team/*")));
    return options;
  }

  private RaftVerticle start(RaftOptions options) {
    RaftVerticle server = RaftVerticle.create(options, BOOK.newMachine())
      .machine("settings", KeyValueStateMachine.create()).routes((router, node) -> {
        KvRoutes.mount(router, node.machine("settings"), 100);
        router.get("/own").handler(RoutingContext::end);
      });
    vertx.deployVerticle(server).await();
    BOOK.on(server.node()).read(new Count()).await();
    port = server.actualClientPort();
    return server;
  }

  private ServiceClient client(String caller, RaftClientOptions options) {
    return RaftClient.create(vertx, options.setServers(List.of(HOST + ":" + port)).setBearerToken(token(caller))
      .setRequestTimeout(TIMEOUT_MILLIS).setAttemptTimeout(TIMEOUT_MILLIS)).service(BOOK);
  }

  private void expect(int status, String caller, String request, String body, String... headers) throws IOException {
    String[] all = Stream.concat(Stream.of("Authorization: Bearer " + token(caller)), Stream.of(headers))
      .toArray(String[]::new);
    assertEquals(status, send(request, body, all), caller + ": " + request + " " + List.of(headers));
  }

  /** Uses a socket, because an HTTP client would reject or correct some of the paths. */
  private int send(String request, String body, String... headers) throws IOException {
    try (Socket socket = new Socket(HOST, port)) {
      socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: " + HOST + "\r\nContent-Length: " + body.length()
        + Stream.of(headers).map("\r\n"::concat).collect(Collectors.joining()) + "\r\n\r\n" + body)
        .getBytes(StandardCharsets.UTF_8));
      String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
        .readLine();
      return Integer.parseInt(line.split(" ")[1]);
    }
  }
}
