package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.codec.BodyCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Processes with 256 MiB each hold a large state. They keep working, and none runs out of memory. */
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
    return start(id, port, peers, "-XX:+UseG1GC");
  }

  private ServerProcess start(String id, int port, String peers, String collector) throws IOException {
    ServerProcess server = new ServerProcess(id, port, folder, List.of("-Xmx256m", "-XX:-UseSerialGC", collector,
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

  /** Returns the status of a read of that many articles, and discards its body. */
  private Future<Integer> read(ServerProcess server, int articles) {
    return web.post(server.port(), HOST, "/query").as(BodyCodec.none())
      .sendBuffer(Buffer.buffer("{\"First\":{\"count\":" + articles + "}}")).map(HttpResponse::statusCode);
  }

  /** On Java 25, both collectors report garbage as the usage after a collection. */
  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseZGC"})
  void onlyAnAnswerAboveItsLimitFailsPermanently(String collector) throws IOException {
    int port = FreePorts.take(1).get(0);
    ServerProcess server = start("s", port, HOST + ":" + port, collector);
    for (int articles = 0; articles < 70_000; articles += 500) {
      until("a write", () -> post(server, "/command", PUBLISH).startsWith("200"));
    }

    Set<Integer> statuses = new HashSet<>();
    for (int round = 0; round < 20; round++) {
      Stream.generate(() -> read(server, 20_000)).limit(4).toList().forEach(read -> statuses.add(await(read)));
    }

    assertTrue(statuses.contains(200) && Set.of(200, 503).containsAll(statuses), statuses::toString);
    assertEquals(422, await(read(server, 70_000)));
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
