package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Simulated;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Small commands at a steady rate, in virtual time, with the latencies of real disks and networks. */
@Simulated
@Tag("full")
class SteadyLoadTest {

  private static final int PER_SECOND = 10_000;
  private static final int COMMANDS = 2_000;

  /**
   * A command needs a round trip and a sync. It also waits for the sync in progress, on average for half a sync, but
   * never for room in the replication window. Syncs vary by a fifth. Messages leave once a millisecond, and links have
   * a small delay of their own.
   */
  @ParameterizedTest(name = "syncs of {0} us, round trips of {1} us")
  @CsvSource({"3000, 1000", "10000, 1000", "200, 50000", "3000, 50000"})
  void aCommandWaitsForLittleButTheDiskAndTheNetwork(long sync, long roundTrip) {
    SplittableRandom random = new SplittableRandom(1);
    SimCluster cluster = SimCluster.of(1).diskLatency(() -> random.nextLong(sync * 4 / 5, sync * 6 / 5))
      .limits(options -> options.setSegmentBytes(1 << 20)).start("1", "2", "3");
    for (SimServer from : cluster.servers()) {
      cluster.servers().forEach(to -> cluster.network().slow(from.id(), to.id(), roundTrip / 2));
    }
    cluster.runUntil("a leader", 10_000, () -> cluster.leader().isPresent());
    SimServer leader = cluster.leader().orElseThrow();
    cluster.await(leader.node().request(Buffer.buffer("first")));

    List<Long> latencies = new ArrayList<>();
    int writing = 0;
    for (int i = 0; i < COMMANDS; i++) {
      long began = cluster.world().micros();
      leader.node().request(Buffer.buffer("c" + i)).onSuccess(done -> latencies.add(cluster.world().micros() - began));
      cluster.runMicros(1_000_000 / PER_SECOND);
      writing += leader.disk().busy() ? 1 : 0;
    }
    cluster.run(1_000);

    assertEquals(COMMANDS, latencies.size());
    Collections.sort(latencies);
    long median = latencies.get(COMMANDS / 2);
    assertTrue(median < roundTrip + sync * 7 / 4 + 2_000, "the median is " + median + " us");
    assertTrue(writing > COMMANDS * 0.95, "the disk was busy at " + writing + " of " + COMMANDS + " looks");
  }
}
