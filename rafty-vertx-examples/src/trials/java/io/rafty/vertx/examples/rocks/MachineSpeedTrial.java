package io.rafty.vertx.examples.rocks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.Codec;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.examples.BesideTheBuild;
import io.rafty.vertx.examples.rocks.LoadedCluster.Round;
import io.rafty.vertx.examples.rocks.LoadedCluster.Variant;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the gain from batches, and the cost of comparing replicas. Two clusters take turns in short rounds, so that
 * both run under the same conditions. Only the ratio of their results is meaningful.
 */
class MachineSpeedTrial {

  private static final int CLUSTERS = Integer.getInteger("rafty.speed.clusters", 3);
  private static final int ROUNDS = Integer.getInteger("rafty.speed.rounds", 10);
  private static final int WARM_ROUNDS = 10;
  private static final long ROUND_MILLIS = 500;

  private static final Buffer RESULT = Buffer.buffer("12345678");
  private static final List<Buffer> PUTS = IntStream.range(0, 10_000)
    .mapToObj(key -> Command.CODEC.encode(new Command.Put("key-" + key, "x".repeat(50), 0))).toList();
  private static final Variant INLINE = new Variant("inline", (vertx, folder) -> new Inline(),
    UnaryOperator.identity());

  @TempDir(factory = BesideTheBuild.class)
  private Path folder;

  @Test
  void batchesOnAWorkerReachHalfOfTheThroughputOnTheEventLoop() throws IOException {
    Ratio ratio = compare(new Variant("batches on a worker", (vertx, files) -> new OnWorker(vertx),
      UnaryOperator.identity()), INLINE);
    assertTrue(ratio.mean() >= 0.5, ratio::toString);
  }

  @Test
  void batchesMakeTheStoreTenTimesAsFast() throws IOException {
    Ratio ratio = compare(new Variant("RocksDB", Store::new, UnaryOperator.identity()),
      new Variant("RocksDB without batches", (vertx, files) -> new OneByOne(new Store(vertx, files)),
        UnaryOperator.identity()));
    assertTrue(ratio.mean() >= 10, ratio::toString);
  }

  /** Fails only if the whole confidence interval is below the limit. */
  @Test
  void comparingReplicasCostsTwoPercentAtMost() throws IOException {
    Ratio ratio = compare(INLINE,
      new Variant("not compared", INLINE.machine(), options -> options.setCompareReplicas(false)));
    assertTrue(ratio.high() >= 0.98, ratio::toString);
  }

  private Ratio compare(Variant variant, Variant base) throws IOException {
    List<Round> ours = new ArrayList<>();
    List<Round> theirs = new ArrayList<>();
    for (int cluster = 0; cluster < CLUSTERS; cluster++) {
      try (LoadedCluster one = new LoadedCluster(variant, folder, PUTS);
        LoadedCluster other = new LoadedCluster(base, folder, PUTS)) {
        for (int round = cluster == 0 ? -WARM_ROUNDS : -2; round < ROUNDS; round++) {
          boolean oursFirst = round % 2 == 0;
          Round first = (oursFirst ? one : other).load(ROUND_MILLIS);
          Round second = (oursFirst ? other : one).load(ROUND_MILLIS);
          if (round >= 0) {
            ours.add(oursFirst ? first : second);
            theirs.add(oursFirst ? second : first);
          }
        }
      }
    }
    Ratio speed = Ratio.of(ours, theirs, Round::perSecond);
    System.out.printf(Locale.ROOT, "%s / %s, %d rounds, load average %.1f%n"
      + "  commands per second: %.0f / %.0f, ratio %s%n  processor ns per command: %.0f / %.0f, ratio %s%n",
      variant.name(), base.name(), ours.size(), ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
      median(ours, Round::perSecond), median(theirs, Round::perSecond), speed,
      median(ours, Round::processorNanos), median(theirs, Round::processorNanos),
      Ratio.of(ours, theirs, Round::processorNanos));
    return speed;
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
    return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
  }

  /** The geometric mean of the ratios of neighbouring rounds. The bounds are two standard errors below and above it. */
  private record Ratio(double mean, double low, double high) {

    static Ratio of(List<Round> ours, List<Round> theirs, ToDoubleFunction<Round> figure) {
      int count = ours.size();
      List<Double> logs = IntStream.range(0, count)
        .mapToObj(i -> Math.log(figure.applyAsDouble(ours.get(i)) / figure.applyAsDouble(theirs.get(i)))).toList();
      double mean = logs.stream().mapToDouble(log -> log).sum() / count;
      double squares = logs.stream().mapToDouble(log -> (log - mean) * (log - mean)).sum();
      double error = 2 * Math.sqrt(squares / (count - 1) / count);
      return new Ratio(Math.exp(mean), Math.exp(mean - error), Math.exp(mean + error));
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)", mean, low, high);
    }
  }

  /** A state machine that does nothing, on the event loop. */
  private static class Inline implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(RESULT);
    }

    @Override
    public Future<Optional<ChunkSource>> snapshot() {
      return Future.succeededFuture(Optional.of(ChunkSource.of(RESULT)));
    }

    @Override
    public Future<Void> restore(long index, ChunkSource chunks) {
      return chunks.forEach(chunk -> { });
    }
  }

  /** A state machine that does nothing, on a worker thread. */
  private static final class OnWorker extends Inline implements BatchStateMachine {

    private final Vertx vertx;

    OnWorker(Vertx vertx) {
      this.vertx = vertx;
    }

    @Override
    public Future<Void> apply(CommandBatch batch) {
      return vertx.executeBlocking(() -> {
        batch.applyEach(command -> RESULT);
        return null;
      }, false);
    }
  }

  /**
   * A wrapper that hides from the node that the store takes batches. As a side effect, the node does not close the
   * store.
   */
  private record OneByOne(Store store) implements StateMachine {

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return store.apply(index, command);
    }

    @Override
    public Future<Buffer> apply(long index, long clusterMillis, Buffer command) {
      return store.apply(index, clusterMillis, command);
    }

    @Override
    public Optional<Codec<?>> commandCodec() {
      return store.commandCodec();
    }

    @Override
    public Future<Long> lastApplied() {
      return store.open();
    }
  }
}
