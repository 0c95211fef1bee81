package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.cluster.HaNodes.Node;
import io.rafty.vertx.cluster.internal.vertx.Sidecar;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads of a manager, from the ServiceLoader to the last call after it has left. */
class ManagerLifecycleTest {

  private static final long NODE_TIMEOUT = 10_000;
  private static final String CONFIG = "rafty.cluster.config";

  private final Set<Thread> before = Thread.getAllStackTraces().keySet();

  @AfterEach
  void noThreadIsLeft() {
    System.clearProperty(CONFIG);
    until("all threads have ended", () -> newThreads().isEmpty());
  }

  private List<String> newThreads() {
    return Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread)).map(Thread::getName)
      .filter(name -> name.matches("(vert|rafty).*")).toList();
  }

  @Test
  @ExpectSevere("Failed to initialize clustered Vert.x")
  @Tag("full")
  void theServiceLoaderStartsNothingAndOnlyAJoinReadsTheFile(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.json"), "{\"prot\": 1}");
    System.setProperty(CONFIG, file.toString());
    assertFalse(new RaftClusterManager().isActive());
    assertEquals(List.of(), newThreads());
    await(Vertx.vertx().close());

    String why = assertThrows(IllegalArgumentException.class, () -> await(Vertx.builder().buildClustered()))
      .getMessage();
    assertTrue(why.contains(file.toString()) && why.contains("prot"), why);

    int port = FreePorts.take(1).get(0);
    Files.writeString(file, JsonObject.of("port", port, "loopbackPorts", 1).encode());
    VertxInternal vertx = (VertxInternal) await(Vertx.builder().buildClustered());
    assertEquals("127.0.0.1:" + port,
      await(((RaftClusterManager) vertx.clusterManager()).overview()).nodes().get(0).address());
    await(vertx.close());
  }

  @Test
  @ExpectSevere("Failed to initialize clustered Vert.x")
  void aJoinEndsWhenItTimesOutOrTheNodeLeavesOrThePortIsTaken() throws IOException {
    RaftClusterOptions lonely = new HaNodes(NODE_TIMEOUT).options().setExpectedNodes(2);
    lonely.setPeers(List.of(lonely.getPeers().get(0), "127.0.0.1:" + FreePorts.take(1).get(0)));
    RaftClusterManager manager = RaftClusterManager.create(lonely);
    Future<Vertx> joining = Vertx.builder().withClusterManager(manager).buildClustered();
    await(Future.<Void>future(manager::leave));
    assertEquals(Reason.LEFT, reason(joining));

    assertEquals(Reason.NOT_JOINED, reason(start(lonely.setJoinTimeout(1))));

    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      assertThrows(IOException.class,
        () -> await(start(new RaftClusterOptions().setPort(taken.getLocalPort()).setLoopbackPorts(1))));
    }
  }

  @Test
  @Tag("full")
  void everyCallEndsWhileTheNodeLeavesTwice() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node other = nodes.start();
      RaftClusterManager manager = nodes.start().manager;
      await(other.vertx.sharedData().getLock("held"));
      Future<Void> endless = Future.future(end -> manager.call(node -> Promise.<Void>promise().future(), end));
      List<Future<?>> calls = new ArrayList<>(everyCall(manager));

      Future<?> left = Future.all(Future.<Void>future(manager::leave), Future.<Void>future(manager::leave));
      until("it has left", () -> calls.addAll(everyCall(manager)) && left.succeeded());
      calls.addAll(everyCall(manager));

      await(Future.join(calls).otherwiseEmpty());
      assertEquals(Reason.LEFT, reason(endless));
      assertEquals(Reason.LEFT, assertThrows(ClusterException.class, () -> manager.getSyncMap("m").put(1, 2)).reason());
      await(Future.<Void>future(end -> manager.removeRegistration("a", new RegistrationInfo("n", 1, false), end)));
    }
  }

  @Test
  @Tag("full")
  void onlyAClosingNodeDoesNotWaitForAFloodOfRemovals() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node other = nodes.start();
      Node node = nodes.start();
      List<MessageConsumer<Object>> consumers = IntStream.range(0, 1002)
        .mapToObj(number -> node.vertx.eventBus().consumer("a" + number, message -> { })).toList();
      consumers.forEach(consumer -> await(consumer.completion()));
      Promise<Void> stopped = Promise.promise();
      ((VertxInternal) node.vertx).addCloseHook(done -> stopped.future().onComplete(done));
      node.freeze();

      List<Future<Void>> early = consumers.stream().limit(1001).map(MessageConsumer::unregister).toList();
      Future<Void> closed = node.vertx.close();
      await(consumers.get(1001).unregister());
      boolean tooSoon = early.stream().anyMatch(Future::isComplete);
      node.thaw();
      stopped.complete();
      await(closed);

      assertFalse(tooSoon, "a removal has succeeded before the cluster had it");
      assertEquals(List.of(),
        await(Future.<List<RegistrationInfo>>future(end -> other.manager.getRegistrations("a1001", end))));
    }
  }

  private static List<Future<?>> everyCall(RaftClusterManager manager) {
    RegistrationInfo info = new RegistrationInfo(manager.getNodeId(), 1, false);
    return List.of(manager.overview(),
      Future.<Void>future(end -> manager.addRegistration("a", info, end)),
      Future.<Void>future(end -> manager.removeRegistration("a", info, end)),
      Future.<List<RegistrationInfo>>future(end -> manager.getRegistrations("b", end)),
      Future.<NodeInfo>future(end -> manager.getNodeInfo("unknown", end)),
      Future.<Counter>future(end -> manager.getCounter("c", end)).compose(Counter::incrementAndGet),
      Future.<Lock>future(end -> manager.getLockWithTimeout("held", Waiting.HANGS, end)));
  }

  @Test
  @Tag("full")
  void aBlockedListenerHoldsUpNeitherRaftNorFailoverAndSeesTheNodesOfItsEvent() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node first = nodes.start();
      CompletableFuture<Void> released = new CompletableFuture<>();
      List<List<String>> seen = new CopyOnWriteArrayList<>();
      first.manager.nodeListener(new NodeListener() {
        @Override
        public void nodeAdded(String id) {
          released.join();
          seen.add(first.manager.getNodes());
        }

        @Override
        public void nodeLeft(String id) {
          seen.add(first.manager.getNodes());
        }
      });
      Node second = nodes.start();
      second.manager.getSyncMap("m").put("key", 7);
      await(second.deploy("a"));
      await(second.kill());
      nodes.untilRunning("a@0");
      assertEquals(Map.of("key", 7), first.manager.getSyncMap("m"));

      released.complete(null);
      until("both events have arrived", () -> seen.size() == 2);
      String id = first.manager.getNodeId();
      assertEquals(List.of(List.of(id, second.manager.getNodeId()), List.of(id)), seen);
    }
  }

  @Test
  @Tag("full")
  void answersArriveOnThreadsOfTheApplication() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Node node = nodes.start();
      node.freeze();
      List<Future<Vertx>> owners = everyCall(node.manager).stream()
        .map(call -> call.transform(end -> Future.succeededFuture(Vertx.currentContext().owner()))).toList();
      node.thaw();
      owners.forEach(owner -> assertSame(node.vertx, await(owner)));
    }
  }

  /** A cache of its own would be in the temporary folder, which a container may not be allowed to write to. */
  @Test
  void theManagerUsesTheFileCacheOfTheApplicationAndLeavesItOpen() {
    String inJar = "META-INF/vertx/vertx-version.txt";
    VertxInternal application = (VertxInternal) Vertx.vertx();
    Sidecar sidecar = new Sidecar(application);
    File ours = ((VertxInternal) sidecar.vertx()).fileResolver().resolve(inJar);
    File theirs = application.fileResolver().resolve(inJar);
    await(sidecar.close());
    boolean kept = theirs.exists();
    await(application.close());
    assertEquals(theirs, ours);
    assertTrue(kept);
  }

  @Test
  @Tag("full")
  void aSyncMapFindsEqualKeysAndCanBeCleared() throws IOException {
    try (HaNodes nodes = new HaNodes(NODE_TIMEOUT)) {
      Map<Object, Object> map = nodes.start().manager.getSyncMap("m");
      map.put(JsonObject.of("a", 1, "b", 2), "value");
      assertEquals("value", map.get(JsonObject.of("b", 2, "a", 1)));
      map.clear();
      assertEquals(Map.of(), map);
    }
  }

  private static Future<Vertx> start(RaftClusterOptions options) {
    return Vertx.builder().withClusterManager(RaftClusterManager.create(options)).buildClustered();
  }

  private static Reason reason(Future<?> failing) {
    return assertThrows(ClusterException.class, () -> await(failing)).reason();
  }
}
