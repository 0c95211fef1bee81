package io.rafty.vertx.cluster;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.shareddata.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The data folder of a cluster manager heals like that of any server. */
@Tag("full")
class RepairedFolderTest {

  private static final String HERE = "127.0.0.1";
  private static final String ENTRIES = "0000000000000000001.log";

  @RegisterExtension
  final ManagedNodes nodes = new ManagedNodes();

  @TempDir
  private Path folder;
  private List<Integer> ports;

  private Future<Vertx> start(int node) {
    return nodes.starting(new RaftClusterOptions().setHost(HERE).setPort(ports.get(node))
      .setPeers(ports.stream().map(port -> HERE + ":" + port).toList())
      .setDataFolder(folder.resolve("data" + node).toString()), new VertxOptions());
  }

  private static long visits(Vertx node) {
    return Waiting.answer(() -> node.sharedData().getCounter("visits").compose(Counter::get));
  }

  @Test
  void aNodeWithoutItsHardStateGetsTheSharedDataAgain() throws IOException {
    ports = FreePorts.take(3);
    List<Vertx> all = IntStream.range(0, 3).mapToObj(this::start).toList().stream().map(Waiting::await).toList();
    await(all.get(0).sharedData().getCounter("visits").compose(visits -> visits.addAndGet(7)));
    Path data = folder.resolve("data2");
    until("the last node has a copy", () -> Files.exists(data.resolve(ENTRIES)));
    assertEquals(7, visits(all.get(2)));
    await(all.get(2).close());
    Files.delete(data.resolve("hard-state"));
    Files.delete(data.resolve("hard-state-copy"));

    Vertx repaired = await(start(2));
    until("it has a new log", () -> Files.exists(data.resolve("hard-state")));
    assertEquals(7, visits(repaired));
    assertTrue(Files.exists(data.resolve("aside-1").resolve(ENTRIES)));
  }
}
