package io.rafty.vertx.scenario.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.internal.node.loop.HostSettings;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.sim.InHeap;
import io.rafty.vertx.sim.Nodes;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The results of a batch must stay within their share of the heap. Each command specifies the size of its result. */
@Simulated
class BatchResultsTest {

  private static final long HEAP = 16 << 20;
  private static final int SHARE = (int) HeapShare.RESULTS.of(HEAP);

  private int largestBatch;
  private final BatchStateMachine verbose = batch -> {
    largestBatch = Math.max(largestBatch, batch.size());
    batch.forEach(command -> command.succeed(Buffer.buffer(new byte[Integer.parseInt(command.bytes().toString())])));
    return Future.succeededFuture();
  };
  private final SimCluster cluster = SimCluster.of(3).plant(new Plant() {
    @Override
    public Nodes nodes() {
      return new InHeap(HEAP, id -> HostSettings.standalone());
    }

    @Override
    public StateMachine machine(String server, StateMachine journal) {
      return (BatchStateMachine) verbose::apply;
    }
  });

  @BeforeEach
  void begin() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    burst(1, 1);
  }

  private List<Future<Buffer>> burst(int commands, int resultBytes) {
    List<Future<Buffer>> results = IntStream.range(0, commands)
      .mapToObj(each -> cluster.leader().orElseThrow().node().request(Buffer.buffer("" + resultBytes))).toList();
    cluster.runUntil("all have ended", 20_000, () -> results.stream().allMatch(Future::isComplete));
    return results;
  }

  @Test
  void aBurstOfLargeResultsIsAnsweredInSmallBatches() {
    assertTrue(burst(200, SHARE / 20).stream().allMatch(Future::succeeded));
    assertEquals(16, largestBatch);
  }

  @Test
  void batchesWithSmallResultsGrow() {
    assertTrue(burst(500, 10).stream().allMatch(Future::succeeded));
    assertTrue(largestBatch >= 256, "the largest had " + largestBatch);
  }

  @Test
  void aSingleResultMayExceedTheShare() {
    assertEquals(2 * SHARE, cluster.await(burst(1, 2 * SHARE).get(0)).length());
  }

  @Test
  void resultsWithoutRoomAreWithheldAndTheReplicasStillAgree() {
    // a restarted server applies smaller batches, so it keeps results that the other servers drop
    String other = cluster.leader().orElseThrow().id().equals("1") ? "2" : "1";
    burst(500, 10);
    cluster.server(other).kill();
    cluster.server(other).start();
    List<Future<Buffer>> results = burst(100, SHARE / 10 - 1);

    assertTrue(results.subList(0, 10).stream().allMatch(Future::succeeded));
    Throwable dropped = assertInstanceOf(UnknownOutcomeException.class, results.get(50).cause());
    assertTrue(dropped.getMessage().startsWith(FixedLimits.RESULT_TOO_LARGE + " for its batch"), dropped::getMessage);
    assertTrue(burst(100, SHARE / 10 - 1).stream().allMatch(Future::succeeded));
    cluster.run(10_000);
    assertEquals(ClusterStatus.Health.WELL, cluster.await(ClusterStatus.of(cluster.server(other).node())).health());
  }
}
