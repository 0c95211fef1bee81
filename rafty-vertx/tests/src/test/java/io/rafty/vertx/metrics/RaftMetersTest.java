package io.rafty.vertx.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.Manual;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.JobMeasurement;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The meters of simulated clusters. */
class RaftMetersTest {

  private final SimCluster cluster = SimCluster.of(11);
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT,
    new VirtualClock(cluster.world()::millis));
  private final Map<String, RaftMeters> meters = new TreeMap<>();

  private void start(String... ids) {
    cluster.start(ids);
    cluster.servers().forEach(server -> meters.put(server.id(), RaftMeters.create(server.node(), registry)));
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    cluster.run(1_000);
  }

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private List<SimServer> followers() {
    return cluster.servers().stream().filter(server -> server != leader()).toList();
  }

  private double gauge(String name, SimServer of, String... more) {
    return registry.get(name).tags("node", of.id()).tags(more).gauge().value();
  }

  private double count(String name, SimServer of, String... more) {
    return registry.get(name).tags("node", of.id()).tags(more).counter().count();
  }

  private double applied(SimServer of) {
    return registry.get("rafty.applied.entries").tags("node", of.id()).functionCounter().count();
  }

  private Timer timer(String name, SimServer of, String... more) {
    return registry.get(name).tags("node", of.id()).tags(more).timer();
  }

  @Test
  void metersShowTheRoleAndTheProgressOfANode() {
    start("1", "2", "3");
    cluster.await(cluster.request(leader().id(), "one"));
    cluster.run(500);
    for (SimServer server : cluster.servers()) {
      assertEquals(1, gauge("rafty.running", server));
      assertEquals(server == leader() ? 1 : 0, gauge("rafty.role", server, "role", "leader"));
      assertEquals(server == leader() ? 0 : 1, gauge("rafty.role", server, "role", "follower"));
      assertEquals(server.state().term(), gauge("rafty.term", server));
      assertEquals(leader().state().commitIndex(), gauge("rafty.commit.index", server));
      assertEquals(leader().state().commitIndex(), gauge("rafty.applied.index", server));
      assertEquals(leader().state().lastIndex(), gauge("rafty.log.last.index", server));
      assertEquals(leader().state().lastIndex(), gauge("rafty.log.durable.index", server));
      assertEquals(leader().state().commitIndex(), applied(server));
      assertEquals(3, gauge("rafty.members", server));
      assertEquals(1, gauge("rafty.caught.up", server));
      assertEquals(0, gauge("rafty.leaderless", server));
      assertEquals(1, count("rafty.leader.changes", server));
    }
    assertEquals(1, cluster.servers().stream().mapToDouble(each -> count("rafty.elections.won", each)).sum());
    assertEquals(1, count("rafty.elections.started", leader()));
  }

  @Test
  void requestsAreTimedByKindAndOutcome() {
    start("1", "2", "3");
    SimServer asked = followers().get(0);
    for (int i = 0; i < 10; i++) {
      cluster.await(cluster.request(asked.id(), "c" + i));
    }
    cluster.await(asked.node().readLocal(Buffer.buffer("query")));
    Future<Buffer> tooLarge = asked.node().request(Buffer.buffer(new byte[2 << 20]));
    assertTrue(tooLarge.failed());
    cluster.run(1);
    Timer ok = timer("rafty.request", asked, "kind", "command", "outcome", "ok");
    assertEquals(10, ok.count());
    assertTrue(ok.mean(TimeUnit.MICROSECONDS) > 300, () -> "two disks and a network take longer: " + ok.takeSnapshot());
    assertEquals(3, ok.takeSnapshot().percentileValues().length);
    assertEquals(1, timer("rafty.request", asked, "kind", "local_read", "outcome", "ok").count());
    assertEquals(1, timer("rafty.request", asked, "kind", "command", "outcome", "rejected").count());

    cluster.isolate(leader().id());
    Future<Buffer> lost = leader().node().request(Buffer.buffer("lost"));
    SimServer old = leader();
    cluster.runUntil("the end of the request", 20_000, lost::isComplete);
    assertEquals(1, timer("rafty.request", old, "kind", "command", "outcome", "unknown").count());
  }

  @Test
  @Tag("full")
  void writesToTheLogAreTimedAndTheirBatchesCounted() {
    cluster.diskLatency(() -> 5_000);
    start("1", "2", "3");
    List<Future<Buffer>> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(cluster.request(leader().id(), "command " + i));
    }
    all.forEach(cluster::await);
    Timer write = timer("rafty.log.write", leader());
    assertTrue(write.max(TimeUnit.MILLISECONDS) >= 5, () -> "" + write.takeSnapshot());
    var entries = registry.get("rafty.log.write.entries").tag("node", leader().id()).summary();
    assertEquals(write.count(), entries.count());
    assertEquals(leader().state().lastIndex(), entries.totalAmount());
    assertTrue(entries.max() >= 90, () -> "commands share writes: " + entries.takeSnapshot());
    assertTrue(registry.get("rafty.log.write.bytes").tag("node", leader().id()).summary().totalAmount() > 1000);
    Timer roundTrip = timer("rafty.peer.roundtrip", leader(), "peer", followers().get(0).id());
    assertTrue(roundTrip.count() > 0 && roundTrip.max(TimeUnit.MILLISECONDS) >= 5, () -> "" + roundTrip.takeSnapshot());
  }

  @Test
  @Tag("full")
  void onlyALeaderHasMetersOfItsFollowers() {
    start("1", "2", "3");
    SimServer gone = followers().get(0);
    gone.kill();
    for (int i = 0; i < 5; i++) {
      cluster.await(cluster.request(leader().id(), "c" + i));
    }
    cluster.run(3_000);
    SimServer there = followers().stream().filter(server -> server != gone).findFirst().orElseThrow();
    long last = leader().state().lastIndex();
    assertEquals(last - 5, gauge("rafty.peer.match.index", leader(), "peer", gone.id()));
    assertEquals(last, gauge("rafty.peer.match.index", leader(), "peer", there.id()));
    assertEquals(5, gauge("rafty.peer.lag", leader(), "peer", gone.id()));
    assertEquals(0, gauge("rafty.peer.alive", leader(), "peer", gone.id()));
    assertEquals(0, gauge("rafty.peer.lag", leader(), "peer", there.id()));
    assertEquals(1, gauge("rafty.peer.alive", leader(), "peer", there.id()));

    SimServer old = leader();
    cluster.isolate(old.id());
    cluster.run(10_000);
    assertTrue(registry.find("rafty.peer.lag").tag("node", old.id()).gauges().isEmpty());
    assertTrue(gauge("rafty.leaderless", old) > 5, "it knows no leader");
  }

  @Test
  void openRequestsAreCountedUntilTheyAreCommitted() {
    start("1", "2", "3");
    SimServer slow = followers().get(0);
    followers().forEach(server -> server.disk().stall(true));
    int size = 1_000;
    List<Future<Buffer>> all = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      all.add(leader().node().request(Buffer.buffer(new byte[size])));
    }
    cluster.run(50);
    assertEquals(10, gauge("rafty.requests.open", leader()));
    assertEquals(10 * size, gauge("rafty.requests.open.bytes", leader()));
    double uncommitted = gauge("rafty.uncommitted.bytes", leader());
    assertTrue(uncommitted >= 10 * size && uncommitted < 11 * size, () -> "" + uncommitted);
    assertEquals(10, gauge("rafty.peer.inflight.entries", leader(), "peer", slow.id()));
    assertEquals(uncommitted, gauge("rafty.peer.inflight.bytes", leader(), "peer", slow.id()));
    assertEquals(0, gauge("rafty.uncommitted.bytes", slow));
    long there = leader().state().lastIndex();
    assertEquals(there, gauge("rafty.log.last.index", slow));
    assertEquals(there - 10, gauge("rafty.log.durable.index", slow));

    followers().forEach(server -> server.disk().stall(false));
    all.forEach(cluster::await);
    cluster.run(1_000);
    for (String meter : List.of("rafty.requests.open", "rafty.requests.open.bytes", "rafty.uncommitted.bytes")) {
      assertEquals(0, gauge(meter, leader()), meter);
    }
    assertEquals(0, gauge("rafty.peer.inflight.entries", leader(), "peer", slow.id()));
    assertEquals(0, gauge("rafty.peer.inflight.bytes", leader(), "peer", slow.id()));
  }

  @Test
  void theApplyLagLastsUntilMissedEntriesAreApplied() {
    start("1", "2", "3");
    SimServer behind = followers().get(0);
    cluster.isolate(behind.id());
    behind.disk().stall(true);
    for (int i = 0; i < 5; i++) {
      cluster.await(cluster.request(leader().id(), "c" + i));
    }
    assertEquals(0, gauge("rafty.apply.lag", behind), "it knows none of the entries");
    cluster.heal();
    cluster.runUntil("it knows all entries", 20_000, () -> gauge("rafty.apply.lag", behind) >= 5);
    behind.disk().stall(false);
    cluster.runUntil("it has applied all", 20_000, () -> gauge("rafty.apply.lag", behind) == 0);
    assertEquals(leader().state().lastIndex(), gauge("rafty.applied.index", behind));
  }

  @Test
  @Tag("full")
  void diskFailuresAreShownUntilTheDiskRecovers() {
    cluster.machines(KeyValueStateMachine::create)
      .limits(options -> options.setSnapshots(new SnapshotOptions().setLogBytes(1000)));
    start("1", "2", "3");
    SimServer failing = followers().get(0);
    failing.snapshotDisk().failWrites(true);
    put(100);
    cluster.runUntil("no snapshots", 20_000, () -> gauge("rafty.snapshots.failing", failing) == 1);
    assertEquals(0, gauge("rafty.snapshots.failing", leader()));
    assertEquals(0, gauge("rafty.disk.stalled", failing));
    failing.disk().stall(true);
    put(1);
    cluster.runUntil("a stalled disk", 20_000, () -> gauge("rafty.disk.stalled", failing) == 1);
    failing.disk().stall(false);
    failing.snapshotDisk().failWrites(false);
    put(100);
    cluster.runUntil("a recovered disk", 20_000, () -> gauge("rafty.disk.stalled", failing) == 0);
    cluster.runUntil("snapshots", 20_000, () -> gauge("rafty.snapshots.failing", failing) == 0);
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      cluster.await(leader().node().request(KvCommand.CODEC.encode(
        KvCommand.put("key" + i, Buffer.buffer("value"), KvCommand.ANY))));
    }
  }

  @Test
  @Tag("full")
  void leaderAndFollowerShowTheProgressOfASnapshot() {
    cluster.machines(KeyValueStateMachine::create).limits(options -> options.setSnapshots(new SnapshotOptions()
      .setLogBytes(1000).setChunkBytes(100).setMaxBytesPerSecond(1000)));
    start("1", "2", "3");
    SimServer behind = followers().get(0);
    behind.kill();
    put(1_000);
    cluster.run(2_000);
    assertTrue(count("rafty.snapshots", leader(), "source", "own") > 0);
    assertTrue(gauge("rafty.snapshot.index", leader()) > 0);
    meters.get(behind.id()).close();
    behind.start();
    RaftMeters.create(behind.node(), registry);
    cluster.runUntil("some of the snapshot", 20_000, () -> gauge("rafty.snapshot.receiving", behind) > 100
      && gauge("rafty.peer.snapshot.sent", leader(), "peer", behind.id()) > 0);
    double replayed = applied(behind);
    double size = gauge("rafty.peer.snapshot.size", leader(), "peer", behind.id());
    double sent = gauge("rafty.peer.snapshot.sent", leader(), "peer", behind.id());
    assertTrue(sent > 0 && sent < size, () -> sent + " of " + size);
    assertEquals(0, gauge("rafty.caught.up", behind));
    cluster.runUntil("all of it", 120_000, () -> count("rafty.snapshots", behind, "source", "leader") > 0
      && gauge("rafty.caught.up", behind) == 1);
    double restored = gauge("rafty.snapshot.index", behind);
    cluster.run(3_000);
    assertEquals(0, gauge("rafty.peer.snapshot.size", leader(), "peer", behind.id()));
    assertEquals(0, gauge("rafty.snapshot.receiving", behind));
    assertEquals(1, gauge("rafty.caught.up", behind));
    assertEquals(replayed + behind.state().lastApplied() - restored, applied(behind));
  }

  @Test
  @Tag("full")
  void aStoppedNodeOnlyReportsThatItDoesNotRun() {
    start("1", "2", "3");
    cluster.await(cluster.request(leader().id(), "one"));
    for (SimServer server : List.copyOf(cluster.servers())) {
      cluster.await(server.stop());
      assertTrue(registry.find("rafty.term").tag("node", server.id()).gauges().isEmpty(), server.id());
      assertEquals(0, gauge("rafty.running", server));
    }
    assertEquals(3, registry.getMeters().size());
    meters.values().forEach(RaftMeters::close);
    assertEquals(List.of(), registry.getMeters());
  }

  private WeakReference<StateMachine> stateOfStoppedNode() {
    PassingTime time = new PassingTime();
    StateMachine machine = KeyValueStateMachine.create();
    RaftNode node = LocalNode.create(time, new RaftOptions().setNodeId("a").setAddress("a"), InMemoryLog.create(),
      SnapshotStore.none(), StateMachines.of(machine), InProcessPeers.create());
    RaftMeters.create(node, registry);
    node.start();
    time.pass(10_000);
    assertEquals(1, registry.get("rafty.running").gauge().value());
    node.stop();
    time.pass(10_000);
    return new WeakReference<>(machine);
  }

  @Test
  void theGaugeOfAStoppedNodeDoesNotKeepItsStateInMemory() {
    WeakReference<StateMachine> state = stateOfStoppedNode();
    Waiting.until("the state is garbage", () -> {
      System.gc();
      return state.get() == null;
    });
    assertEquals(0, registry.get("rafty.running").gauge().value());
  }

  @Test
  void theNextNodeWithTheSameIdReportsThatItRuns() {
    start("1");
    SimServer server = leader();
    cluster.await(server.stop());
    server.start();
    RaftMeters next = RaftMeters.create(server.node(), registry);
    cluster.runUntil("the next node runs", 20_000, () -> gauge("rafty.running", server) == 1);
    meters.get("1").close();
    assertEquals(1, gauge("rafty.running", server));
    next.close();
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void aClusterOfOneHasHadOneElection() {
    start("1");
    assertEquals(1, count("rafty.elections.started", leader()));
    assertEquals(1, count("rafty.elections.won", leader()));
  }

  @Test
  void aFailingMeasurementIsRemovedAndTheNodeGoesOn() {
    start("1");
    List<NodeVitals> told = new ArrayList<>();
    leader().node().measure(new RaftMeasurements() {
      @Override
      public void turned(NodeVitals vitals) {
        told.add(vitals);
        throw new IllegalStateException("full");
      }
    });
    cluster.await(cluster.request("1", "one"));
    cluster.await(cluster.request("1", "two"));
    assertEquals(1, told.size());
    assertTrue(leader().state().running());
  }

  @Test
  void tagsOfTheApplicationAreAdded() {
    cluster.start("1");
    RaftMeters.create(cluster.server("1").node(), registry,
      new RaftMetersOptions().setTags(Tags.of("region", "north")));
    assertNotEquals(0, registry.find("rafty.term").tags("region", "north", "node", "1", "group", "default").gauges()
      .size());
  }

  private void hasCertificate(SimServer server) {
    ((LocalNode) server.node()).certificate(2_000_000_000, false, "");
    cluster.run(15_000);
  }

  @Test
  void onlyAServerWithACertificateHasAMeterForItsExpiry() {
    start("1", "2");
    hasCertificate(cluster.server("1"));
    assertEquals(2e9, gauge("rafty.certificate.expiry", cluster.server("1")));
    assertEquals(1, registry.find("rafty.certificate.expiry").gauges().size());
  }

  @Test
  void theManualHasATableOfThem() throws IOException {
    start("1", "2", "3");
    cluster.await(cluster.request(leader().id(), "one"));
    hasCertificate(leader());
    NodeMeters ofService =
      new NodeMeters(leader().node(), new MeterSet(registry, Tags.of("node", "0", "group", "default"), false));
    ofService.consumerLag("", "mail", 0);
    ofService.stateSize(0, 0, 0);
    ofService.timersWaiting("", 0, 0);
    ((LocalNode) leader().node()).jobsMeasured(
      List.of(new JobMeasurement("", "report", 0, 0, false, 0, false, false, Optional.empty(), Optional.empty())));
    HandlerMeters ofHandlers = new HandlerMeters(new MeterSet(registry, Tags.empty(), false));
    ofHandlers.handlerEnded("", RaftMeasurements.HandlerKind.COMMAND, "Pay", RaftMeasurements.HandlerOutcome.OK, 1);
    ofHandlers.consumerEnded("", "mail", true, 1);
    Map<String, String> rows = new TreeMap<>();
    registry.getMeters().stream().filter(meter -> !meter.getId().getName().endsWith(".percentile"))
      .forEach(meter -> rows.put(meter.getId().getName(), row(meter)));
    Manual.says("monitoring.adoc", "meters",
      "[cols=\"3,1,1,2,4\"]\n|===\n| Meter | Type | Unit | Tags | Description\n\n"
      + rows.values().stream().collect(Collectors.joining("\n")) + "\n|===\n");
  }

  private static String row(Meter meter) {
    String unit = Optional.ofNullable(meter.getId().getBaseUnit()).orElse("");
    String tags = StreamSupport.stream(meter.getId().getTagsAsIterable().spliterator(), false).map(tag -> tag.getKey())
      .filter(key -> !List.of("node", "group").contains(key)).map(key -> "`" + key + "`")
      .collect(Collectors.joining(", "));
    return "| `" + meter.getId().getName() + "` | " + meter.getId().getType().name().toLowerCase()
      .replace('_', ' ') + " | " + unit + " | " + tags + " | " + meter.getId().getDescription() + ".";
  }
}
