package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line, talking to three servers over HTTP. */
class KeyValueClientTest {

  @TempDir
  private Path folder;

  private final List<Vertx> vertxes = new ArrayList<>();
  private final List<ExampleServers> servers = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @AfterEach
  void close() {
    for (Vertx vertx : vertxes) {
      vertx.close().await();
    }
  }

  /** Starts three servers, each with its own Vert.x, so that one can stop alone. */
  private String start() throws IOException {
    List<Integer> ports = FreePorts.take(3);
    List<String> addresses = ports.stream().map(port -> "localhost:" + port).toList();
    for (int port : ports) {
      Vertx vertx = Vertx.vertx();
      vertxes.add(vertx);
      servers.add(ExampleServers.start(vertx, List.of(new RaftOptions().setNodeId("" + port).setPort(port)
        .setPeers(addresses).setDataFolder(folder.resolve("" + port).toString()))).await());
    }
    return String.join(",", addresses);
  }

  private int run(String... args) {
    out.reset();
    err.reset();
    return run(out, args);
  }

  private int run(ByteArrayOutputStream into, String... args) {
    return KeyValueClient.run(new PrintStream(into, true, StandardCharsets.UTF_8),
      new PrintStream(err, true, StandardCharsets.UTF_8), args);
  }

  private static String text(ByteArrayOutputStream of) {
    return of.toString(StandardCharsets.UTF_8).replace("\r", "");
  }

  /** Completes a future as soon as something is printed. */
  private static final class ObservedOutput extends ByteArrayOutputStream {

    private final Promise<Void> line = Promise.promise();

    @Override
    public void flush() {
      if (size() > 0) {
        line.tryComplete();
      }
    }
  }

  private Future<Integer> background(Callable<Integer> work) {
    Promise<Integer> end = Promise.promise();
    new Thread(() -> {
      try {
        end.complete(work.call());
      } catch (Exception e) {
        end.fail(e);
      }
    }).start();
    return end.future();
  }

  @Test
  void valuesAreFoundAndWatchedEvenIfTheLeaderStops() throws IOException {
    String at = "--servers=" + start();
    assertEquals(0, run("put", "greeting", "hello", at, "--timeout=60000"), () -> text(err));
    assertTrue(text(out).matches("created, version \\d+\n"), text(out));
    assertEquals(0, run("get", "greeting", at));
    assertEquals("hello\n", text(out));
    assertEquals(0, run(at, "get", "greeting", "--stale", "0"));
    assertEquals("hello\n", text(out));
    assertEquals(1, run("get", "nothing", at));
    assertEquals("There is no key 'nothing'.\n", text(err));

    ObservedOutput watched = new ObservedOutput();
    Future<Integer> watch = background(() -> run(watched, "watch", "greeting", "--count=2", "--interval=20", at));
    watched.line.future().await();
    int leader = servers.indexOf(Waiting.found("a leader",
      () -> servers.stream().filter(server -> server.states().get(0).isLeader()).findFirst()));
    vertxes.remove(leader).close().await();
    assertEquals(0, run("put", "greeting", "Grüß Gott", at, "--timeout=60000"), () -> text(err));
    assertTrue(text(out).matches("changed, version \\d+\n"), text(out));
    assertEquals(0, watch.await());
    assertTrue(text(watched).matches("version \\d+: hello\nversion \\d+: Grüß Gott\n"), text(watched));

    assertEquals(0, run("bench", "--seconds=1", "--outstanding=4", "--value-bytes=10", at), () -> text(err));
    assertTrue(text(out).matches("\\d+ puts of 10 bytes in [\\d.]+ s with 4 outstanding: \\d+/s\n"
      + "latency in ms: p50 [\\d.]+, p99 [\\d.]+, p99\\.9 [\\d.]+, max [\\d.]+\nrejected: 0, unknown: 0\n"), text(out));
  }

  @Test
  @Tag("full")
  void withoutAnAnswerTheServersAndTheReasonAreNamedWithExitCodeThree() throws IOException {
    int port = FreePorts.take(1).get(0);
    for (String command : List.of("get key", "put key value", "bench")) {
      List<String> args = new ArrayList<>(List.of(command.split(" ")));
      args.addAll(List.of("--servers", "localhost:" + port, "--timeout", ""));
      // on a busy machine, the timeout may end before the first attempt to connect has
      int timeout = 100;
      do {
        timeout *= 2;
        args.set(args.size() - 1, String.valueOf(timeout));
        assertEquals(3, run(args.toArray(String[]::new)));
      } while (text(err).endsWith("could not be reached yet\n"));
      assertTrue(text(err).matches("the (read|command) was not executed within " + timeout + " ms; errors:"
        + " localhost:" + port + " could not be reached: .*\n"), text(err));
    }
  }

  @Test
  void aClosedServerNeedsTheSecretFile() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "\nmade-up-secret-of-the-test-of-the-client\r\n");
    RaftOptions server = new RaftOptions().setNodeId("a").setPort(FreePorts.take(1).get(0))
      .setDataFolder(folder.resolve("a").toString());
    server.getSecurity().setSecretPath(secret.toString());
    vertxes.add(Vertx.vertx());
    ExampleServers.start(vertxes.get(0), List.of(server)).await();
    String at = "--servers=" + server.getAddress();

    assertEquals(0, run("put", "key", "value", at, "--timeout=60000", "--secret-file=" + secret), () -> text(err));
    assertEquals(KeyValueClient.REJECTED, run("get", "key", at), () -> text(err));
  }

  @Test
  void aWrongCommandLineIsReportedWithExitCodeTwo() {
    for (String wrong : List.of("", "gett key", "get", "put key", "get key --stale soon", "get key --servers nowhere",
      "watch key --interval 0", "bench --seconds 0", "bench --outstanding 0", "bench --value-bytes 1000000",
      "get key --timeout 0", "get key --secret-file no-such-file")) {
      assertEquals(2, run(wrong.isEmpty() ? new String[0] : wrong.split(" ")), wrong);
      assertTrue(!text(err).isBlank() && !text(err).contains("Exception"), text(err));
    }
  }

  @Test
  void everyCommandHasHelp() {
    for (String command : List.of("put", "get", "watch", "bench")) {
      assertEquals(0, run(command, "--help"));
      assertTrue(text(out).startsWith("Usage: kv " + command) && text(out).contains("Exit codes:"), text(out));
    }
    assertEquals(0, run("--help"));
    assertTrue(text(out).contains("watch "), text(out));
  }
}
