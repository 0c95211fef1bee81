package io.rafty.vertx.kill;

import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.FreePorts;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three processes with 256 MiB get all kinds of memory-intensive load at the same time, and must keep serving small
 * reads.
 */
class AllLoadsTrial {

  private static final String HOST = "127.0.0.1";
  private static final long LOAD_MILLIS = 60_000;
  private static final int BROWSERS_PER_SERVER = 300;
  private static final Buffer NOTHING = Buffer.buffer();
  private static final Buffer UPLOAD = Buffer.buffer("u".repeat(700_000));

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(64));
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Socket> stalled = new ArrayList<>();
  private final List<Future<?>> loads = new ArrayList<>();
  /** How often each kind of load has received each HTTP status. */
  private final Map<String, Integer> outcomes = new ConcurrentSkipListMap<>();
  private List<Integer> webPorts;
  private volatile boolean isOver;

  @TempDir
  private Path folder;

  @AfterEach
  void close() throws IOException {
    isOver = true;
    await(vertx.close());
    ServerProcess.kill(servers);
    closeStalledSockets();
    System.out.println(outcomes);
  }

  private void closeStalledSockets() throws IOException {
    for (Socket socket : stalled) {
      socket.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"G1", "Serial"})
  void noServerEndsAndSmallReadsSucceedThroughout(String collector) throws IOException {
    start(collector);
    until("the state is full", () -> text(HttpMethod.POST, webPorts.get(0), "/fill").contains("\"cause\":\"quota\""));
    for (int port : webPorts) {
      until("the server is full", () -> text(HttpMethod.GET, port, "/conditions").contains("quota-full"));
      assertFalse(text(HttpMethod.GET, port, "/conditions").contains("heap-low"));
      for (int i = 0; i < BROWSERS_PER_SERVER; i++) {
        stall(port, "GET /rooms/" + i % AllLoadsServer.ROOMS + " HTTP/1.1\r\nHost: h\r\n\r\n");
      }
    }

    for (int port : webPorts) {
      repeat("small read", 20, () -> send(HttpMethod.GET, port, "/orders/" + (1 + random(50_000)), NOTHING));
    }
    for (int port : webPorts) {
      stallDownloads(port);
    }
    for (int i = 0; i < servers.size(); i++) {
      load(servers.get(i).port(), webPorts.get(i));
    }
    loadWithLargeQueries();
    await(vertx.timer(LOAD_MILLIS));
    until("each load has had its effect", () -> !servers.stream().allMatch(ServerProcess::isAlive)
      || outcomes.keySet().containsAll(List.of("backup 200", "snapshot 200", "upload 204", "stuck room 503",
        "room 204")));
    isOver = true;
    await(Future.join(loads));

    for (ServerProcess server : servers) {
      assertTrue(server.isAlive() && !server.printed().contains("MemoryError"), server::printed);
    }
    assertEquals(List.of("small read 200"), outcomes.keySet().stream().filter(key -> key.startsWith("small")).toList());

    closeStalledSockets();
    for (int port : webPorts) {
      until("large answers fit again", () -> await(send(HttpMethod.GET, port, "/first/15000", NOTHING)) == 200);
      until("the whole list is too large", () -> await(send(HttpMethod.GET, port, "/first/1000000", NOTHING)) == 422);
    }
  }

  private void start(String collector) throws IOException {
    List<Integer> ports = FreePorts.take(6);
    webPorts = ports.subList(3, 6);
    String peers = ports.stream().limit(3).map(port -> HOST + ":" + port).collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      String id = "s" + i;
      servers.add(new ServerProcess(id, ports.get(i), folder, List.of("-Xmx256m", "-XX:-UseSerialGC",
        "-XX:+Use" + collector + "GC", "-XX:+ExitOnOutOfMemoryError", AllLoadsServer.class.getName(), id,
        ports.get(i).toString(), webPorts.get(i).toString(), peers, folder.resolve(id).toString())));
      servers.get(i).start();
    }
  }

  private void stallDownloads(int port) throws IOException {
    for (int orders : List.of(21_000, 21_000, 10_000, 3000, 3000, 3000, 3000, 3000, 1000, 1000)) {
      // wait for the first byte, so that the server does not encode all of these answers without a pause
      assertTrue(stall(port, "GET /first/" + orders + " HTTP/1.1\r\nHost: h\r\n\r\n").getInputStream().read() >= 0);
    }
  }

  private void load(int raftPort, int port) {
    repeat("room", 200, () -> send(HttpMethod.POST, port, "/rooms/" + 2 * random(AllLoadsServer.ROOMS / 2), NOTHING));
    repeat("stuck room", 100,
      () -> send(HttpMethod.POST, port, "/rooms/" + (1 + 2 * random(AllLoadsServer.ROOMS / 2)), NOTHING));
    repeat("upload", 1000, () -> send(HttpMethod.POST, port, "/rewrite/" + random(80_000), UPLOAD));
    repeat("stalled upload", 500, () -> http.request(HttpMethod.POST, port, HOST, "/rewrite/1").compose(request -> {
      request.exceptionHandler(reset -> { }).putHeader("Content-Length", "1000000").write(UPLOAD);
      vertx.setTimer(10_000, later -> request.reset());
      return Future.succeededFuture(0);
    }));
    repeat("snapshot", 15_000, () -> send(HttpMethod.POST, raftPort, "/groups/shop/snapshot", NOTHING));
    if (raftPort == servers.get(0).port()) {
      repeat("backup", 10_000, () -> send(HttpMethod.GET, raftPort, "/groups/shop/backup", NOTHING));
    }
  }

  /**
   * Sends large queries over HTTP, and through the streams of a client. Each of them holds an event loop while it is
   * encoded, and three servers share the CPUs of this machine. More of these queries would overload the CPUs, and an
   * overloaded server rejects reads however much memory it has.
   */
  private void loadWithLargeQueries() {
    repeat("medium list", 1000, () -> get("/first/" + (1000 + random(15_000))));
    repeat("decoded list", 3000, () -> get("/decoded/" + random(35_000)));
    repeat("whole list", 5000, () -> get("/first/1000000"));
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions().setGroup("shop").setMaxAnswerBytes(1 << 30)
      .setServers(servers.stream().map(server -> HOST + ":" + server.port()).toList()));
    repeat("client's list", 5000, () -> client.service(AllLoadsServer.SHOP)
      .read(new AllLoadsServer.First(random(60_000))).map(200)
      .otherwise(failure -> failure instanceof CommandFailedException refusal ? refusal.status() : 0));
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  private void repeat(String name, long pauseMillis, Supplier<Future<Integer>> request) {
    loads.add(Future.future(done -> new Runnable() {
      @Override
      public void run() {
        if (isOver) {
          done.complete();
          return;
        }
        request.get().otherwise(0).onSuccess(status -> {
          outcomes.merge(name + " " + status, 1, Integer::sum);
          vertx.setTimer(pauseMillis, again -> run());
        });
      }
    }.run()));
  }

  private Future<Integer> get(String path) {
    return send(HttpMethod.GET, webPorts.get(random(webPorts.size())), path, NOTHING);
  }

  /** Returns the status, once the whole body has arrived. */
  private Future<Integer> send(HttpMethod method, int port, String path, Buffer body) {
    return http.request(method, port, HOST, path).compose(request -> request.send(body)
      .compose(response -> response.handler(ignored -> { }).end().map(response.statusCode())));
  }

  private String text(HttpMethod method, int port, String path) {
    servers.forEach(server -> assertTrue(server.isAlive(), server::printed));
    return await(http.request(method, port, HOST, path)
      .compose(request -> request.send().compose(response -> response.body())).map(Buffer::toString).otherwise(""));
  }

  /** Sends a request, and never reads its response. */
  private Socket stall(int port, String request) throws IOException {
    Socket socket = new Socket();
    stalled.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout((int) LOAD_MILLIS);
    socket.connect(new InetSocketAddress(HOST, port));
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }
}
