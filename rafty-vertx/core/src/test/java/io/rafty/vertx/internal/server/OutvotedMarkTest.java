package io.rafty.vertx.internal.server;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.log.InMemoryLog;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file that keeps an outvoted server stopped. */
class OutvotedMarkTest {

  private static final ServerId SERVER = new ServerId("c", 5);

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void theMarkHoldsOnlyForItsClusterAndIncarnation(@TempDir Path path) {
    RepairableFolder folder = RepairableFolder.of(vertx, path.toString(), InMemoryLog::create);

    await(folder.markOutvoted("one", SERVER, 4112));

    assertTrue(Files.exists(path.resolve("outvoted-1af01-4112")), "later releases must find this name");
    assertEquals(4112, await(folder.outvotedAt("one", SERVER)));
    assertEquals(0, await(folder.outvotedAt("recovered", SERVER)));
    assertEquals(0, await(folder.outvotedAt("one", new ServerId("c", 6))));
  }
}
