package io.rafty.vertx.scenario.commands;

import static io.rafty.vertx.sim.SmallTables.SESSIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Depth;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.memory.HeapMeter;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.memory.HeapUsage;
import io.rafty.vertx.message.ClientCommand;
import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.KeyRetentionRun;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.SmallTables;
import io.rafty.vertx.sim.Violation;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster remembers each idempotency key that it accepts for the whole timeout. */
@Simulated
public class KeyRetentionTest {

  public static final String RULES = "rules for keys";

  private static final long TIMEOUT = 600_000;
  /** The share of this heap holds the index and a few chunks. */
  private static final long SMALL_HEAP = 1_750_000;

  private final Map<String, HeapUsage> heaps = new HashMap<>();
  private SmallTables tables = new SmallTables(Nodes.PLAIN, this::heapOf);
  private SimCluster cluster;
  private int keys;

  /** Runs one of these tests on the nodes of a planted bug, and reports its failure as a violation. */
  public static void runWith(Plant plant, Consumer<KeyRetentionTest> method) {
    KeyRetentionTest test = new KeyRetentionTest();
    test.tables = new SmallTables(plant.nodes(), test::heapOf);
    try {
      method.accept(test);
    } catch (AssertionError failed) {
      throw new Violation(RULES, String.valueOf(failed.getMessage()));
    }
  }

  private HeapUsage heapOf(String server) {
    return heaps.computeIfAbsent(server, first -> new HeapUsage(1 << 30, HeapMeter.NONE));
  }

  private SimCluster start(String... ids) {
    SimCluster started = SimCluster.of(1).plant(tables)
      .limits(options -> options.setSessionTimeout(TIMEOUT).setWitness(options.getNodeId().equals("w")));
    started.start(ids).run(5_000);
    started.await(started.server("1").node().transferLeadership("1").otherwiseEmpty());
    started.run(2_000);
    assertEquals("1", started.leader().orElseThrow().id());
    return started;
  }

  private <T> Future<T> finish(Future<T> request) {
    cluster.runUntil("a response", 60_000, request::isComplete);
    return request;
  }

  private Future<Buffer> request(String key) {
    return cluster.server("1").node().request(key, Buffer.buffer(key));
  }

  /** Sends new keys one after the other, and returns how many have succeeded. */
  private long sendNewKeys(int count) {
    return IntStream.range(0, count).filter(i -> finish(request("key-" + keys++)).succeeded()).count();
  }

  private String rejectionOfANewKey() {
    RejectedException rejection = assertInstanceOf(RejectedException.class, finish(request("key-" + keys++)).cause());
    assertEquals(OverloadCause.KEYS, rejection.overloadCause());
    return rejection.getMessage();
  }

  private void assertOnlyTheDigestIsLeft(String key) {
    assertInstanceOf(UnknownOutcomeException.class, finish(request(key)).cause());
    assertEquals(1, Collections.frequency(cluster.journal("1"), key));
  }

  /** Fills the share of a small heap, with a chunk for each step of the expiry times. */
  private void fillSmallHeap() {
    for (int step = 0; sendNewKeys(SESSIONS) == SESSIONS; step++) {
      assertTrue(step < 8, "no key is rejected");
      cluster.run(TIMEOUT / 16);
    }
  }

