package io.rafty.vertx.metrics;

import static java.lang.Double.NaN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.sim.SimCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The quorum margin on each server of a simulated cluster. */
@Tag("full")
class PolledMetersTest {

  private final SimCluster cluster = SimCluster.of(11);
  private final RaftMetersOptions metering = new RaftMetersOptions();
  private long blocked;
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT,
    new VirtualClock(() -> cluster.world().millis() + blocked));

  private void start(String... ids) {
    cluster.start(ids).servers().forEach(server -> RaftMeters.create(server.node(), registry, metering));
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
  }

  private double gauge(String name, String id) {
    return registry.get(name).tag("node", id).gauge().value();
  }

  /** What the next scrape finds, a usual interval from now. */
  private List<Double> margins(String... ids) {
    cluster.run(15_000);
    return Stream.of(ids).map(id -> gauge("rafty.quorum.margin", id)).toList();
  }

  @Test
  void leaderAndFollowersCountEachLossAndEachReturn() {
    start("1", "2", "3", "4", "5");
    assertEquals(List.of(2.0, 2.0, 2.0), margins("1", "2", "3"));
    cluster.server("5").kill();
    assertEquals(List.of(1.0, 1.0, 1.0), margins("1", "2", "3"));
    cluster.server("4").kill();
    assertEquals(List.of(0.0, 0.0, 0.0), margins("1", "2", "3"));
    cluster.server("5").start();
    assertEquals(List.of(1.0, 1.0, 1.0), margins("1", "2", "3"));
  }

  @Test
  void aServerThatIsCutOffCannotTell() {
    start("1", "2", "3");
    assertEquals(List.of(1.0), margins("1"));
    cluster.isolate("1");
    assertEquals(List.of(NaN, 0.0, 0.0), margins("1", "2", "3"));
  }

  @Test
  void bothHalvesOfAnEvenSplitKnowWithoutALeaderThatAVoterIsMissing() {
    start("1", "2", "3", "4");
    assertEquals(List.of(1.0), margins("1"));
    cluster.partition(List.of("1", "2"), List.of("3", "4"));
    assertEquals(List.of(-1.0, -1.0, -1.0, -1.0), margins("1", "2", "3", "4"));
  }

  @Test
  void aSingleServerHasNoMarginAndADiskThatCannotBeMeasuredIsNotFull() {
    start("1");
    assertEquals(List.of(0.0), margins("1"));
    assertEquals(NaN, gauge("rafty.disk.free", "1"));
  }

  @Test
  void theMarginOfABlockedNodeExpires() {
    start("1", "2", "3");
    assertEquals(List.of(1.0), margins("1"));
    blocked += 15_000;
    gauge("rafty.quorum.margin", "1");
    blocked += 15_000;
    assertEquals(NaN, gauge("rafty.quorum.margin", "1"));
    assertEquals(List.of(1.0), margins("1"));
  }

  @Test
  void anIdleGroupStaysIdleAndStillCountsALoss() {
    cluster.limits(options -> options.setIdleSlowdown(10));
    start("1", "2", "3");
    assertEquals(List.of(1.0, 1.0, 1.0), margins("1", "2", "3"));
    Timer heartbeats = registry.get("rafty.peer.roundtrip").timer();
    long before = heartbeats.count();
    cluster.run(30_000);
    assertTrue(heartbeats.count() - before <= 31, () -> heartbeats.count() - before + " heartbeats in 30 s");
    cluster.server("3").kill();
    assertEquals(List.of(0.0, 0.0), margins("1", "2"));
  }

  @Test
  void withAQuietIntervalOnlyANodeThatSeesAChangePollsEarly() {
    metering.setQuietPollInterval(60_000);
    start("1", "2", "3");
    assertEquals(List.of(1.0, 1.0, 1.0), margins("1", "2", "3"));
    String leader = cluster.leader().orElseThrow().id();
    List<String> followers = Stream.of("1", "2", "3").filter(id -> !id.equals(leader)).toList();
    cluster.server(followers.get(0)).kill();
    assertEquals(List.of(0.0, 1.0), margins(leader, followers.get(1)));
    cluster.run(45_000);
    assertEquals(List.of(0.0, 0.0), margins(leader, followers.get(1)));
  }

  @Test
  void aPollIntervalThatWouldFloodTheClusterIsRefused() {
    assertEquals("pollInterval is 5 ms; allowed: 100 to 3600000",
      assertThrows(IllegalArgumentException.class, () -> new RaftMetersOptions().setPollInterval(5)).getMessage());
  }
}
