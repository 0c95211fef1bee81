package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.transport.wire.WireMessageType;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that share a secret. */
class SecretTest {

  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final String OTHER = "fedcba9876543210fedcba9876543210";

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  /** Referenced here, or the garbage collector would close them. */
  private final List<HttpPeers> held = new ArrayList<>();
  private HttpServer server;

  @TempDir
  private Path folder;

  @BeforeEach
  void serve() throws IOException {
    RaftOptions options = options("server", SECRET);
    server = world.serve(RaftRouter.create(world.vertx, node, options, security(options)).router());
  }

  @AfterEach
  void close() {
    world.close();
  }

  private RaftOptions options(String name, String... secrets) throws IOException {
    Path file = folder.resolve(name);
    Files.write(file, List.of(secrets));
    return new RaftOptions(world.options).setSecurity(new SecurityOptions().setSecretPath(file.toString()));
  }

  private Security security(RaftOptions options) {
    return await(Security.load(world.vertx, options.getSecurity()));
  }

  private Peer peer(RaftOptions options) {
    return peers(options, security(options)).connect(HttpWorld.address(server.actualPort()));
  }

  private HttpPeers peers(RaftOptions options, Security security) {
    HttpPeers peers = HttpPeers.create(world.vertx, options, security);
    held.add(peers);
    return peers;
  }

  @Test
  void serversWithTheSecretAreServed() throws IOException {
    assertTrue(await(peer(options("client", SECRET)).requestVote(HttpWorld.vote(3))).voteGranted());
    assertTrue(await(peer(options("client", SECRET, OTHER)).appendEntries(heartbeat())).success());
    assertEquals(2, node.calls.get());
  }

  private static AppendEntries heartbeat() {
    return new AppendEntries("c1", new ServerId("b", 1), 1, new ServerId("b", 1), 0, 0, List.of(), 0);
  }

  @Test
  void aServerWithAnotherSecretOrNoneIsRefused() throws IOException {
    RaftOptions none = new RaftOptions(world.options);
    for (RaftOptions options : List.of(options("client", OTHER), none)) {
      HttpWorld.awaitFailure(peer(options).requestVote(HttpWorld.vote(3)));
      HttpWorld.awaitFailure(peer(options).appendEntries(heartbeat()));
    }
    assertEquals(0, node.calls.get());
  }

  @Test
  void requestsOfServersNeedTheSecret() {
    for (String path : List.of("/appendentries", "/appendEntries", "/requestvote", "/installsnapshot", "/join",
      "/command", "/exchange")) {
      HttpWorld.Answer answer = world.postBinary(server, path, WireMessageType.REQUEST_VOTE.encode(
        HttpWorld.vote(3)));
      assertEquals(401, answer.status(), path);
      assertEquals("Bearer", answer.headers().get("www-authenticate"), path);
      assertEquals(401, vote(path, "Bearer " + OTHER), path);
      assertEquals(401, vote(path, "Basic " + SECRET), path);
    }
    assertEquals(0, node.calls.get());
  }

  private int vote(String path, String authorization) {
    return world.request(server, HttpMethod.POST, path, request -> request
      .putHeader("content-type", WireCodec.CONTENT_TYPE).putHeader("Authorization", authorization)
      .end(WireMessageType.REQUEST_VOTE.encode(HttpWorld.vote(3)))).status();
  }

  @Test
  void aSingleRequestMaySendTheSecretToo() {
    assertEquals(200, vote("/requestvote", "Bearer " + SECRET));
    assertEquals(1, node.calls.get());
  }

  @Test
  void aSecretIsReplacedWithoutARestart() throws IOException {
    RaftOptions options = options("client", SECRET);
    Security security = security(options);
    assertEquals(false, await(security.reload()));
    options("client", OTHER);
    assertEquals(true, await(security.reload()));
    HttpWorld.awaitFailure(peers(options, security).connect(HttpWorld.address(server.actualPort()))
      .requestVote(HttpWorld.vote(3)));
    options("client", SECRET, OTHER);
    await(security.reload());
    await(peers(options, security).connect(HttpWorld.address(server.actualPort()))
      .requestVote(HttpWorld.vote(3)));
    options("client", "short");
    HttpWorld.awaitFailure(security.reload());
    await(peers(options, security).connect(HttpWorld.address(server.actualPort()))
      .requestVote(HttpWorld.vote(3)));
  }

  @Test
  void optionsWhoseSecretsWereNotLoadedAreRefused() throws IOException {
    RaftOptions options = options("client", SECRET);
    assertThrows(IllegalArgumentException.class, () -> RaftRouter.create(world.vertx, node, options));
    assertThrows(IllegalArgumentException.class, () -> GroupRouter.create(world.vertx, options));
    assertThrows(IllegalArgumentException.class, () -> HttpPeers.create(world.vertx, options));
    HttpWorld.awaitFailure(Security.load(world.vertx, new SecurityOptions().setSecretPath(folder + "/none")));
  }
}
