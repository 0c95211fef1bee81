package io.rafty.vertx.benchmarks.load;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import java.util.concurrent.atomic.LongAdder;

/** Counts how requests have ended. Any thread may report an outcome. */
final class Outcomes implements Answer {

  private final LongAdder succeeded = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder unknown = new LongAdder();
  private final LongAdder otherFailures = new LongAdder();

  @Override
  public void answered() {
    succeeded.increment();
  }

  @Override
  public void failed(Throwable cause) {
    if (cause instanceof RejectedException) {
      rejected.increment();
    } else if (cause instanceof UnknownOutcomeException) {
      unknown.increment();
    } else {
      otherFailures.increment();
    }
  }

  long succeeded() {
    return succeeded.sum();
  }

  long total() {
    return succeeded.sum() + rejected.sum() + unknown.sum() + otherFailures.sum();
  }

  /** Returns the failure counts as a sample. Rejections are given per second, for a measurement of this duration. */
  Sample failures(double seconds) {
    return Sample.of(Metric.REJECTED, rejected.sum() / seconds).with(Metric.UNKNOWN, unknown.doubleValue())
      .with(Metric.FAILURES, otherFailures.doubleValue());
  }
}
