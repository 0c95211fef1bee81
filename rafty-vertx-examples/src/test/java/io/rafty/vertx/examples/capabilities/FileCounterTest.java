package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's example of a state on disk. */
class FileCounterTest {

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void noCommandIsLostOrRepeatedAfterARestartOrARestore(@TempDir Path folder) throws IOException {
    assertEquals("1", startAndCount(folder));
    assertEquals("2", startAndCount(folder));
    Files.delete(folder.resolve("count"));
    assertEquals("3", startAndCount(folder));
  }

  private String startAndCount(Path folder) {
    RaftVerticle server = RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0).setRequestTimeout(240_000)
      .setDataFolder(folder.resolve("data").toString()), new FileCounter(vertx, folder.resolve("count")));
    String deployment = vertx.deployVerticle(server).await();
    String count = server.node().request(Buffer.buffer("one more")).await().toString();
    server.node().snapshot().await().close();
    vertx.undeploy(deployment).await();
    return count;
  }
}
