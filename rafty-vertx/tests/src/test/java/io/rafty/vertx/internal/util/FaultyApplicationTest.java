package io.rafty.vertx.internal.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.Codec;
import io.rafty.vertx.Depth;
import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.RaftMeasurements;
import io.rafty.vertx.spi.SnapshotStore;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each method that an application implements misbehaves in each way, on one server of five. The other servers must keep
 * working. The faulty server must keep up or say why it cannot, must complete all its calls, and must recover when a
 * corrected version is deployed. For storage and transport, the server must name the method and the cause, unless all
 * servers recover from a Future that fails or does not complete.
 */
@Simulated
@Tag("full")
class FaultyApplicationTest {

  /**
   * The methods that are not tested. A node calls them only through another method, or only for applications and
   * services that use the corresponding feature. {@code FaultyMeasurementsTest} has those of handlers, consumers and
   * jobs.
   */
  private static final Set<String> UNCALLED = Set.of("DiskStateMachine.open", "ChunkSource.forEach",
    "ChunkSource.forEachWhile", "ChunkSource.toFolder", "Codec.encode", "Codec.decode",
    "RaftMeasurements.handlerFailed", "RaftMeasurements.consumerLag",
    "RaftMeasurements.stateSize", "RaftMeasurements.timersWaiting", "RaftMeasurements.handlerEnded",
    "RaftMeasurements.consumerEnded", "RaftMeasurements.jobs");
  /** The methods of a peer that are only hints, so their failure has no effect. */
  private static final Set<String> HINTS = Set.of("warmUp", "heardFrom", "onFailing");
  private static final long ENOUGH_MILLIS = 25_000;

  private FaultyApplication application;
  private SimCluster cluster;
  private SimServer faulty;
  private final List<String> acknowledged = new ArrayList<>();
  private int written;
  private boolean waitsRightly;
  private boolean recovered = true;

  /**
   * Returns the faults to test. The long search tries all faults. CI tries the faults of storage and transport, and a
   * sample of the rest.
   */
  static Stream<Arguments> faults() {
    List<Arguments> faults = new ArrayList<>();
    for (Class<?> type : FaultyApplication.TYPES.stream().filter(each -> each != BatchStateMachine.class).toList()) {
      for (Method method : Forwarders.methodsOf(type)) {
        if (!UNCALLED.contains(type.getSimpleName() + "." + method.getName())) {
          Stream.of(Misbehaviour.values()).filter(way -> way.fits(method))
            .forEach(way -> faults.add(Arguments.of(type, method.getName(), way)));
        }
      }
    }
    return IntStream.range(0, faults.size())
      .filter(i -> i % (isStorageOrTransport((Class<?>) faults.get(i).get()[0]) ? Depth.of(67, 1, 1)
        : Depth.of(67, 13, 1)) == 0).mapToObj(faults::get);
  }

  private static boolean isStorageOrTransport(Class<?> type) {
    return type.getPackage() == Log.class.getPackage() && type != RaftMeasurements.class;
  }

  @ParameterizedTest(name = "{1} of {0} {2}")
  @MethodSource("faults")
  void aFaultyApplicationHarmsOnlyItsOwnServer(Class<?> type, String method, Misbehaviour misbehaviour) {
    application = new FaultyApplication(type, method, misbehaviour);
    waitsRightly = misbehaviour == Misbehaviour.NEVER_ENDS;
    // the node calls replace only if it needs a copy of the database just after a sync, so sync often
    boolean replaces = method.equals("replace");
    cluster = SimCluster.of(1).plant(application).limits(options -> options.setSessionTimeout(600_000).setTailBytes(0)
      .setMaxPendingRequests(8).setHeartbeatInterval(250).setDiskCheckInterval(method.equals("check") ? 4_000 : 0)
      .setEraseWithin(method.equals("eraseOnCompaction") ? 1_200_000 : 0)
      .setSnapshots(new SnapshotOptions().setLogBytes(replaces ? 1 : 500).setChunkBytes(200)));
    if (type == DiskStateMachine.class || replaces) {
      cluster.onDatabases();
    }
    faulty = cluster.start("1", "2", "3", "4", "5").server(FaultyApplication.SERVER);
    cluster.run(2_000);
    cluster.await(faulty.node().transferLeadership(faulty.id()));

    application.arm(true);
    leadsWhileAFollowerNeedsASnapshot();
    assertKeepsUpOrSaysWhy();
    stop();
    returnsAndNeedsASnapshot();
    assertKeepsUpOrSaysWhy();
    stop();
    if (isStorageOrTransport(type) && !application.isNamed()) {
      assertTrue(recovered && (HINTS.contains(method) || Set.of(Misbehaviour.FAILS, Misbehaviour.NEVER_ENDS)
        .contains(misbehaviour)), () -> "not named in:\n" + String.join("\n", application.reports()));
    }
    application.arm(false);
    faulty.start();

    assertAllHaveEachCommandOnce();
    assertTrue(application.calls() > 0, "the story does not reach " + type.getSimpleName() + "." + method);
  }

