package io.rafty.vertx.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.rafty.vertx.FreePorts;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Three processes with default options and a small heap reach each limit of shared data, and get bursts of calls. Every
 * refusal has a reason. No node runs out of memory, is isolated, or loses the lock that it holds throughout the trial.
 * {@code -Drafty.limits.gc} chooses the collector.
 */
class SharedLimitsTrial {

  private static final String COLLECTOR = "-XX:+Use" + System.getProperty("rafty.limits.gc", "Serial") + "GC";
  private static final int HOUR = 3_600_000;

  private final List<Node> nodes = new ArrayList<>();
  private List<Integer> ports;

  private final class Node {

    private final Process process;
    private final BufferedReader out;
    private final PrintStream in;
    private final List<String> log = new ArrayList<>();

    private Node(int port, int heapMib) {
      try {
        process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xmx" + heapMib + "m", COLLECTOR, "-XX:+ExitOnOutOfMemoryError",
          // without this flag, a full collection of the serial collector leaves garbage that counts as heap in use
          "-XX:MarkSweepDeadRatio=0",
          "-cp", System.getProperty("java.class.path"), CrowdedNode.class.getName(), Integer.toString(port),
          ports.stream().map(each -> "127.0.0.1:" + each).collect(Collectors.joining(",")))
          .redirectErrorStream(true).start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      out = process.inputReader(StandardCharsets.UTF_8);
      in = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    private JsonObject answer() throws IOException {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        if (line.startsWith(CrowdedNode.ANSWER)) {
          return new JsonObject(line.substring(CrowdedNode.ANSWER.length()));
        }
        log.add(line);
      }
      throw new AssertionError("a node has died:\n" + String.join("\n", log));
    }

    private int ask(String command) throws IOException {
      return outcomes(List.of(this), command, "ok").get("ok");
    }
  }

  private void start(int heapMib) throws IOException {
    start(heapMib, heapMib);
  }

  private void start(int heapMib, int lastHeapMib) throws IOException {
    ports = FreePorts.take(3);
    ports.forEach(port -> nodes.add(new Node(port, nodes.size() == 2 ? lastHeapMib : heapMib)));
    all("hold 1 1", "ok");
  }

  private Map<String, Integer> all(String command, String... allowed) throws IOException {
    return outcomes(nodes, command, allowed);
  }

  /**
   * Runs a command on these nodes at once, and adds up the outcomes. Only the {@code allowed} outcomes may occur, and
   * the last of them must occur.
   */
  private static Map<String, Integer> outcomes(List<Node> some, String command, String... allowed) throws IOException {
    some.forEach(node -> node.in.println(command));
    Map<String, Integer> sum = new TreeMap<>();
    for (Node node : some) {
      node.answer().forEach(each -> sum.merge(each.getKey(),
        each.getValue() instanceof Integer count ? count : fail(each.toString()), Integer::sum));
    }
    System.out.println(command + " on " + some.size() + ": " + sum);
    assertTrue(List.of(allowed).containsAll(sum.keySet()) && sum.containsKey(allowed[allowed.length - 1]),
      command + ": " + sum);
    return sum;
  }

