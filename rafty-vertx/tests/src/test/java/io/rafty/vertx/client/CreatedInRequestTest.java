package io.rafty.vertx.client;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.rafty.vertx.Codec;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.HttpPeers;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.page.ClusterPage;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.shared.RaftMap;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.internal.ContextInternal;
import io.vertx.ext.web.Router;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An object that is created in a request, as a lazy bean is, keeps nothing of that request's context. */
class CreatedInRequestTest {

  /** The contexts on which events were created or decoded. */
  private static final List<Context> DECODERS = new CopyOnWriteArrayList<>();

  record Room(List<String> lines) {
  }

  record Say() implements Command<Integer> {
  }

  record Said(String text) {
    Said {
      Optional.ofNullable(Vertx.currentContext()).ifPresent(DECODERS::add);
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final ContextInternal verticle = (ContextInternal) vertx.getOrCreateContext();
  private final List<Reference<Context>> requests = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private <T> T inRequest(Supplier<T> work) {
    Context request = verticle.duplicate();
    requests.add(new WeakReference<>(request));
    Promise<T> result = Promise.promise();
    request.runOnContext(_ -> Future.succeededFuture().map(_ -> work.get()).onComplete(result));
    return await(result.future());
  }

  private void assertRequestsAreCollected(Object... survivors) {
    until("the contexts of the requests are collected", () -> {
      System.gc();
      return requests.stream().allMatch(request -> request.refersTo(null));
    });
    Reference.reachabilityFence(survivors);
  }

  private RaftVerticle server(StateMachine machine) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
      .setRequestTimeout(Waiting.HANGS), machine).log(InMemoryLog.create());
    await(vertx.deployVerticle(server));
    return server;
  }

  @Test
  void sharedDataCallsBackInTheVerticleAndCompletesFuturesInTheRequest() {
    RaftNode node = server(SharedStateMachine.create()).node();
    RaftSharedData shared = inRequest(() -> RaftSharedData.create(vertx, node));
    RaftMap<String, String> map = await(shared.getAsyncMap("map", Codec.text()));
    Promise<Context> changed = Promise.promise();
    Object watch = inRequest(() -> map.watchAll(0, _ -> changed.tryComplete(Vertx.currentContext())));
    Object job = inRequest(() -> shared.every("job", Duration.ofDays(1), _ -> Future.succeededFuture()));

    assertEquals(true, await(inRequest(() -> {
      Context request = Vertx.currentContext();
      return map.put("key", "value").map(_ -> request.equals(Vertx.currentContext()));
    })));
    // that request has created nothing
    requests.removeLast();

    assertSame(verticle, await(changed.future()));
    assertRequestsAreCollected(shared, watch, job);
  }

  @Test
  void theEventsThatBrowsersShareAreDecodedOutsideTheRequestOfTheFirst() {
    Service<Room, Said> room = Service.create("room", Room.class, Said.class).command(Say.class, (_, _, step) -> {
      step.emit(new Said("hello"));
      return 1;
    });
    ServiceNode<Said> node = room.on(server(room.newMachine()).node());
    Router router = Router.router(vertx);
    router.get("/changes").handler(node::serveChanges);
    int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    await(node.request(new Say()));
    DECODERS.clear();

    HttpClient browser = vertx.createHttpClient();
    browser.request(HttpMethod.GET, port, "127.0.0.1", "/changes?after=0").compose(HttpClientRequest::send)
      .onSuccess(response -> response.exceptionHandler(_ -> { }));
    until("the event is decoded", () -> !DECODERS.isEmpty());

    assertFalse(((ContextInternal) DECODERS.getFirst()).isDuplicate());
    await(browser.close());
  }

  @Test
  void aClientRunsInTheVerticle() {
    int port = server((_, command) -> Future.succeededFuture(command)).actualPort();
    RaftClient client = inRequest(() -> RaftClient.create(vertx, new RaftClientOptions()
      .setServers(List.of("localhost:" + port)).setRequestTimeout(Waiting.HANGS)));

    assertEquals("echo", await(client.request(Buffer.buffer("echo"))).toString());

    assertRequestsAreCollected(client);
  }

  @Test
  void aNodeItsPeersAndItsPageRunInTheVerticle() {
    Promise<Context> applied = Promise.promise();
    RaftOptions options = new RaftOptions().setNodeId("a").setRequestTimeout(Waiting.HANGS);
    RaftNode node = inRequest(() -> RaftNode.create(vertx, options, InMemoryLog.create(), SnapshotStore.none(),
      (_, command) -> {
        applied.complete(Vertx.currentContext());
        return Future.succeededFuture(command);
      }, InProcessPeers.create()));
    HttpPeers peers = inRequest(() -> HttpPeers.create(vertx, options));
    Router router = Router.router(vertx);
    ClusterPage page = inRequest(() -> {
      ClusterPage created = ClusterPage.create(vertx, node);
      created.mount(router, "/cluster");
      return created;
    });

    await(node.start().compose(_ -> node.request(Buffer.buffer("command"))));

    assertSame(verticle, await(applied.future()));
    assertRequestsAreCollected(node, peers, page);
  }
}