  private void leadsWhileAFollowerNeedsASnapshot() {
    cluster.server("5").kill();
    cluster.run(1_500);
    write();
    cluster.server("5").start();
    List<Future<?>> tooMany = Stream.<Future<?>>generate(() -> cluster.request(faulty.id(), "c" + written++)).limit(10)
      .toList();
    assertAllEnd(tooMany);
    assertAllEnd(List.of(faulty.node().request(Buffer.buffer(FaultyApplication.GARBAGE)),
      faulty.node().read(Buffer.buffer()), faulty.node().vitals(), ClusterStatus.of(faulty.node())));
    faulty.node().changes(0, Codec.text()).exceptionHandler(failure -> { }).handler(change -> { });
    faulty.node().snapshot().onSuccess(SnapshotStore.Reader::close);
    cluster.run(12_000);
  }

  private void returnsAndNeedsASnapshot() {
    cluster.run(1_500);
    write();
    Future<Void> started = Future.succeededFuture();
    try {
      started = faulty.start();
    } catch (Throwable refusedAtOnce) {
      assertTrue(application.calls() > 0, refusedAtOnce::toString);
      faulty.kill();
    }
    cluster.run(12_000);
    if (!started.isComplete()) {
      // a starting node checks for overdue calls only every ten seconds
      cluster.run(10_000);
    }
    assertTrue(waitsRightly || started.isComplete(), "the start does not end");
    faulty.snapshotDisk().failNextForce(true);
    write();
    faulty.snapshotDisk().failNextForce(false);
    cluster.isolate(faulty.id());
    cluster.run(1_500);
    cluster.heal();
  }

  /** Sends commands until the cluster has acknowledged enough commands to trigger a few snapshots. */
  private void write() {
    long end = cluster.world().millis() + ENOUGH_MILLIS;
    for (int wanted = acknowledged.size() + 30; acknowledged.size() < wanted; cluster.run(50)) {
      assertTrue(cluster.world().millis() < end, () -> "the healthy servers do not go on\n" + cluster.describe());
      String command = "c" + written++;
      cluster.request("2", command).onSuccess(result -> acknowledged.add(command));
    }
  }

  private void assertKeepsUpOrSaysWhy() {
    long committed = cluster.server("2").state().lastApplied();
    cluster.runUntil("it keeps up, stops, or says why not", ENOUGH_MILLIS,
      () -> !faulty.running() || faulty.state().lastApplied() >= committed || !faulty.state().note().isEmpty());
    recovered &= cluster.servers().stream().allMatch(each -> each.running() && each.state().lastApplied() >= committed);
    assertTrue(waitsRightly || !faulty.state().note().contains("has not completed"), faulty.state()::note);
  }

  private void stop() {
    if (faulty.running()) {
      assertAllEnd(List.of(faulty.stop()));
    }
  }

  private void assertAllEnd(List<Future<?>> calls) {
    if (faulty.running()) {
      cluster.runUntil("all calls end", ENOUGH_MILLIS,
        () -> !faulty.running() || calls.stream().allMatch(Future::isComplete));
    }
  }

  private void assertAllHaveEachCommandOnce() {
    cluster.run(5_000);
    cluster.runUntil("all servers are equal", ENOUGH_MILLIS,
      () -> cluster.servers().stream().map(server -> cluster.journal(server.id())).distinct().count() == 1);
    List<String> journal = cluster.journal(faulty.id());
    assertTrue(journal.containsAll(acknowledged), "an acknowledged command is lost");
    assertEquals(journal.size(), Set.copyOf(journal).size(), "a command was applied twice");
  }
}
