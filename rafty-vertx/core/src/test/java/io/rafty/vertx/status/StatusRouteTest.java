package io.rafty.vertx.status;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.log.ForwardingLog;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.spi.DiskUsage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code GET /status/cluster} of a real server without the page. */
class StatusRouteTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);

  @TempDir
  private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);
  private RaftVerticle server;

  @BeforeEach
  void create() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), SECRET);
    server = RaftVerticle.create(new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0)
      .setSecurity(new SecurityOptions().setSecretPath(secret.toString()))
      .setDataFolder(folder.resolve("data").toString()), (index, command) -> Future.succeededFuture(command));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private HttpResponse<Buffer> get() {
    return await(client.get(server.actualPort(), "127.0.0.1", "/status/cluster").bearerTokenAuthentication(SECRET)
      .send());
  }

  private JsonObject statusWith(String text) {
    return new JsonObject(Stream.generate(() -> get().bodyAsString()).filter(body -> body.contains(text)).findFirst()
      .orElseThrow());
  }

  @Test
  void reportsHaveVersionAndDiskAndAStoppedNodeKnowsNothing() {
    await(vertx.deployVerticle(server));
    JsonObject report = statusWith("logBytes").getJsonArray("servers").getJsonObject(0).getJsonObject("report");
    assertTrue(report.getString("version").matches("[0-9]+[.].*"), report::encode);
    assertTrue(report.getJsonObject("disk").getLong("freeBytes") > 0, report::encode);
    await(server.node().stop());
    assertEquals("UNKNOWN", get().bodyAsJsonObject().getString("health"));
  }

  @Test
  @Tag("full")
  void aDiskThatHangsWhileNothingIsWrittenIsNoticed() {
    Promise<Optional<DiskUsage>> measured = Promise.promise();
    await(vertx.deployVerticle(server.log(new ForwardingLog(InMemoryLog.create()) {
      @Override
      public Future<Optional<DiskUsage>> usage() {
        return measured.future();
      }
    })));
    assertEquals("STOPPED", statusWith("DISK_STALLED").getString("health"));
    measured.fail("a failed measurement is harmless");
    assertEquals(0, statusWith("Works").getInteger("margin"));
  }

  @Test
  void strangersAreRefused() {
    await(vertx.deployVerticle(server));
    assertEquals(401, await(client.get(server.actualPort(), "127.0.0.1", "/status/cluster").send()).statusCode());
  }
}
