package io.rafty.vertx.benchmarks;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Requests to a cluster in this process, in a closed loop, like {@code throughput} and {@code reads} of the program,
 * but with the features of JMH: forks, profilers, results as JSON.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
public class RequestBenchmark {

  private static final int REQUESTS = 2_048;

  /** The library to measure. */
  @Param("rafty-vertx")
  String contender;

  /** A kind of {@link Work}; those at a follower are for {@code -p}, since one server alone has none. */
  @Param({"WRITE", "READ"})
  String kind;

  /** Whether reads may rely on clocks. */
  @Param("false")
  boolean leases;

  @Param({"1", "3", "5"})
  int nodes;

  @Param({"http", "inProcess"})
  String transport;

  @Param({"file", "memory"})
  String log;

  @Param({"100", "1024", "65536"})
  int payload;

  @Param({"1", "256", "1024"})
  int outstanding;

  private Scratch scratch;
  private Cluster cluster;
  private Contender.Request request;

  /** Not measured. */
  @org.openjdk.jmh.annotations.Setup(Level.Trial)
  public void start() throws Exception {
    scratch = Scratch.create();
    cluster = Cluster.start(contender, Setup.of(nodes, transport.equals("http"), log.equals("file"), scratch.path())
      .withLeases(leases));
    Work work = new Work(Work.Kind.valueOf(kind), payload, outstanding, 0);
    request = cluster.request(work);
  }

  /** Not measured. */
  @TearDown(Level.Trial)
  public void stop() throws Exception {
    cluster.close();
    scratch.close();
  }

  /** Measured. */
  @Benchmark
  @OperationsPerInvocation(REQUESTS)
  public int requests() throws InterruptedException {
    return Batch.run(request, REQUESTS, outstanding);
  }
}
