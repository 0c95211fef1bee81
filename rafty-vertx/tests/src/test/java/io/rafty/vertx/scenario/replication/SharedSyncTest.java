package io.rafty.vertx.scenario.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.scenario.Story;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.testkit.internal.Network;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Callers that wait for their responses share one disk sync, without delaying other callers. All times are simulated.
 */
@Simulated
@Tag("full")
public class SharedSyncTest extends Story {
  private static final long DISK_MICROS = 2_000;
  private static final long RUN_MILLIS = 3_000;

  private final List<Long> latencies = new ArrayList<>();
  private long round;

  private SimCluster cluster(long diskMicros, long oneWayMicros) {
    SimCluster cluster = newCluster();
    cluster.limits(options -> new RaftOptions().setNodeId(options.getNodeId()).setAddress(options.getAddress()))
      .diskLatency(() -> diskMicros).machines(() -> (index, command) -> Future.succeededFuture(Buffer.buffer()))
      .start("1", "2", "3");
    cluster.network().weather(new Network.Weather(0, 0, oneWayMicros, oneWayMicros, 0));
    write(cluster, "first");
    cluster.run(1_000);
    return cluster;
  }

  private Future<Buffer> timed(SimCluster cluster) {
    long began = cluster.world().micros();
    return cluster.request(leader(cluster).id(), "x")
      .onSuccess(done -> latencies.add(cluster.world().micros() - began));
  }

  /** Each caller takes up to 200 microseconds to send its next command. Returns the median latency of the commands. */
  private long closedLoop(SimCluster cluster, int callers) {
    SplittableRandom random = new SplittableRandom(1);
    long own = ++round;
    IntStream.range(0, callers).forEach(caller -> call(cluster, random, own));
    cluster.run(RUN_MILLIS);
    round++;
    return percentile(cluster, 50);
  }

  private void call(SimCluster cluster, SplittableRandom random, long ofRound) {
    cluster.world().after(random.nextLong(200), () -> {
      if (round == ofRound) {
        timed(cluster).onSuccess(done -> call(cluster, random, ofRound));
      }
    });
  }

  private long independent(SimCluster cluster, int perSecond, int percentile) {
    SplittableRandom random = new SplittableRandom(1);
    for (long sent = 0; sent < perSecond * RUN_MILLIS / 1_000; sent++) {
      timed(cluster).onFailure(failure -> latencies.add(Long.MAX_VALUE));
      cluster.runMicros((long) (random.nextExponential() * 1e6 / perSecond));
    }
    return percentile(cluster, percentile);
  }

  private long percentile(SimCluster cluster, int percentile) {
    cluster.run(100);
    long micros = latencies.stream().sorted().toList().get(latencies.size() * percentile / 100);
    latencies.clear();
    return micros;
  }

  private static void assertAtMost(double factor, long alone, long micros) {
    assertTrue(micros <= factor * alone, micros + " microseconds, and a single caller needs " + alone);
  }

  @Test
  public void callersThatWaitForTheirResponsesNeedOneSync() {
    SimCluster cluster = cluster(DISK_MICROS, 50);
    long alone = closedLoop(cluster, 1);
    assertAtMost(1.15, alone, closedLoop(cluster, 8));
    assertAtMost(1.15, alone, closedLoop(cluster, 64));
  }

  @Test
  void aCallerThatIsLeftAloneWaitsForNobody() {
    SimCluster cluster = cluster(DISK_MICROS, 50);
    long alone = closedLoop(cluster, 1);
    closedLoop(cluster, 8);
    assertAtMost(1, alone, closedLoop(cluster, 1));
  }

  /** An independent caller waits only for the rest of the sync in progress, and then for its own sync. */
  @Test
  public void independentCallersWaitForNobody() {
    SimCluster cluster = cluster(DISK_MICROS, 50);
    long alone = closedLoop(cluster, 1);
    for (int perSecond : List.of(100, 300, 1_000, 3_000)) {
      assertAtMost(2, alone, independent(cluster, perSecond, 95));
    }
  }

  @Test
  public void commandsDoNotWaitForARoundTripToDistantFollowers() {
    SimCluster cluster = cluster(200, 2_500);
    long alone = closedLoop(cluster, 1);
    assertAtMost(1.15, alone, closedLoop(cluster, 8));
    assertAtMost(1.15, alone, independent(cluster, 1_000, 90));
  }
}
