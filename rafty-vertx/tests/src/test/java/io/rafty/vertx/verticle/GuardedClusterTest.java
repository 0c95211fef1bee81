package io.rafty.vertx.verticle;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static io.rafty.vertx.verticle.GuardedServers.HOST;
import static io.rafty.vertx.verticle.GuardedServers.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.TypedStateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.rafty.vertx.http.Authentication;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.http.Security;
import io.rafty.vertx.message.RequestVote;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An attacker at the shared port of servers and clients, which need different secrets. */
class GuardedClusterTest {

  private static final String BINARY = "application/x-rafty";
  private static final String SERVERS = "the-secret-of-servers,-which-is-long";
  private static final String CLIENTS = "the-secret-of-clients,-which-is-long";
  private static final String OPERATORS = "the-secret-of-operators,-very-long-";
  private static final String LATER = "another-secret-of-clients,-long,-too";
  private static final int CONNECTIONS = 12;
  private static final long IDLE = 100;

  @TempDir
  private static Path folder;
  private static GuardedServers cluster;
  private static WebClient client;
  private static NetClient sockets;

  private static SecurityOptions security(int number) {
    return new SecurityOptions().setSecretPath(folder.resolve("servers").toString())
      .setClientSecretPath(folder.resolve("clients" + number).toString())
      .setOperatorSecretPath(number == 2 ? folder.resolve("operators").toString() : "").setMaxHeaderBytes(1024)
      .setMaxConnections(CONNECTIONS).setIdleTimeout(number == 0 ? IDLE : 0);
  }

