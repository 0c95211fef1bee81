package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics and health checks of running servers. */
class WatchingTest {

  private static final long POLL_MILLIS = 20;

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient client = vertx.createHttpClient();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  @Tag("full")
  void theLastOfThreeServersReportsTheLostMajorityButStaysAlive() throws Exception {
    List<Integer> ports = FreePorts.take(3);
    List<String> addresses = ports.stream().map(port -> "localhost:" + port).toList();
    List<RaftOptions> servers = IntStream.range(0, 3).mapToObj(i -> new RaftOptions().setNodeId("" + (i + 1))
      .setPort(ports.get(i)).setPeers(addresses).setDataFolder(folder.resolve("" + i).toString())).toList();
    ExampleServers.start(vertx, servers.subList(1, 3), true).await();
    List<String> others = List.copyOf(vertx.deploymentIDs());
    ExampleServers.start(vertx, servers.subList(0, 1), true).await();
    for (int port : ports) {
      for (String check : List.of("live", "ready", "cluster")) {
        until(() -> health(port, check).map("UP"::equals));
      }
    }
    int last = ports.get(0);
    others.forEach(other -> vertx.undeploy(other).await());
    until(() -> get(last, "/metrics").map(text -> text.matches("(?s).*\nrafty_quorum_margin\\S* -1.0\n.*")));
    until(() -> health(last, "ready").map("DOWN"::equals));
    until(() -> get(last, "/health/cluster").map(text -> text.contains("Stopped: 1 of 3 voters answers")));
    assertEquals("DOWN", health(last, "cluster").await());
    until(() -> health(last, "live").map("UP"::equals));
  }

  @Test
  void damageThatAServerRepairsAtItsStartIsCounted() throws Exception {
    List<Integer> ports = FreePorts.take(3);
    List<String> addresses = ports.stream().map(port -> "localhost:" + port).toList();
    List<RaftOptions> servers = IntStream.range(0, 3).mapToObj(i -> new RaftOptions().setNodeId("" + (i + 1))
      .setPort(ports.get(i)).setPeers(addresses).setDataFolder(folder.resolve("" + i).toString())).toList();
    ExampleServers.start(vertx, servers.subList(0, 1), true).await();
    String first = vertx.deploymentIDs().iterator().next();
    ExampleServers.start(vertx, servers.subList(1, 3), true).await();
    for (int port : ports) {
      until(() -> get(port, "/kv/any").compose(read -> health(port, "ready")).map("UP"::equals));
    }
    vertx.undeploy(first).await();
    for (String copy : List.of("hard-state", "hard-state-copy")) {
      Files.delete(folder.resolve("0").resolve(copy));
    }

    ExampleServers.start(vertx, servers.subList(0, 1), true).await();

    until(() -> get(ports.get(0), "/metrics").map(text -> text.matches("(?s).*\nrafty_repairs_total\\S* 1.0\n.*")));
    String metrics = get(ports.get(0), "/metrics").await();
    assertTrue(metrics.matches("(?s).*\nrafty_damage_found_total\\S* 1.0\n.*"), metrics);
  }

  private Future<String> health(int port, String check) {
    return get(port, "/health/" + check).map(body -> new JsonObject(body).getString("status"));
  }

  private Future<String> get(int port, String path) {
    Promise<String> text = Promise.promise();
    // on one context, or the answer could arrive before its body has a handler
    vertx.runOnContext(begin -> client.request(HttpMethod.GET, port, "localhost", path)
      .compose(request -> request.send()).compose(response -> response.body()).map(Buffer::toString)
      .onComplete(text));
    return text.future();
  }

  private void until(Supplier<Future<Boolean>> condition) {
    Promise<Void> met = Promise.promise();
    poll(condition, met);
    met.future().await();
  }

  private void poll(Supplier<Future<Boolean>> condition, Promise<Void> met) {
    condition.get().onComplete(asked -> {
      if (asked.succeeded() && asked.result()) {
        met.complete();
      } else {
        vertx.setTimer(POLL_MILLIS, again -> poll(condition, met));
      }
    });
  }
}
