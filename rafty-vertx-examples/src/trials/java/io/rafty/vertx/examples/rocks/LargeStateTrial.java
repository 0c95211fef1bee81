package io.rafty.vertx.examples.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.BesideTheBuild;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes of the example on RocksDB, with a state that does not fit into their heaps. */
class LargeStateTrial {

  private static final String HOST = "localhost";
  private static final int VALUE_BYTES = 32 << 10;
  private static final int WRITERS = 8;
  private static final int RESTARTS = 3;

  private final Vertx vertx = Vertx.vertx();
  private final WebClient http = WebClient.create(vertx);
  private final Map<Integer, Process> running = new HashMap<>();
  private final AtomicLong slowestWrite = new AtomicLong();

  @TempDir(factory = BesideTheBuild.class)
  private Path folder;
  private List<Integer> founders;

  @AfterEach
  void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
    vertx.close().await();
  }

  @Test
  void nothingIsCopiedAndRestartsDoNotGrowWithTheState() throws IOException {
    double small = run(50);
    double large = run(500);
    assertTrue(large < 2 * small, "ten times the state, and a restart takes " + large + " s instead of " + small);
  }

  /** Returns the median seconds of a restart. */
  private double run(int megabytes) throws IOException {
    int values = megabytes * 1_000_000 / VALUE_BYTES;
    founders = FreePorts.take(3);
    for (int port : founders) {
      start(port);
    }
    founders.forEach(port -> until(() -> get(port, "none").map(answer -> answer.statusCode() == 404)));
    JsonObject before = status(founders.get(0));
    int leader = Integer.parseInt(before.getString("leader"));

    slowestWrite.set(0);
    long start = System.nanoTime();
    Future.all(IntStream.range(0, WRITERS).mapToObj(first -> fill(leader, first, values)).toList()).await();
    double filling = secondsSince(start);
    for (int port : founders) {
      until(() -> has(port, values - 1));
      assertEquals(before.getLong("term"), status(port).getLong("term"), "there was an election");
      assertFalse(Files.exists(files(port).resolve("checkpoints")), "the database was copied");
    }
    System.out.printf(Locale.ROOT, "%d MB: filled in %.1f s, slowest write %d ms; database %d MB, log %d MB%n",
      megabytes, filling, slowestWrite.get() / 1_000_000, megabytes(files(leader).resolve("db")),
      megabytes(files(leader).resolve("raft")));

    List<Double> restarts = restarts(founders.stream().filter(port -> port != leader).findAny().orElseThrow(), values);
    System.out.printf(Locale.ROOT, "  restarts: %s s%n  a new server: %.1f s; load average %.1f%n", restarts,
      join(values), ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    assertEquals(before.getLong("term"), status(leader).getLong("term"), "there was an election");
    List.copyOf(running.keySet()).forEach(this::kill);
    return restarts.stream().sorted().toList().get(RESTARTS / 2);
  }

  /** Kills and restarts a server several times. Returns the seconds from each start to the first linearizable read. */
  private List<Double> restarts(int port, int values) throws IOException {
    Path marker = Files.createFile(files(port).resolve("db/not-replaced"));
    List<Double> seconds = new ArrayList<>();
    for (int restart = 0; restart < RESTARTS; restart++) {
      kill(port);
      long start = System.nanoTime();
      start(port);
      until(() -> has(port, values - 1));
      seconds.add(secondsSince(start));
    }
    assertTrue(Files.exists(marker), "the database was restored");
    Files.delete(marker);
    return seconds;
  }

  private double join(int values) throws IOException {
    int port = FreePorts.take(1).get(0);
    long start = System.nanoTime();
    start(port);
    until(() -> has(port, values - 1));
    double seconds = secondsSince(start);
    for (int key = 0; key < values; key++) {
      assertTrue(has(port, key).await(), "the new server lacks the value " + key);
    }
    return seconds;
  }

  private Future<Void> fill(int port, int key, int values) {
    if (key >= values) {
      return Future.succeededFuture();
    }
    Buffer value = value(key);
    long start = System.nanoTime();
    return http.put(port, HOST, "/values/" + key).sendBuffer(value).compose(answer -> {
      assertEquals(200, answer.statusCode(), answer::bodyAsString);
      slowestWrite.accumulateAndGet(System.nanoTime() - start, Math::max);
      return fill(port, key + WRITERS, values);
    });
  }

  /** Text that RocksDB cannot compress. */
  private static Buffer value(int key) {
    byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
    new SplittableRandom(key).nextBytes(bytes);
    return Buffer.buffer(Base64.getEncoder().encode(bytes));
  }

  private Future<Boolean> has(int port, int key) {
    return get(port, Integer.toString(key)).map(answer -> value(key).equals(answer.body()));
  }

  private Future<HttpResponse<Buffer>> get(int port, String key) {
    return http.get(port, HOST, "/values/" + key).send();
  }

  private JsonObject status(int port) {
    return http.get(port, HOST, "/status").send().await().bodyAsJsonObject();
  }

  private void until(Supplier<Future<Boolean>> condition) {
    while (!condition.get().otherwise(false).await()) {
      running.forEach((port, process) -> assertTrue(process.isAlive(), "the server " + port + " has ended"));
      vertx.timer(20).await();
    }
  }

  private void start(int port) throws IOException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError",
      "-Djava.io.tmpdir=" + folder, "-cp", System.getProperty("java.class.path"), StoreServer.class.getName(),
      Integer.toString(port), Integer.toString(port)));
    founders.forEach(founder -> command.add(HOST + ":" + founder));
    running.put(port, new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
      .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target", "large-state.log"))).start());
  }

  private void kill(int port) {
    running.remove(port).destroyForcibly().onExit().join();
  }

  private Path files(int port) {
    return folder.resolve("data").resolve("store-" + port);
  }

  /** Returns the size of a folder. It avoids {@link Files#walk}, which fails if a file vanishes during the walk. */
  private static long megabytes(Path folder) {
    return bytes(folder.toFile()) / 1_000_000;
  }

  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(LargeStateTrial::bytes).sum();
  }

  private static double secondsSince(long start) {
    return Math.round((System.nanoTime() - start) / 1e7) / 100.0;
  }
}
