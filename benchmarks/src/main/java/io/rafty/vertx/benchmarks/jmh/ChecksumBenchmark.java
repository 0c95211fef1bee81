package io.rafty.vertx.benchmarks.jmh;

import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures what divergence detection costs a server per command. The cost is too small to be visible in a cluster
 * benchmark.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 2, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ChecksumBenchmark {

  @Param({"8", "1024"})
  int resultBytes;

  private final CommandOutcomeChecksum checksum = new CommandOutcomeChecksum();
  private byte[] result = new byte[0];
  private long index;

  /** Prepares the benchmark. This method is not measured. */
  @Setup
  public void start() {
    result = new byte[resultBytes];
  }

  /** Adds the result of one command. */
  @Benchmark
  public CommandOutcomeChecksum result() {
    checksum.result(++index, result);
    return checksum;
  }
}
