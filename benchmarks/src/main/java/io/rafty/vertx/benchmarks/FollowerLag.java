package io.rafty.vertx.benchmarks;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.benchmarks.contenders.Groups;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.load.Batch;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures how long after the leader's state machine those of both followers have a command that no other follows.
 * Three servers in this process, over HTTP, with default options.
 */
final class FollowerLag {

  private static final int SERVERS = 3;
  private static final int TO_WARM_UP = 3_000;
  private static final int QUIET_MILLIS = 20;
  private static final int PATIENCE_SECONDS = 10;

  private FollowerLag() {
  }

  static Sample measure(int seconds) throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.create()) {
      Setup setup = Setup.of(SERVERS, true, true, scratch.path());
      BlockingQueue<Long> applied = new LinkedBlockingQueue<>();
      List<Vertx> instances = Stream.generate(Vertx::vertx).limit(SERVERS).toList();
      try {
        List<RaftNode> nodes = new ArrayList<>();
        for (Vertx vertx : instances) {
          RaftVerticle server = RaftVerticle.create(setup.options(nodes.size()), (index, command) -> {
            applied.add(System.nanoTime());
            return Future.succeededFuture(Buffer.buffer());
          });
          RaftyContender.await(vertx.deployVerticle(server));
          nodes.add(server.node());
        }
        return measure(RaftyContender.writes(Groups.leader(nodes), new byte[Work.PAYLOAD]), applied, seconds);
      } finally {
        instances.forEach(vertx -> RaftyContender.await(vertx.close()));
      }
    }
  }

  private static Sample measure(Request command, BlockingQueue<Long> applied, int seconds) throws InterruptedException {
    Batch.run(command, TO_WARM_UP, 1);
    firstToLast(applied, SERVERS * TO_WARM_UP);
    Histogram lags = new Histogram(3);
    Usage before = Usage.now(List.of());
    while (System.nanoTime() - before.nanos() < TimeUnit.SECONDS.toNanos(seconds)) {
      new CountDownLatch(1).await(QUIET_MILLIS, TimeUnit.MILLISECONDS);
      Batch.run(command, 1, 1);
      lags.recordValue(firstToLast(applied, SERVERS));
    }
    return Sample.of(Metric.P50, lags.getValueAtPercentile(50) / 1e6).with(Metric.MAX, lags.getMaxValue() / 1e6)
      .with(Metric.OTHER_LOAD, Usage.now(List.of()).since(before).otherLoad());
  }

  private static long firstToLast(BlockingQueue<Long> applied, int count) throws InterruptedException {
    LongSummaryStatistics times = new LongSummaryStatistics();
    while (times.getCount() < count) {
      long time = Optional.ofNullable(applied.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).orElseThrow(() ->
        new IllegalStateException("a server did not apply a command within " + PATIENCE_SECONDS + " s"));
      times.accept(time);
    }
    return times.getMax() - times.getMin();
  }
}