  private void assertUnharmed() throws IOException {
    assertEquals(3, all("held", "ok").get("ok"), "locks that are still held");
    all("lock 1 1", "ok");
    assertEquals(List.of(), nodes.stream().flatMap(node -> node.log.stream())
      .filter(line -> line.matches(".*(is isolated|has left|considered this node dead|OutOfMemory).*")).toList());
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Node node : nodes) {
      node.process.destroyForcibly().waitFor();
    }
  }

  @Test
  void theMostItemsLeaveRoomForCountersAndThoseForLocks() throws IOException {
    start(256);
    // the tolerance of 7 allows for other items: three leases, three locks, and the entry for the smallest heap
    assertEquals(100_000, all("put 35000 64 0 1 " + HOUR, "ok", "FULL").get("ok"), 7);
    all("count 3000 64", "ok", "FULL");
    all("heap 0", "ok");
    assertUnharmed();
  }

  @Test
  void aFullMapIsReadCopiedToANewNodeAndCleared() throws IOException, InterruptedException {
    start(256);
    int entries = all("put 35000 64 0 700 " + HOUR, "ok", "FULL").get("ok");
    all("heap 0", "ok");
    all("entries 3 3", "ok");
    assertUnharmed();
    nodes.remove(0).process.destroyForcibly().waitFor();
    nodes.add(new Node(ports.get(0), 256));
    assertEquals(entries, nodes.get(2).ask("size"));
    nodes.get(2).ask("hold 1 1");
    nodes.get(2).ask("heap 2000");
    nodes.get(0).ask("clear 1 1");
    assertEquals(3, all("held", "ok").get("ok"));
  }

  @Test
  void theLargestKeysAndValuesFillTheShareOfTheHeap() throws IOException {
    start(256);
    all("put 10 1 4096 1 " + HOUR, "TOO_LARGE");
    all("put 10 1 0 262145 " + HOUR, "TOO_LARGE");
    all("put 3000 64 4000 1 " + HOUR, "ok", "FULL");
    all("clear 1 1", "ok");
    all("put 100 4 0 262000 " + HOUR, "ok", "FULL");
    all("put 1000 1000 0 262000 " + HOUR, "ok", "FULL", "OVERLOADED");
    all("get 1000 1000", "ok");
    all("heap 0", "ok");
    assertUnharmed();
  }

  @Test
  void aBurstOfCallsThatReturnTheLargestValueIsServedOrRefused() throws IOException {
    start(256);
    all("put 1 1 0 262000 " + HOUR, "ok");
    all("same 10000 10000", "OVERLOADED", "ok");
    all("absent 2000 2000", "OVERLOADED", "ok");
    assertUnharmed();
  }

  @Test
  void aNodeWithALargeHeapDoesNotFillASmallOne() throws IOException {
    start(512, 96);
    int entries = outcomes(nodes.subList(0, 1), "put 50000 64 0 700 " + HOUR, "ok", "FULL").get("ok");
    assertTrue(entries * 700L < 24 << 20);
    assertUnharmed();
  }

  /** The bursts are far larger than the roughly ten thousand calls that a node can answer in a second. */
  @Test
  void burstsAreServedOrRefused() throws IOException {
    start(256);
    all("put 20000 64 0 100 " + HOUR, "ok");
    all("put 200000 200000 0 100 " + HOUR, "OVERLOADED", "FULL", "ok");
    all("get 200000 200000", "OVERLOADED", "ok");
    all("queue 300 300", "ok");
    all("queue 3000 3000", "ok", "TIMEOUT", "FULL");
    all("lock 30000 30000", "OVERLOADED", "ok", "FULL");
    assertUnharmed();
  }

  @Test
  void smallEntriesTakeLessThanTwiceTheirSizeAndGiveItBack() throws IOException {
    fillAndExpire("put 30000 64 0 700 ");
  }

  @Test
  void largeEntriesTakeLessThanTwiceTheirSizeAndGiveItBack() throws IOException {
    fillAndExpire("put 350 4 0 65536 ");
  }

  /**
   * Fills the map, and lets its entries expire. The heap is so large that the limit is the 64 MiB of the option
   * maxBytes, and not the share of the heap.
   */
  private void fillAndExpire(String put) throws IOException {
    start(512);
    int idle = Collections.min(heaps(0));
    all(put + HOUR, "ok", "FULL");
    assertTrue(Collections.max(heaps(0)) <= 128);
    // Use a short time to live only now, because the time that the filling takes depends on the machine.
    all(put + 5000, "FULL", "ok");
    while (nodes.get(0).ask("size") > 0) {
      nodes.get(0).ask("heap 3000");
    }
    assertTrue(Collections.max(heaps(1000)) <= idle + 20);
    assertUnharmed();
  }

  private List<Integer> heaps(int afterMillis) throws IOException {
    List<Integer> mib = new ArrayList<>();
    for (Node node : nodes) {
      mib.add(node.ask("heap " + afterMillis));
    }
    return mib;
  }
}