  static IntStream seeds() {
    return Depth.seeds(Depth.seedCount(6, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("full")
  void noKeyIsAppliedTwiceAndAllTablesAreEqualUnderFaults(int seed) {
    KeyRetentionRun.run(seed, Plant.NONE);
  }

  @Test
  void aRunUnderFaultsReachesEachLimit() {
    Coverage run = KeyRetentionRun.play(1, Plant.NONE);

    for (String event : List.of("retries without a result", "keys rejected for the heap", "comparisons with digests",
      "commands without a key")) {
      assertTrue(run.of(event) > 0, event);
    }
  }

  @Test
  void digestsAreTurnedOnOnlyWhenTheTableIsHalfFull() {
    cluster = start("1", "2", "3");
    sendNewKeys(SESSIONS / 2 - 1);
    cluster.run(10_000);
    assertFalse(cluster.servers().stream().anyMatch(SmallTables::keepsDigests));

    sendNewKeys(1);
    cluster.run(1_000);

    assertTrue(cluster.servers().stream().allMatch(SmallTables::keepsDigests));
    assertEquals(5 * SESSIONS, sendNewKeys(5 * SESSIONS));
    assertOnlyTheDigestIsLeft("key-0");
  }

  @Test
  public void aBurstThatOvertakesTheSwitchWaitsForIt() {
    cluster = start("1", "2", "3");

    finish(Future.all(IntStream.range(0, 5 * SESSIONS).mapToObj(i -> request("key-" + i)).toList()));

    assertEquals(5 * SESSIONS, cluster.journal("1").size());
    assertOnlyTheDigestIsLeft("key-0");
  }

  @Test
  public void aBurstOfSessionsThatOvertakesTheSwitchEvictsNoKey() {
    cluster = start("1", "2", "3");
    sendNewKeys(1);

    finish(Future.join(IntStream.range(0, 2 * SESSIONS).mapToObj(i -> beginSession("client-" + i)).toList()));

    finish(request("key-0"));
    assertEquals(1, Collections.frequency(cluster.journal("1"), "key-0"));
  }

  @Test
  void digestsAreTurnedOnAlthoughAMemberIsSilent() {
    cluster = start("1", "2", "3");
    cluster.server("3").kill();

    assertEquals(3 * SESSIONS, sendNewKeys(3 * SESSIONS));
    assertOnlyTheDigestIsLeft("key-0");

    cluster.server("3").start();
    cluster.run(5_000);
    assertTrue(cluster.servers().stream().allMatch(SmallTables::hasDigests));
  }

  private Future<Buffer> beginSession(String name) {
    SimServer server = cluster.server("1");
    return server.node().endpoint()
      .request("", new ClientCommand(name, 1, 1, server.state().lastApplied(), Buffer.buffer(name)));
  }

  @Test
  public void aKeyOnItsWayThroughTheLogCountsAsKnown() {
    cluster = start("1", "2", "3");
    sendNewKeys(2 * SESSIONS);
    cluster.servers().forEach(server -> server.disk().stall(true));
    Future<Buffer> first = request("last");
    cluster.run(10);
    heaps.get("1").addDigests(HeapShare.KEY_DIGESTS.of(heaps.get("1").heap()));

    List<Future<Buffer>> requests = List.of(first, request("last"), request("too-many"));
    cluster.run(10);
    cluster.servers().forEach(server -> server.disk().stall(false));
    finish(Future.join(requests));

    assertEquals(List.of(true, true, false), requests.stream().map(Future::succeeded).toList());
  }

  @Test
  void theLeaderShowsWhyItRejectsKeysUntilAMinuteAfterTheLast() {
    heaps.put("1", new HeapUsage(SMALL_HEAP, HeapMeter.NONE));
    cluster = start("1");
    assertEquals(List.of(), conditions());
    fillSmallHeap();
    String why = rejectionOfANewKey();

    cluster.run(55_000);
    assertEquals(List.of("idempotency-keys-full: " + why), conditions());
    cluster.run(10_000);
    assertEquals(List.of(), conditions());
  }

  private List<String> conditions() {
    return cluster.server("1").node().conditions().stream().map(each -> each.kind() + ": " + each.detail()).toList();
  }

  @Test
  public void theSmallestVoterLimitsNewKeysButNoRetries() {
    heaps.put("3", new HeapUsage(14_000_000, HeapMeter.NONE));
    // another group has used most of the share on the leader's machine and on that voter's
    heaps.put("1", new HeapUsage(1 << 30, HeapMeter.NONE));
    heaps.values().forEach(heap -> heap.addDigests(1_200_000));
    cluster = start("1", "2", "3");

    fillSmallHeap();

    assertTrue(rejectionOfANewKey().contains("on server '3'"));
    assertOnlyTheDigestIsLeft("key-0");
    assertTrue(finish(beginSession("client")).succeeded());
    cluster.run(TIMEOUT + TIMEOUT / 16);
    assertEquals(SESSIONS, sendNewKeys(SESSIONS));
  }

  @Test
  void anIdleGroupFreesTheHeapForAnother() {
    heaps.put("1", new HeapUsage(SMALL_HEAP, HeapMeter.NONE));
    SimCluster idle = start("1");
    cluster = idle;
    fillSmallHeap();
    cluster = start("1");
    assertEquals(SESSIONS, sendNewKeys(SESSIONS), "keys that need no digest");
    rejectionOfANewKey();

    idle.run(TIMEOUT + TIMEOUT / 16);

    assertEquals(0, heaps.get("1").digestBytes());
    cluster.run(1_000);
    assertEquals(SESSIONS, sendNewKeys(SESSIONS));
    cluster.await(cluster.server("1").stop());
    assertEquals(0, heaps.get("1").digestBytes(), "after the group has stopped");
  }

  @Test
  public void aRetryRenewsADigest() {
    cluster = start("1", "2", "3");
    sendNewKeys(2 * SESSIONS);

    for (int retries = 0; retries < 4; retries++) {
      cluster.run(TIMEOUT - 10_000);
      assertOnlyTheDigestIsLeft("key-0");
    }
  }

  @Test
  public void retriesAloneCannotFillTheHeap() {
    heaps.put("1", new HeapUsage(SMALL_HEAP, HeapMeter.NONE));
    cluster = start("1");
    fillSmallHeap();
    List<Long> sizes = new ArrayList<>();

    for (int step = 0; step < 10; step++) {
      cluster.run(TIMEOUT / 16);
      assertOnlyTheDigestIsLeft("key-0");
      sizes.add(heaps.get("1").digestBytes());
    }

    long share = HeapShare.KEY_DIGESTS.of(SMALL_HEAP);
    assertTrue(Collections.max(sizes) > 2 * share && Collections.max(sizes) < 2 * share + 50_000, sizes::toString);
  }

  @Test
  void aWitnessKeepsNoDigests() {
    cluster = start("1", "2", "w");
    sendNewKeys(3 * SESSIONS);
    cluster.await(cluster.server("1").node().snapshot().compose(SnapshotStore.Reader::close));
    cluster.run(10_000);
    assertEquals(0, heaps.get("w").digestBytes());

    cluster.server("w").kill();
    cluster.server("w").start();
    cluster.run(5_000);

    assertTrue(SmallTables.hasDigests(cluster.server("2")));
    assertFalse(SmallTables.keepsDigests(cluster.server("w")));
  }
}
