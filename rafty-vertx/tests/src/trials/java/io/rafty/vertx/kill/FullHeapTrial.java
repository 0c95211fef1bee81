package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with 256 MiB each are filled to their quota, and none runs out of memory. */
class FullHeapTrial {

  private static final String HOST = "127.0.0.1";
  private static final String PUBLISH = "{\"Publish\":{\"count\":500}}";

  private final Vertx vertx = Vertx.vertx();
  private final WebClient web = WebClient.create(vertx);
  private final List<ServerProcess> servers = new ArrayList<>();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
    ServerProcess.kill(servers);
  }

  private ServerProcess start(String id, int port, String peers) throws IOException {
    ServerProcess server = new ServerProcess(id, port, folder, List.of("-Xmx256m", "-XX:-UseSerialGC", "-XX:+UseG1GC",
      "-XX:+ExitOnOutOfMemoryError", GrowingServer.class.getName(), id, Integer.toString(port), peers,
      folder.resolve(id).toString()));
    servers.add(server);
    server.start();
    return server;
  }

  /** Returns the status and the body of the response, or an empty string if there is no response. */
  private String post(ServerProcess server, String path, String body) {
    assertTrue(server.isAlive(), server::printed);
    return await(web.post(server.port(), HOST, path).sendBuffer(Buffer.buffer(body))
      .map(response -> response.statusCode() + " " + response.bodyAsString()).otherwise(""));
  }

  private String count(ServerProcess server) {
    return post(server, "/query", "{\"Count\":{}}");
  }

  @Test
  void aFullClusterKeepsWorking() throws IOException {
    List<Integer> ports = FreePorts.take(4);
    String peers = ports.stream().limit(3).map(port -> HOST + ":" + port).collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      start("s" + i, ports.get(i), peers);
    }
    ServerProcess first = servers.get(0);
    until("the state is full", () -> post(first, "/command", PUBLISH).contains("\"cause\":\"quota\""));
    until("the state can be read", () -> count(first).startsWith("200"));
    String articles = count(first);
    assertTrue(Integer.parseInt(articles.substring(4)) > 80_000, articles);

    for (ServerProcess server : servers) {
      until("a snapshot", () -> post(server, "/snapshot", "").startsWith("200"));
    }
    AtomicLong backupBytes = new AtomicLong();
    await(vertx.createHttpClient().request(HttpMethod.GET, first.port(), HOST, "/backup")
      .compose(HttpClientRequest::send)
      .compose(response -> response.handler(bytes -> backupBytes.addAndGet(bytes.length())).end()));
    assertTrue(backupBytes.get() > 80_000_000, backupBytes + " bytes");
    ServerProcess.kill(List.of(first));
    first.start();
    start("joined", ports.get(3), peers);
    servers.forEach(server -> until("server " + server.id() + " has the state", () -> count(server).equals(articles)));

    until("a deletion", () -> post(first, "/command", "{\"Delete\":{\"count\":5000}}").startsWith("200"));
    until("a write", () -> post(first, "/command", PUBLISH).startsWith("200"));
    servers.forEach(server -> assertFalse(server.printed().contains("MemoryError"), server::printed));
  }
}
