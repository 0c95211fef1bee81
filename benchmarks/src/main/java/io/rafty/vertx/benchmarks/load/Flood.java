package io.rafty.vertx.benchmarks.load;

import io.rafty.vertx.benchmarks.machine.Usage;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Offers requests at a fixed rate from the calling thread. Unlike a {@link Flow}, it neither limits the outstanding
 * requests nor retries a failure, so the cluster must protect itself.
 */
final class Flood {

  private static final long PAUSE_MICROS = 100;
  private static final long DRAIN_TIMEOUT_SECONDS = 30;

  private Flood() {
  }

  /**
   * Sends requests for that many seconds, and waits for their outcomes. A success counts only if it arrives within
   * those seconds, so a long queue does not raise the throughput. The thread may fall behind the rate, so the sample
   * has the rate that was really offered.
   *
   * @throws IllegalStateException if a request never ends
   */
  static Sample run(Request request, int perSecond, int seconds) throws InterruptedException {
    Outcomes outcomes = new Outcomes();
    CountDownLatch never = new CountDownLatch(1);
    Usage before = Usage.now(List.of());
    long begin = System.nanoTime();
    long sent = 0;
    double elapsedSeconds = 0;
    while (elapsedSeconds < seconds) {
      if (sent <= elapsedSeconds * perSecond) {
        request.make(outcomes);
        sent++;
      } else {
        never.await(PAUSE_MICROS, TimeUnit.MICROSECONDS);
      }
      elapsedSeconds = (System.nanoTime() - begin) / 1e9;
    }
    long succeeded = outcomes.succeeded();
    Usage used = Usage.now(List.of()).since(before);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DRAIN_TIMEOUT_SECONDS);
    while (outcomes.total() < sent) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(sent - outcomes.total() + " requests got no response in "
          + DRAIN_TIMEOUT_SECONDS + " s");
      }
      never.await(1, TimeUnit.MILLISECONDS);
    }
    return outcomes.failures(elapsedSeconds).with(Metric.OFFERED, sent / elapsedSeconds)
      .with(Metric.PER_SECOND, succeeded / elapsedSeconds)
      .with(Metric.GENERATOR, used.percentOfCore((double) used.thread()))
      .with(Metric.OTHER_LOAD, used.otherLoad());
  }
}
