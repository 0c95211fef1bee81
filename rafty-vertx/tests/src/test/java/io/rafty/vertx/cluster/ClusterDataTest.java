package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ExpectSevere;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.cluster.ClusterException.Reason;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.SharedDataException;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.tool.Program;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shared data through real managers, with sockets and files. {@code DataGroupTest} has the faults. */
class ClusterDataTest {

  /** Remembers where it was decoded. */
  public static final class Probe implements ClusterSerializable {

    private Thread decodedOn;

    @Override
    public void writeToBuffer(Buffer buffer) {
    }

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      decodedOn = Thread.currentThread();
      return position;
    }
  }

  private final RaftClusterOptions options = new RaftClusterOptions().setHost("127.0.0.1").setExpectedNodes(2)
    .setSharedData(new SharedDataOptions().setMaxValueBytes(2 << 20).setLeaseMillis(600_000));
  private final List<Vertx> running = new ArrayList<>();
  private List<Integer> ports;

  @BeforeEach
  void takeNewAddresses() throws IOException {
    ports = FreePorts.take(3);
  }

  /** Lists only the nodes that a test starts, because new nodes wait for a listed node that is missing. */
  private void listPeers(int from, int to) {
    options.setPeers(ports.subList(from, to).stream().map(port -> "127.0.0.1:" + port).toList());
  }

  @AfterEach
  void stopAll() {
    await(Future.join(running.stream().map(Vertx::close).toList()));
    running.clear();
  }

  private Future<Vertx> node(int port, String folder) {
    return Vertx.builder().with(new VertxOptions().setEventLoopPoolSize(1))
      .withClusterManager(RaftClusterManager.create(options.setPort(ports.get(port)).setDataFolder(folder)))
      .buildClustered();
  }

  private void start(Object... folders) {
    listPeers(0, folders.length);
    IntStream.range(0, folders.length).mapToObj(i -> node(i, folders[i].toString())).toList()
      .forEach(starting -> running.add(await(starting)));
  }

  private AsyncMap<Object, Object> map(int node) {
    return await(running.get(node).sharedData().getAsyncMap("map"));
  }

  @Test
  void valuesAreComparedByEqualsAndDecodedByTheCaller() {
    start("", "");
    await(map(0).put("json", JsonObject.of("a", 1, "b", 2)));
    assertFalse(await(map(1).replaceIfPresent("json", JsonObject.of("a", 1), "other")));
    assertTrue(await(map(1).replaceIfPresent("json", JsonObject.of("b", 2, "a", 1), List.of(1))));
    assertTrue(await(map(0).removeIfPresent("json", new ArrayList<>(List.of(1)))));
    AsyncMap<Object, Object> map = map(1);
    await(map.put("probe", new Probe()));
    assertTrue(await(Future.<Boolean>future(same -> running.get(1).runOnContext(hop -> {
      Thread caller = Thread.currentThread();
      map.get("probe").map(probe -> ((Probe) probe).decodedOn == caller && Thread.currentThread() == caller)
        .onComplete(same);
    }))));
  }

  @Test
  void aMapOfManyPagesIsReadWholeAndDecodedByTheCaller() {
    start("", "");
    AsyncMap<Object, Object> map = map(0);
    List<String> keys = IntStream.range(0, 100).mapToObj(i -> "k".repeat(3_000) + i).toList();
    await(Future.all(keys.stream().map(key -> map.put(key, new Probe())).toList()));

    assertEquals(Set.copyOf(keys), await(map.keys()));
    assertEquals(Set.copyOf(keys), await(map.entries()).keySet());
    assertEquals(keys.size(), await(Future.<Long>future(here -> running.get(0).runOnContext(hop -> {
      Thread caller = Thread.currentThread();
      map.values().map(all -> all.stream().filter(probe -> ((Probe) probe).decodedOn == caller).count())
        .onComplete(here);
    }))));
  }

  @Test
  @Tag("full")
  void twoNodesKeepTheLargestValuesThroughARollingRestart() {
    start("", "");
    String large = "v".repeat((2 << 20) - 1);
    await(map(0).put("key", large));
    for (int i = 0; i < 2; i++) {
      await(running.get(i).close());
      running.set(i, await(node(i, "")));
      assertTrue(await(map(i).replaceIfPresent("key", large, large)));
    }
    assertTrue(assertThrows(IllegalArgumentException.class, () -> await(map(0).put("key", large + "v"))).getMessage()
      .contains("maxValueBytes"));
  }

  @Test
  @Tag("full")
  void aLockNamesItsHolderAndGoesWithItsNode() {
    start("", "");
    AsyncMap<Object, Object> map = map(0);
    FencedLock first = (FencedLock) await(running.get(0).sharedData().getLock("lock"));
    String why = assertThrows(SharedDataException.class,
      () -> await(running.get(1).sharedData().getLockWithTimeout("lock", 0))).getMessage();
    assertTrue(why.contains(":" + ports.get(0) + "' with token " + first.token()), why);
    await(running.get(0).close());
    assertTrue(first.lost().isComplete() && !first.isHeld());
    assertTrue(((FencedLock) await(running.get(1).sharedData().getLock("lock"))).token() > first.token());
    assertEquals(Reason.LEFT, assertThrows(ClusterException.class, () -> await(map.get("key"))).reason());
    first.release();
  }

  @Test
  @Tag("full")
  void foldersSurviveAFullStopWithNewAddressesAndAnEmptyOneAmongThem(@TempDir Path disk) throws IOException {
    start(disk.resolve("a"), disk.resolve("b"));
    await(map(0).put("key", "value"));
    stopAll();
    takeNewAddresses();
    start(disk.resolve("empty"), disk.resolve("b"), disk.resolve("a"));
    for (int i = 0; i < 3; i++) {
      assertEquals("value", await(map(i).get("key")));
    }
  }

  @Test
  @ExpectSevere("Failed to initialize clustered Vert.x")
  void aNodeWithTheFolderOfAnotherClusterDoesNotStart(@TempDir Path disk) {
    options.setExpectedNodes(1);
    for (String folder : List.of("old", "new")) {
      stopAll();
      start(disk.resolve(folder));
      await(map(0).put("key", folder));
    }
    assertEquals(Reason.DATA_FOLDER,
      assertThrows(ClusterException.class, () -> await(node(1, disk.resolve("old").toString()))).reason());
    assertEquals("new", await(map(0).get("key")));
  }

  @Test
  @ExpectSevere("Failed to initialize clustered Vert.x")
  @Tag("full")
  void aCopiedFolderIsRetiredUntilAnOperatorChoosesIt(@TempDir Path disk) throws IOException {
    Path original = disk.resolve("original");
    Path clone = disk.resolve("clone");
    options.setExpectedNodes(1);
    start(original);
    await(map(0).put("key", "original"));
    stopAll();
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.toList()) {
        Files.copy(file, clone.resolve(original.relativize(file)));
      }
    }
    listPeers(1, 2);
    running.add(await(node(1, clone.toString())));
    await(map(0).put("key", "clone"));
    listPeers(0, 2);

    // A clone that responds too late for the roll call is no rival, so the original must outwait a stalled machine.
    long usualTimeout = options.getNodeTimeout();
    options.setNodeTimeout(20 * usualTimeout).setJoinTimeout(Waiting.HANGS);
    for (int attempt = 0; attempt < 2; attempt++) {
      ClusterException refused = assertThrows(ClusterException.class, () -> await(node(0, original.toString())));
      assertEquals(Reason.DATA_FOLDER, refused.reason());
      assertTrue(refused.getMessage().contains("127.0.0.1:" + ports.get(1)), refused::getMessage);
      stopAll();
    }

    options.setNodeTimeout(usualTimeout);
    Files.delete(original.resolve("retired.txt"));
    start(original);
    assertEquals("original", await(map(0).get("key")));
  }

  @Test
  @Tag("full")
  void theLastFolderCanBeRecovered(@TempDir Path disk) {
    Path last = disk.resolve("last");
    start(last, disk.resolve("lost"));
    await(map(0).put("key", "value"));
    stopAll();
    String survivor = Program.run("recover", last, "--dry-run", "--offline").out().trim();
    Program recovery = Program.run("recover", last, "--offline", "--survivors", survivor, "--accept-data-loss",
      "--reason", "fire");
    assertEquals(0, recovery.code(), recovery::toString);
    start(last, disk.resolve("empty"));
    assertEquals("value", await(map(1).get("key")));
  }
}
