package io.rafty.vertx.benchmarks.jmh;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.failover.Elections;
import io.rafty.vertx.benchmarks.machine.Scratch;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The time from the loss of the leader to the first command that its successor has committed. Every server is a
 * process with a log on disk, and every iteration is one election.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 2)
@Measurement(iterations = 15)
@Fork(1)
public class ElectionBenchmark {

  private static final int PATIENCE_SECONDS = 60;

  /** A killed leader's connections close at once; a frozen leader is missed only after the election timeout. */
  @Param({"KILLED", "FROZEN"})
  String leader;

  @Param("3")
  int nodes;

  private Elections.Way way;
  private Scratch scratch;
  private Elections elections;

  /** Not measured. */
  @org.openjdk.jmh.annotations.Setup(Level.Trial)
  public void start() throws Exception {
    way = Elections.Way.valueOf(leader);
    scratch = Scratch.create();
    elections = Elections.start(Subject.of(Contender.OURS), Setup.of(nodes, true, true, scratch.path()), false);
  }

  /** Measured. */
  @Benchmark
  public void failover() throws Exception {
    if (elections.stopLeader(way, PATIENCE_SECONDS).isEmpty()) {
      // JMH tears nothing down after a failure, and a frozen process cannot end by itself
      stop();
      throw new IllegalStateException("none of " + nodes + " servers took over in " + PATIENCE_SECONDS + " s");
    }
  }

  /** Not measured. */
  @TearDown(Level.Iteration)
  public void heal() throws Exception {
    elections.bringBack(way);
    elections.settle();
  }

  /** Not measured. */
  @TearDown(Level.Trial)
  public void stop() throws Exception {
    elections.close();
    scratch.close();
  }
}
