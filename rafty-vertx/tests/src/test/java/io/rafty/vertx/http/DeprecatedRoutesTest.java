package io.rafty.vertx.http;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Codec;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.spi.Peer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs of release af37554 serve and reach nodes with the methods that they had then. */
@SuppressWarnings("deprecation")
class DeprecatedRoutesTest {

  private final HttpWorld world = new HttpWorld();
  private final StubNode node = new StubNode();
  private final Router router = Router.router(world.vertx);

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aGroupWithOneRouterAnswersServersAndClients() {
    GroupRouter groups = GroupRouter.create(world.vertx, world.options);
    HttpServer server = world.serve(groups.router());
    router.route("/*").subRouter(RaftRouter.create(world.vertx, node, world.options).router());

    groups.mount("orders", node, router);

    Peer peer = HttpPeers.create(world.vertx, world.options).group("orders", List.of())
      .connect(HttpWorld.address(server.actualPort()) + "/groups/orders");
    assertTrue(await(peer.requestVote(HttpWorld.vote(1))).voteGranted());
    assertEquals("hello", world.post(server, "/groups/orders/command", "", Buffer.buffer("hello")).body().toString());
    assertTrue(world.send(server, HttpMethod.GET, "/groups", "", Buffer.buffer()).body().toString().contains("orders"));
  }

  @Test
  void aRouteReadsTheIdempotencyKeyAndSendsItToItsNode() {
    router.post("/").handler(context -> IdempotencyKey.request(context, node, Buffer.buffer("pay"))
      .onSuccess(result -> context.end(IdempotencyKey.of(context).orElse("no key") + " gives " + result)));
    HttpServer server = world.serve(router);

    assertEquals("order-17 gives order-17: pay", world.postUnderKey(server, "/", "order-17", "").body().toString());
    assertEquals("no key gives pay", world.post(server, "/", "", Buffer.buffer()).body().toString());
  }

  @Test
  void theClientGateAsksForTheSecret(@TempDir Path folder) throws IOException {
    Path secrets = Files.writeString(folder.resolve("clients"), RouteWorld.SECRET);
    Security security = await(Security.load(world.vertx, new SecurityOptions().setClientSecretPath("" + secrets)));
    router.route().handler(ClientGate.create(security)).handler(context -> context.end("inside"));
    HttpServer server = world.serve(router);

    assertEquals(401, world.post(server, "/", "", Buffer.buffer()).status());
    assertEquals(200, world.request(server, HttpMethod.POST, "/",
      request -> request.putHeader("Authorization", "Bearer " + RouteWorld.SECRET).end()).status());
  }

  @Test
  void aPeerConnectsOverTheClientOfTheApplicationAndLeavesItOpen() {
    HttpServer server = world.serve(node);
    String address = HttpWorld.address(server.actualPort());
    HttpPeer peer = HttpPeer.create(world.vertx, world.client, address, world.options);

    peer.prepare();

    assertEquals(address, peer.address());
    assertTrue(await(peer.requestVote(HttpWorld.vote(1))).voteGranted());
    await(peer.close());
    assertEquals(200, world.post(server, "/command", "", Buffer.buffer("hello")).status());
  }

  @Test
  void anEncodedFailureIsReadAsThatFailure() {
    Buffer bytes = WireCodec.encodeFailure(new RejectedException(Reason.OVERLOADED, "too many"));

    Throwable read = WireCodec.decodeAnswer(MessageKind.REQUEST_VOTE_RESPONSE, bytes).cause();

    assertEquals(Reason.OVERLOADED, ((RejectedException) read).reason());
  }

  @Test
  void aNodePassesABrokenConnectionOnToItsEndpoint() {
    RaftNode plain = (RaftNode) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RaftNode.class},
      (self, method, args) -> method.isDefault() ? InvocationHandler.invokeDefault(self, method, args)
        : method.invoke(node, args));

    plain.disconnected("b");

    assertEquals(List.of("b"), List.copyOf(node.disconnected));
  }

  @Test
  void aTypedNodeKnowsItsNode() {
    assertSame(node, node.typed(Codec.text(), Codec.text()).node());
  }
}
