package io.rafty.vertx.examples;

import static io.rafty.vertx.Waiting.answer;
import static io.rafty.vertx.Waiting.await;
import static io.rafty.vertx.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.health.RaftHealth;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Follows the manual's procedure for replicas that differ, with the script {@code roll} and real servers. A stand-in
 * for kubectl shows the script each server's readiness, and an eviction restarts that server with the newest code.
 */
@DisabledOnOs(OS.WINDOWS)
@Tag("full")
class DivergedRollTest {

  /** Adds a fee for each command. */
  private static final class Till implements StateMachine {

    private final int version;
    private final long fee;
    private long total;

    Till(int version, long fee) {
      this.version = version;
      this.fee = fee;
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      total += fee;
      return query(command);
    }

    @Override
    public Future<Buffer> query(Buffer query) {
      return Future.succeededFuture(Buffer.buffer(Long.toString(total)));
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return query(Buffer.buffer()).map(state -> Optional.of(ChunkSource.of(state)));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      Buffer all = Buffer.buffer();
      return chunks.forEach(all::appendBuffer).onSuccess(done -> total = Long.parseLong(all.toString()));
    }

    @Override
    public int machineVersion() {
      return version;
    }
  }

  private final Vertx vertx = Vertx.vertx();
  private final InProcessPeers network = InProcessPeers.create();
  private final SortedMap<String, RaftVerticle> pods = new TreeMap<>();
  /** The pods that have the latest template. */
  private final List<String> replaced = new ArrayList<>();
  private List<String> names = List.of();

  @TempDir
  private Path folder;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private RaftNode node(String pod) {
    return pods.get(pod).node();
  }

  private void start(String pod, Till code) {
    RaftOptions options = new RaftOptions().setNodeId(pod).setHost("127.0.0.1").setPort(0).setAddress(pod)
      .setDataFolder(folder.resolve(pod).toString());
    RaftVerticle server = RaftVerticle.create(options, code).peers(network);
    await(vertx.deployVerticle(server));
    network.register(pod, server.node());
    pods.put(pod, server);
  }

  private void install(int replicas, List<String> wrong) {
    names = IntStream.range(0, replicas).mapToObj(i -> "a-" + i).toList();
    names.forEach(pod -> start(pod, new Till(1, wrong.contains(pod) ? 7 : 1)));
    until("all pods vote", () -> names.stream()
      .allMatch(pod -> isReady(pod) && node(pod).state().configuration().voters().equals(names)));
    write();
  }

  private void write() {
    answer(() -> node(readyPod()).request(Buffer.buffer()));
  }

  private String readyPod() {
    until("a pod is ready", () -> names.stream().anyMatch(this::isReady));
    return names.stream().filter(this::isReady).findFirst().orElse(names.get(0));
  }

  private boolean isReady(String pod) {
    return await(Future.future(RaftHealth.readiness(node(pod)))).isOk();
  }

  private boolean isStopped(String pod) {
    return node(pod).conditions().stream().anyMatch(each -> each.kind().equals("outvoted"));
  }

  /** Runs one round of the script, carries out its eviction, and returns what it has printed. */
  private String roll(Till code) throws IOException {
    until("each pod is ready or stopped", () -> names.stream().allMatch(pod -> isReady(pod) || isStopped(pod)));
    Shell.standIn(folder, "kubectl", RollScriptTest.KUBECTL);
    Shell.standIn(folder, "sleep", "exit 99");
    Map<String, String> variables = new HashMap<>(Map.of("TEMPLATE", ",,,,,rafty", "REQUESTS", folder + "/requests",
      "REPLICAS", String.valueOf(names.size())));
    variables.put("PODS", names.stream().map(pod -> String.join(",", "StatefulSet/a", pod,
      replaced.contains(pod) ? "new" : "old", isStopped(pod) && !isReady(pod) ? "False" : "True", "true,,,,,,"))
      .collect(Collectors.joining("\n")));
    String printed = Shell.run(folder, variables, List.of("sh", "kubernetes/roll", "a")).printed().strip();
    if (printed.startsWith("replacing ")) {
      String pod = printed.substring("replacing ".length());
      await(vertx.undeploy(pods.get(pod).deploymentID()));
      start(pod, code);
      replaced.add(pod);
    }
    return printed;
  }

  /** Rolls out a fix, and repairs each stopped server as soon as it has the fix. Returns the order of the pods. */
  private List<String> rollOutTheFix() throws IOException {
    replaced.clear();
    while (replaced.size() < names.size()) {
      String printed = roll(new Till(2, 1));
      assertTrue(printed.startsWith("replacing "), printed);
      String pod = replaced.get(replaced.size() - 1);
      until("the new pod is ready or stopped", () -> isReady(pod) || isStopped(pod));
      write();
      if (isStopped(pod)) {
        assertTrue(roll(new Till(2, 1)).startsWith("waiting: "));
        assertFalse(isReady(pod));
        answer(() -> node(readyPod()).repair(pod));
        until("the repaired pod is ready", () -> isReady(pod));
      }
    }
    assertTrue(roll(new Till(2, 1)).startsWith("all "));
    List<String> totals = names.stream().map(pod -> answer(() -> node(pod).read(Buffer.buffer())).toString()).toList();
    assertEquals(1, totals.stream().distinct().count(), totals::toString);
    return replaced;
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
    3 | a-0     | a-0 a-2 a-1
    5 | a-0 a-3 | a-3 a-0 a-4 a-2 a-1
    """)
  void stoppedServersGetTheFixFirstAndTheRollWaitsForEachRepair(int replicas, String wrong, String order)
    throws IOException {
    List<String> stopped = List.of(wrong.split(" "));
    install(replicas, stopped);
    until("the wrong servers stop", () -> stopped.stream().allMatch(this::isStopped));

    assertEquals(List.of(order.split(" ")), rollOutTheFix());
  }

  @Test
  void aChangeWithoutANewVersionStopsTheRollAtItsFirstServer() throws IOException {
    install(3, List.of());

    assertEquals("replacing a-2", roll(new Till(1, 7)));
    until("the changed server stops", () -> isStopped("a-2"));
    assertEquals("waiting: 2 of 3 pods are ready", roll(new Till(1, 7)));

    assertEquals(List.of("a-2", "a-1", "a-0"), rollOutTheFix());
  }
}
