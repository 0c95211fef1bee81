package io.rafty.vertx.examples.conduit;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster page of Conduit, with the ports and the three secrets of a pod. */
class ConduitPageTest {

  private static final String SECRET = "made-up-secret-of-this-test-for-";

  private final Vertx vertx = Vertx.vertx();
  private final WebClient client = WebClient.create(vertx);

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private int press(int port, String button, String who) {
    return await(client.post(port, "localhost", "/cluster/" + button).putHeader("X-Rafty", "cluster-page")
      .bearerTokenAuthentication(SECRET + who).sendJsonObject(new JsonObject())).statusCode();
  }

  @Test
  void onlyOperatorsPressTheButtons() throws IOException {
    for (String who : List.of("servers", "clients", "operators")) {
      Files.writeString(folder.resolve(who), SECRET + who);
    }
    List<Integer> ports = FreePorts.take(3);
    int webPort = ports.get(0);
    int clientPort = ports.get(1);
    RaftNode node = Conduit.start(vertx, Map.of("RAFTY_ID", "a", "RAFTY_DATA", folder.resolve("data").toString(),
      "RAFTY_WEB_PORT", String.valueOf(webPort), "RAFTY_CLIENT_PORT", String.valueOf(clientPort),
      "RAFTY_PORT", String.valueOf(ports.get(2)), "RAFTY_SECRETS_FOLDER", folder.toString(),
      "CONDUIT_SECRET", "s".repeat(32)), 10);
    await(Blog.SERVICE.on(node).read(new ArticleLists.Tags()));

    for (String button : List.of("leader", "members", "repair", "snapshot")) {
      assertEquals(List.of(404, 401, 401, 403), List.of(press(webPort, button, "operators"),
        press(clientPort, button, "strangers"), press(clientPort, button, "servers"),
        press(clientPort, button, "clients")), button);
    }
    assertEquals(200, press(clientPort, "snapshot", "operators"));
  }
}
