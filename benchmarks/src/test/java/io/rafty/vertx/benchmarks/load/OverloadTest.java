package io.rafty.vertx.benchmarks.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rate of a flood, and how its outcomes are counted. */
class OverloadTest {

  @Test
  void aFloodGetsItsRateFromTheCapacityInTheChildProcess() {
    Step received = Step.of(new Step("flood", Work.writes(8).flood(10), 0, 5, 0).toJson());
    assertEquals(new Work(Work.Kind.WRITE, Work.PAYLOAD, 8, 425, 10), received.forCapacity(42.5).work());
  }

  @Test
  void otherStepsKeepTheirRate() {
    Step step = new Step("open loop", Work.writes(8).at(5_000), 0, 5, 0);
    assertEquals(step, step.forCapacity(42.5));
  }

  @Test
  void rejectionsUnknownOutcomesAndOtherFailuresAreCountedApart() {
    Outcomes outcomes = new Outcomes();
    outcomes.answered();
    for (int i = 0; i < 6; i++) {
      outcomes.failed(new RejectedException(RejectedException.Reason.OVERLOADED, "too many"));
    }
    outcomes.failed(new UnknownOutcomeException("timeout"));
    outcomes.failed(new UnknownOutcomeException("timeout"));
    outcomes.failed(new IOException("other"));
    Sample sample = outcomes.failures(2);
    assertEquals(List.of(1L, 10L), List.of(outcomes.succeeded(), outcomes.total()));
    assertEquals(List.of(3.0, 2.0, 1.0),
      List.of(sample.get(Metric.REJECTED), sample.get(Metric.UNKNOWN), sample.get(Metric.FAILURES)));
  }
}
