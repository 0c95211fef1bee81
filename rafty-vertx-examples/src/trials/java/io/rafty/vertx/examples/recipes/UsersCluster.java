package io.rafty.vertx.examples.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Processes of {@link UsersServer}, numbered from 0. Their output goes to {@code target/users-N.log}. */
final class UsersCluster implements AutoCloseable {

  static final int DOMAINS = 10_000;
  private static final int MAX_SERVERS = 3;
  private static final int POLL_MILLIS = 100;

  private final Vertx vertx = Vertx.vertx();
  private final WebClient http = WebClient.create(vertx, new WebClientOptions(), new PoolOptions().setHttp1MaxSize(64));
  private final List<Integer> ports;
  private final Map<Integer, Process> running = new HashMap<>();
  private final Path folder;
  private final String peers;
  private final int heapMiB;

  /** The first {@code founders} servers form the cluster, and further servers join it. */
  UsersCluster(Path folder, int founders, int heapMiB) throws IOException {
    this.ports = FreePorts.take(2 * MAX_SERVERS);
    this.folder = folder;
    this.peers = ports.stream().limit(founders).map(port -> UsersServer.HOST + ":" + port)
      .collect(Collectors.joining(","));
    this.heapMiB = heapMiB;
  }

  Vertx vertx() {
    return vertx;
  }

  Path dataOf(int server) {
    return folder.resolve("s" + server);
  }

  void start(int server, int version) throws IOException {
    running.put(server, jvm(UsersServer.class, Integer.toString(version), "s" + server,
      ports.get(server).toString(), ports.get(MAX_SERVERS + server).toString(), dataOf(server).toString(), peers)
      .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target", "users-" + server + ".log"))).start());
  }

  /** Prepares a process with the heap and the JVM options of the servers. */
  ProcessBuilder jvm(Class<?> main, String... arguments) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return new ProcessBuilder(Stream.concat(Stream.of(java,
      "-Xmx" + heapMiB + "m", "-XX:+UseG1GC", "-XX:FreqInlineSize=50", "-XX:+ExitOnOutOfMemoryError", "-cp",
      System.getProperty("java.class.path"), main.getName()), Stream.of(arguments)).toList()).redirectErrorStream(true);
  }

  Path backUp(int server) throws IOException {
    return Files.write(folder.resolve("users.backup"),
      http.get(ports.get(server), UsersServer.HOST, "/backup").send().await().body().getBytes());
  }

  /** Sends SIGTERM, as a service manager does, and waits for the end. */
  void stop(int server) {
    Process process = running.remove(server);
    process.destroy();
    process.onExit().join();
  }

  void awaitReady(int server) {
    until(() -> send(HttpMethod.GET, server, "/health/ready").map(response -> response.statusCode() == 200)
      .otherwise(false).await());
  }

  void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      running.forEach((server, process) -> assertTrue(process.isAlive(), "the server " + server + " has ended"));
      vertx.timer(POLL_MILLIS).await();
    }
  }

  Future<HttpResponse<Buffer>> send(HttpMethod method, int server, String uri) {
    return http.request(method, ports.get(MAX_SERVERS + server), UsersServer.HOST, uri).send();
  }

  /** Returns the body of a request that must succeed. */
  String call(HttpMethod method, int server, String uri) {
    HttpResponse<Buffer> response = send(method, server, uri).await();
    assertEquals(200, response.statusCode(), () -> uri + ": " + response.bodyAsString());
    return response.bodyAsString();
  }

  JsonObject state(int server) {
    return new JsonObject(call(HttpMethod.GET, server, "/state"));
  }

  /** Imports that many users with the manual's listing. The addresses are not in the order of the ids. */
  void importUsers(int server, int count) throws IOException {
    Path file = folder.resolve("users.jsonl");
    Iterable<String> lines = () -> LongStream.range(0, count).mapToObj(line -> JsonObject.of("email",
      Long.toHexString(line * 2_654_435_761L & 0xFFFFFFFFL) + "@" + domain(line), "name", "Customer number " + line)
      .encode()).iterator();
    Files.write(file, lines);
    call(HttpMethod.POST, server, "/import?file=" + file);
  }

  static String domain(long number) {
    return "shop" + number % DOMAINS + ".example";
  }

  @Override
  public void close() {
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
    vertx.close().await();
  }
}
