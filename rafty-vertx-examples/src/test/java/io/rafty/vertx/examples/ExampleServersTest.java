package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ExampleServersTest {

  private static final long POLL_MILLIS = 20;

  @TempDir
  private Path folder;

  private Vertx vertx = Vertx.vertx();

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @AfterEach
  void close() {
    vertx.close().await();
  }

  @Test
  void fiveServersKeepTheirDataAndASixthJoins() throws Exception {
    List<Integer> ports = FreePorts.take(6);
    List<RaftOptions> five = servers(ports.subList(0, 5), addresses(ports.subList(0, 5)));
    ExampleServers running = ExampleServers.start(vertx, five).await();
    awaitStates(running, ExampleServersTest::allKnowTheLeader);
    assertEquals(201, put(ports.get(3), "hello"));

    vertx.close().await();
    vertx = Vertx.vertx();
    running = ExampleServers.start(vertx, five).await();
    awaitStates(running, ExampleServersTest::allKnowTheLeader);
    assertEquals("hello", get(ports.get(0)));

    List<String> oneOfThem = List.of("localhost:" + ports.get(2));
    ExampleServers sixth = ExampleServers.start(vertx, List.of(server(5, ports, oneOfThem))).await();
    awaitStates(sixth, states -> states.get(0).configuration().member("6").isPresent());
    assertEquals("hello", get(ports.get(5)));
  }

  @Test
  void aPortInUseIsReportedInOneLineWithExitCodeOne() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
      assertEquals(1, run("--id", "1", "--port", "" + taken.getLocalPort(), "--data", folder.toString()));
      assertTrue(err.toString(StandardCharsets.UTF_8).matches(
        "Server 1 did not start: .*:" + taken.getLocalPort()
        + ".* in use \\(choose another with .*\\)\\R"), err::toString);
    }
  }

  @Test
  void anUnusableFolderIsReportedInOneLineWithExitCodeOne() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "not a folder");
    assertEquals(1, run("--id", "1", "--port", "" + FreePorts.take(1).get(0), "--data", file.toString()));
    assertTrue(err.toString(StandardCharsets.UTF_8).matches("Server 1 .*did not start: .*\\R"), err::toString);
  }

  /** A supervisor starts it again. Here the disk is full, because files may not grow beyond 300 KiB. */
  @Test
  @DisabledOnOs(OS.WINDOWS)
  @Tag("full")
  void aServerWhoseLogFailsEndsTheProcessWithExitCodeThree() throws Exception {
    Path errors = folder.resolve("errors");
    Process server = new ProcessBuilder("bash", "-c", "ulimit -f 300; exec \"$0\" \"$@\"",
      Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
      "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
      KeyValueExample.class.getName(), "--id", "1", "--port", "" + FreePorts.take(1).get(0), "--data",
      folder.resolve("data").toString()).redirectOutput(Redirect.DISCARD).redirectError(errors.toFile()).start();
    String said = "exit code " + server.waitFor() + ": " + Files.readString(errors);
    assertEquals(3, server.exitValue(), said);
    assertTrue(said.contains("No server is left: the log failed: "), said);
  }

  @Test
  void aWrongOptionIsReportedWithExitCodeTwo() {
    assertEquals(2, run("--prot", "8081"));
    assertEquals("unknown option '--prot'\nTry --help.\n", err.toString(StandardCharsets.UTF_8).replace("\r", ""));
  }

  @Test
  void helpIsPrintedAndNothingStarts() {
    assertEquals(0, run("--help"));
    assertEquals(ExampleOptions.USAGE, out.toString(StandardCharsets.UTF_8));
  }

  /** A server that does not know the leader yet rejects requests. */
  static boolean allKnowTheLeader(List<NodeState> states) {
    return states.stream().anyMatch(NodeState::isLeader)
      && states.stream().map(NodeState::leaderId).distinct().count() == 1;
  }

  private int run(String... args) {
    return KeyValueExample.run(List.of(args), Map.of(), new PrintStream(out, true, StandardCharsets.UTF_8),
      new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  private List<RaftOptions> servers(List<Integer> ports, List<String> peers) {
    List<RaftOptions> servers = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      servers.add(server(i, ports, peers));
    }
    return servers;
  }

  private RaftOptions server(int i, List<Integer> ports, List<String> peers) {
    return new RaftOptions().setNodeId("" + (i + 1)).setPort(ports.get(i)).setPeers(peers)
      .setDataFolder(folder.resolve("" + (i + 1)).toString());
  }

  private static List<String> addresses(List<Integer> ports) {
    return ports.stream().map(port -> "localhost:" + port).toList();
  }

  private int put(int port, String value) {
    return ask(HttpMethod.PUT, port, value, response -> Future.succeededFuture(response.statusCode()));
  }

  private String get(int port) {
    return ask(HttpMethod.GET, port, "", response -> response.body().map(Buffer::toString));
  }

  /** On one context, or the answer could arrive before its body has a handler. */
  private <T> T ask(HttpMethod method, int port, String body, Function<HttpClientResponse, Future<T>> what) {
    Promise<T> answer = Promise.promise();
    HttpClient client = vertx.createHttpClient();
    vertx.runOnContext(begin -> client.request(method, port, "localhost", "/kv/greeting")
      .compose(request -> request.send(body)).compose(what).onComplete(answer));
    return answer.future().eventually(client::close).await();
  }

  private void awaitStates(ExampleServers servers, Predicate<List<NodeState>> condition) {
    Promise<Void> met = Promise.promise();
    poll(servers, condition, met);
    met.future().await();
  }

  private void poll(ExampleServers servers, Predicate<List<NodeState>> condition, Promise<Void> met) {
    if (condition.test(servers.states())) {
      met.complete();
    } else {
      vertx.setTimer(POLL_MILLIS, again -> poll(servers, condition, met));
    }
  }
}
