package io.rafty.vertx.benchmarks;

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
 * The time from a command at the leader to its result: sent over HTTP, synced to the disks of a majority, and applied.
 * One command at a time, from the thread of JMH, so the handoff to the event loop and back is included.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 5)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class ReplicationBenchmark {

  @Param("3")
  int nodes;

  @Param("100")
  int payload;

  private Scratch scratch;
  private Cluster cluster;
  private Contender.Request command;

  /** Not measured. */
  @org.openjdk.jmh.annotations.Setup(Level.Trial)
  public void start() throws Exception {
    scratch = Scratch.create();
    System.out.println(Scratch.warning(scratch.fileSystem()));
    cluster = Cluster.start(Row.OURS, Setup.of(nodes, true, true, scratch.path()));
    command = cluster.server(false).writes(new byte[payload]);
  }

  /** Measured. */
  @Benchmark
  public int commit() throws InterruptedException {
    return Batch.run(command, 1, 1);
  }

  /** Not measured. */
  @TearDown(Level.Trial)
  public void stop() throws Exception {
    cluster.close();
    scratch.close();
  }
}