  @BeforeAll
  static void start() throws IOException {
    Files.writeString(folder.resolve("servers"), SERVERS + "\n");
    Files.writeString(folder.resolve("operators"), OPERATORS + "\n");
    for (int number = 0; number < GuardedServers.SERVERS; number++) {
      Files.writeString(folder.resolve("clients" + number), CLIENTS + "\n");
    }
    cluster = new GuardedServers(folder, GuardedClusterTest::security);
    // otherwise a request could reuse a connection just when the server closes it as idle
    client = WebClient.create(cluster.vertx, new WebClientOptions().setKeepAlive(false));
    sockets = cluster.vertx.createNetClient();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static int ask(int port, HttpMethod method, String path, String type, String authorization) {
    var request = client.request(method, port, HOST, path).putHeader("content-type", type);
    if (!authorization.isEmpty()) {
      request.putHeader("Authorization", authorization);
    }
    int status = 503;
    while (status == 503) {
      status = await((method == HttpMethod.GET ? request.send() : request.sendBuffer(Buffer.buffer("x"))))
        .statusCode();
    }
    return status;
  }

  @Test
  void requestsOfServersNeedTheirSecret() {
    assertTrue(cluster.agree());
    for (String path : List.of("/exchange", "/appendentries", "/requestvote", "/installsnapshot", "/join",
      "/command")) {
      for (String secret : List.of("", "Bearer " + SERVERS + "x", "Bearer " + CLIENTS, "Basic " + SERVERS)) {
        assertEquals(401, ask(cluster.ports.get(1), HttpMethod.POST, path, BINARY, secret), path + " " + secret);
      }
    }
    assertTrue(cluster.agree());
    cluster.assertUnharmed();
  }

  @Test
  void operatorsMayHaveASecretThatClientsDoNotKnow() {
    int port = cluster.ports.get(2);
    for (String path : List.of("/members", "/leader", "/skip")) {
      assertEquals(401, ask(port, HttpMethod.POST, path, "application/json", "Bearer " + CLIENTS), path);
      assertEquals(400, ask(port, HttpMethod.POST, path, "application/json", "Bearer " + OPERATORS), path);
    }
    assertEquals(401, ask(port, HttpMethod.DELETE, "/members/x", "application/json", "Bearer " + CLIENTS));
    assertEquals(401, ask(port, HttpMethod.GET, "/backup", "", "Bearer " + CLIENTS));
    assertEquals(200, ask(port, HttpMethod.GET, "/members", "", "Bearer " + CLIENTS));
    for (String secret : List.of(CLIENTS, OPERATORS)) {
      assertEquals(200, ask(port, HttpMethod.POST, "/command", "text/plain", "Bearer " + secret));
    }
  }

  @Test
  void clientsAndOperatorsNeedTheirOwnSecret() throws IOException {
    int port = cluster.ports.get(1);
    for (String secret : List.of("", "Bearer", "Bearer ", "Bearer " + SERVERS, CLIENTS, "Basic " + CLIENTS,
      "Bearer " + CLIENTS + "x")) {
      for (String path : List.of("/command", "/query", "/members", "/leader", "/skip", "/snapshot")) {
        assertEquals(401, ask(port, HttpMethod.POST, path, "text/plain", secret), path + " " + secret);
      }
      for (String path : List.of("/status", "/members", "/backup")) {
        assertEquals(401, ask(port, HttpMethod.GET, path, "text/plain", secret), path + " " + secret);
      }
    }
    assertEquals(200, ask(port, HttpMethod.POST, "/command", "text/plain", "Bearer " + CLIENTS));
    assertEquals(200, ask(port, HttpMethod.GET, "/status", "text/plain", "bearer  " + CLIENTS));
    RaftClient outside = RaftClient.create(cluster.vertx, new RaftClientOptions().setBearerToken(CLIENTS)
      .setServers(List.of(HOST + ":" + port)));
    assertEquals("hi!", await(outside.typed(Codec.text(), Codec.text()).request("hi")));
    await(outside.close());
    Files.writeString(folder.resolve("clients1"), LATER + "\n");
    assertTrue(await(cluster.servers.get(1).reloadSecurity()));
    assertEquals(401, ask(port, HttpMethod.GET, "/status", "text/plain", "Bearer " + CLIENTS));
    assertEquals(200, ask(port, HttpMethod.GET, "/status", "text/plain", "Bearer " + LATER));
    Files.writeString(folder.resolve("clients1"), CLIENTS + "\n");
    assertTrue(await(cluster.servers.get(1).reloadSecurity()));
  }

  @Test
  void raftClientsSendTheSecretAsTokenOrAreRejectedAtOnce() {
    RaftClientOptions options = new RaftClientOptions().setRequestTimeout(Waiting.HANGS)
      .setServers(List.of(HOST + ":" + cluster.ports.get(2)));
    RaftClient friend = RaftClient.create(cluster.vertx, options.setBearerToken(CLIENTS));
    assertEquals("x!", await(friend.request(Buffer.buffer("x"))).toString());
    RaftClient stranger = RaftClient.create(cluster.vertx, options.setBearerToken("a-guess"));
    assertEquals(RejectedException.Reason.NOT_ALLOWED,
      ((RejectedException) failure(stranger.request(Buffer.buffer("x")))).reason());
    await(friend.close());
    await(stranger.close());
  }

  /** A connection of an attacker, and what it has received when it is closed. */
  private record Attack(NetSocket socket, Future<String> answered) {

    static Attack open(int port) {
      Promise<Attack> opened = Promise.promise();
      cluster.vertx.runOnContext(start -> sockets.connect(port, HOST).map(socket -> {
        Promise<String> closed = Promise.promise();
        Buffer answer = Buffer.buffer();
        socket.exceptionHandler(lost -> { }).handler(answer::appendBuffer)
          .closeHandler(end -> closed.complete(answer.toString()));
        return new Attack(socket, closed.future());
      }).onComplete(opened));
      return await(opened.future());
    }
  }

  /** A stalled machine disturbs one round. If the server closed connections of servers, too, every round would fail. */
  @Test
  void slowRequestsAreClosedWhileServersStayConnected() {
    until("a round in which no server loses the leader", () -> {
      assertTrue(cluster.agree());
      long term = cluster.state(0).term();
      assertSlowRequestsAreClosed();
      assertTrue(cluster.agree());
      return cluster.state(0).term() == term;
    });
  }

  private static void assertSlowRequestsAreClosed() {
    Attack silent = Attack.open(cluster.ports.get(0));
    Attack slowHead = Attack.open(cluster.ports.get(0));
    slowHead.socket.write("GET /status HTTP/1.1\r\nHost: h\r\n");
    Attack slowBody = Attack.open(cluster.ports.get(0));
    slowBody.socket.write("POST /command HTTP/1.1\r\nHost: h\r\nContent-Length: 100\r\nAuthorization: Bearer " + CLIENTS
      + "\r\n\r\n");
    long trickle = cluster.vertx.setPeriodic(IDLE / 5, tick -> {
      slowHead.socket.write("a");
      slowBody.socket.write("a");
    });
    assertEquals("", await(silent.answered));
    assertEquals("", await(slowHead.answered));
    assertEquals("", await(slowBody.answered));
    until("a quick request is answered, and its connection closed when it is idle", () -> {
      Attack quick = Attack.open(cluster.ports.get(0));
      quick.socket.write("GET /status HTTP/1.1\r\nHost: h\r\n\r\n");
      return await(quick.answered).contains("401");
    });
    cluster.vertx.cancelTimer(trickle);
  }

  @Test
  void connectionsBeyondTheLimitAreRefused() {
    int port = cluster.ports.get(2);
    List<Attack> attacks = new ArrayList<>();
    for (int number = 0; number < CONNECTIONS; number++) {
      attacks.add(Attack.open(port));
    }
    Attack oneMore = Attack.open(port);
    oneMore.socket.write("GET /status HTTP/1.1\r\nHost: h\r\n\r\n");
    assertTrue(await(oneMore.answered).startsWith("HTTP/1.1 503"), "refused and closed");
    assertTrue(cluster.agree());
    attacks.forEach(attack -> await(attack.socket.close()));
    // the server may notice that a little later
    while (await(client.get(port, HOST, "/status").putHeader("Authorization", "Bearer " + CLIENTS).send()
      .transform(end -> Future.succeededFuture(end.failed() ? 0 : end.result().statusCode()))) != 200) {
      assertTrue(cluster.agree());
    }
  }

  @Test
  void aServerCanConnectWhenClientsHaveTakenAllConnections() {
    int port = cluster.ports.get(2);
    List<Attack> attacks = new ArrayList<>();
    for (int number = 0; number < 2 * CONNECTIONS; number++) {
      attacks.add(Attack.open(port));
    }
    HttpPeers peers = HttpPeers.create(cluster.vertx, new RaftOptions().setNodeId("x").setSecurity(security(1))
      .setMaxElectionTimeout(Waiting.HANGS), await(Security.load(cluster.vertx, security(1))));
    Throwable understood = failure(peers.connect(HOST + ":" + port).requestVote(new RequestVote("another",
      new ServerId("b", 1), GuardedServers.TERM_OF_ATTACKERS, new ServerId("b", 1), 1, 1, false)));
    assertTrue(understood.getMessage().contains("belongs to cluster"), understood::toString);
    await(peers.close());
    attacks.forEach(attack -> await(attack.socket.close().otherwiseEmpty()));
  }

  @Test
  @Tag("full")
  void anIdleExchangeIsClosed() {
    RaftVerticle quiet = RaftVerticle.create(single("quiet").setMinElectionTimeout(10).setMaxElectionTimeout(20)
      .setHeartbeatInterval(5).setRequestTimeout(50).setSecurity(new SecurityOptions().setIdleTimeout(IDLE)),
      TypedStateMachine.create(Codec.text(), Codec.text(), text -> text));
    await(cluster.vertx.deployVerticle(quiet));
    String exchange = "POST /exchange HTTP/1.1\r\nHost: h\r\nContent-Type: " + BINARY
      + "\r\nX-Raft-Version: 3\r\nTransfer-Encoding: chunked\r\n\r\n";
    until("a round in which the machine does not stall", () -> {
      Attack talking = Attack.open(quiet.actualPort());
      talking.socket.write(exchange + "4\r\n\0\0\u0010\0\r\n");
      long more = cluster.vertx.setPeriodic(IDLE / 5, tick -> talking.socket.write("1\r\n\0\r\n"));
      Attack silent = Attack.open(quiet.actualPort());
      silent.socket.write(exchange);
      assertTrue(await(silent.answered).startsWith("HTTP/1.1 200"), "the exchange had begun");
      cluster.vertx.cancelTimer(more);
      return !talking.answered.isComplete();
    });
  }

  @Test
  void aHundredPipelinedRequestsAreAllAnswered() {
    int requests = 100;
    Attack eager = Attack.open(cluster.ports.get(1));
    eager.socket.write("GET /status HTTP/1.1\r\nHost: h\r\n\r\n".repeat(requests)
      + "GET /status HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
    assertEquals(requests + 1, await(eager.answered).split("HTTP/1.1 401", -1).length - 1);
  }

  /** Otherwise a server would parse all of them, and hold an answer to each. */
  @Test
  void aClientThatPipelinesThousandsOfRequestsIsDisconnected() {
    Attack greedy = Attack.open(cluster.ports.get(1));
    greedy.socket.write("GET /status HTTP/1.1\r\nHost: h\r\n\r\n".repeat(20_000));
    assertTrue(await(greedy.answered).split("HTTP/1.1 401", -1).length < 20_000);
    assertTrue(cluster.agree());
  }

  @Test
  void aHeadThatIsTooLargeIsRefused() {
    Attack head = Attack.open(cluster.ports.get(1));
    head.socket.write("GET /status HTTP/1.1\r\nHost: h\r\nX: " + "x".repeat(2000) + "\r\n\r\n");
    assertTrue(await(head.answered).contains("431"));
    Attack endless = Attack.open(cluster.ports.get(1));
    endless.socket.write("GET /" + "x".repeat(5000));
    assertTrue(await(endless.answered).contains("414"));
  }

  private static RaftOptions single(String name) {
    return new RaftOptions().setNodeId(name).setHost(HOST).setPort(0).setDataFolder(folder.resolve(name).toString());
  }

  @Test
  void aHandlerOfTheApplicationAuthenticatesItsClients() {
    RaftVerticle open = RaftVerticle.create(single("open"), TypedStateMachine.create(Codec.text(), Codec.text(),
      text -> text)).authenticate(Authentication.login(context -> context.fail(403)));
    Throwable refused = failure(cluster.vertx.deployVerticle(open));
    assertTrue(refused.getMessage().contains("clientPort"), refused::getMessage);
    failure(cluster.vertx.deployVerticle(RaftGroups.create(single("open"))
      .authenticate(Authentication.login(context -> context.fail(403)))));

    RaftOptions options = single("apart").setSecurity(new SecurityOptions().setClientPort(0));
    RaftVerticle apart = RaftVerticle.create(options, TypedStateMachine.create(Codec.text(), Codec.text(),
      text -> text)).authenticate(Authentication.login(context -> {
        if (context.request().getHeader("X-Who") == null) {
          context.response().setStatusCode(403).end();
        } else {
          Authentication.admit(context);
          context.next();
        }
      })).routes((router, node) -> router.get("/mine").handler(context -> context.end("mine")));
    await(cluster.vertx.deployVerticle(apart));
    assertFalse(apart.actualPort() == apart.actualClientPort());
    for (String path : List.of("/status", "/members", "/mine")) {
      assertEquals(403, ask(apart.actualClientPort(), HttpMethod.GET, path, "text/plain", ""), path);
      assertEquals(404, ask(apart.actualPort(), HttpMethod.GET, path, "text/plain", ""), path);
      assertEquals(200, await(client.get(apart.actualClientPort(), HOST, path).putHeader("X-Who", "me").send())
        .statusCode(), path);
    }
  }

  @Test
  @Tag("full")
  void groupsNeedTheSameSecretsAsASingleNode() {
    RaftOptions options = single("groups").setSecurity(security(1).setClientPort(0));
    RaftGroups groups = RaftGroups.create(options);
    await(cluster.vertx.deployVerticle(groups));
    RaftVerticle orders = groups.verticle("orders", TypedStateMachine.create(Codec.text(), Codec.text(), text -> text));
    await(cluster.vertx.deployVerticle(orders));
    until("the node leads its group", () -> orders.node().state().isLeader());
    int peers = groups.actualPort();
    int clients = groups.actualClientPort();
    String good = "Bearer " + CLIENTS;
    for (String path : List.of("/groups", "/groups/orders/status")) {
      assertEquals(401, ask(clients, HttpMethod.GET, path, "text/plain", ""), path);
      assertEquals(200, ask(clients, HttpMethod.GET, path, "text/plain", good), path);
      assertEquals(404, ask(peers, HttpMethod.GET, path, "text/plain", good), path);
    }
    assertEquals(200, ask(clients, HttpMethod.POST, "/groups/orders/command", "text/plain", good));
    for (String path : List.of("/exchange", "/groups/orders/exchange", "/groups/orders/command",
      "/groups/orders/appendentries", "/groups/orders/join")) {
      assertEquals(401, ask(peers, HttpMethod.POST, path, BINARY, good), path);
      assertEquals(404, ask(clients, HttpMethod.POST, path, BINARY, good), path);
    }
    assertFalse(await(groups.reloadSecurity()));
    assertFalse(await(orders.reloadSecurity()));
  }
}
