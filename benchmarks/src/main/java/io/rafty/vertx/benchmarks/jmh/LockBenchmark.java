package io.rafty.vertx.benchmarks.jmh;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.shared.FencedLock;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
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
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the cost of handing a lock to the next waiter: each holder releases the lock and joins the queue again. It
 * uses one in-memory server, so that no network or disk hides the work on the node's thread.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 10, time = 1)
@Fork(2)
public class LockBenchmark {

  private static final int GRANTS_PER_INVOCATION = 256;
  private static final long TIMEOUT_MILLIS = 3_600_000;

  @Param({"10", "1000"})
  int waiters;

  private final Deque<Future<FencedLock>> queue = new ArrayDeque<>();
  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final RaftNode node = RaftNode.create(vertx, new RaftOptions().setNodeId("a").setAddress("a"),
    InMemoryLog.create(), InMemorySnapshots.create(), SharedStateMachine.create(), InProcessPeers.create());
  private final RaftSharedData shared = RaftSharedData.create(vertx, node);

  /** Starts the server, and queues the lock requests. This method is not measured. */
  @Setup(Level.Trial)
  public void start() {
    node.start().await();
    for (int i = 0; i <= waiters; i++) {
      queue.add(shared.getLockWithTimeout("lock", TIMEOUT_MILLIS));
    }
  }

  /** Stops the server. This method is not measured. */
  @TearDown(Level.Trial)
  public void stop() {
    vertx.close().await();
  }

  /** Hands the lock from one waiter to the next. This is the measured method. */
  @Benchmark
  @OperationsPerInvocation(GRANTS_PER_INVOCATION)
  public void grants() {
    Future.<Void>future(done -> context.runOnContext(begin -> passOn(GRANTS_PER_INVOCATION, done))).await();
  }

  private void passOn(int left, Promise<Void> done) {
    if (left == 0) {
      done.complete();
      return;
    }
    queue.remove().onComplete(lock -> {
      lock.release();
      queue.add(shared.getLockWithTimeout("lock", TIMEOUT_MILLIS));
      passOn(left - 1, done);
    }, done::fail);
  }
}
