package io.rafty.vertx.benchmarks.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Closed and open loops against a server that answers as the test wants. */
class FlowTrial {

  private static final int STALL_MILLIS = 600;
  private static final int MILLIS = 500;

  private final ScheduledExecutorService answers = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void end() {
    answers.shutdownNow();
  }

  private static Flow flow(Request request, int outstanding, int rate) {
    return new Flow(request, Work.writes(outstanding).at(rate), List.of());
  }

  @Test
  void noRequestIsMadeOnTheThreadOfAnAnswerOrAFailure() throws Exception {
    Set<Thread> makers = ConcurrentHashMap.newKeySet();
    AtomicInteger made = new AtomicInteger();
    flow(answer -> {
      makers.add(Thread.currentThread());
      answers.execute(made.incrementAndGet() == 1 ? () -> answer.failed(new IOException("once")) : answer::answered);
    }, 4, 0).run(0, MILLIS);
    assertEquals(Set.of(Thread.currentThread()), makers);
  }

  @Test
  void aStallThatOutlastsTheMeasurementCountsForAllRequestsDue() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Sample sample = flow(answer -> answers.schedule(answer::answered,
      made.incrementAndGet() == 10 ? MILLIS + STALL_MILLIS : 0, TimeUnit.MILLISECONDS), 1, 1_000).run(0, MILLIS);
    assertTrue(sample.get(Metric.P50) > STALL_MILLIS, sample::toString);
  }

  @Test
  void aClosedLoopLimitsItsOutstandingRequests() throws Exception {
    AtomicInteger outstanding = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Request request = answer -> {
      most.accumulateAndGet(outstanding.incrementAndGet(), Math::max);
      answers.execute(() -> {
        outstanding.decrementAndGet();
        answer.answered();
      });
    };
    Sample sample = flow(request, 8, 0).run(0, MILLIS);
    assertTrue(sample.get(Metric.PER_SECOND) > 0);
    assertTrue(most.get() <= 8, () -> most + " were outstanding");
  }

  @Test
  void anOpenLoopCountsAStallForAllRequestsDueMeanwhile() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Request request = answer -> answers.schedule(answer::answered,
      made.incrementAndGet() == 1 ? STALL_MILLIS : 0, TimeUnit.MILLISECONDS);
    // with one outstanding, all that is due during the stall waits for room
    Sample sample = flow(request, 1, 1_000).run(0, STALL_MILLIS + STALL_MILLIS / 2);
    assertTrue(sample.get(Metric.P99) > STALL_MILLIS / 2.0, sample::toString);
    assertTrue(sample.get(Metric.P50) > 1, () -> "only the stalled one was counted: " + sample);
  }

  @Test
  void aFailedRequestIsRepeatedAndCounted() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Request request = answer -> answers.execute(() -> {
      if (made.incrementAndGet() == 1) {
        answer.failed(new IllegalStateException("once"));
      } else {
        answer.answered();
      }
    });
    assertEquals(1, flow(request, 2, 0).run(0, MILLIS).get(Metric.FAILURES));
  }

  @Test
  void aRunWithoutAnswersFails() {
    Request request = answer -> answers.execute(() -> answer.failed(new IllegalStateException("no leader")));
    assertThrows(IllegalStateException.class, () -> flow(request, 1, 0).run(0, 20));
  }

  @Test
  void aBatchMakesExactlyItsNumberOfRequests() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Request request = answer -> {
      made.incrementAndGet();
      answers.execute(answer::answered);
    };
    assertEquals(100, Batch.run(request, 100, 7));
    assertEquals(100, made.get());
  }

  @Test
  void aBatchFailsWithItsFirstRequest() {
    Request request = answer -> answers.execute(() -> answer.failed(new IllegalStateException("disk full")));
    IllegalStateException failure = assertThrows(IllegalStateException.class, () -> Batch.run(request, 10, 2));
    assertEquals("disk full", failure.getCause().getMessage());
  }

  @Test
  void anOpenLoopNeverSendsMoreThanIsDue() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Request request = answer -> {
      made.incrementAndGet();
      answers.execute(answer::answered);
    };
    long begin = System.nanoTime();
    flow(request, 64, 500).run(0, MILLIS);
    double due = 500 * (System.nanoTime() - begin) / 1e9 + 1;
    assertTrue(made.get() <= due, () -> made + " requests were made, and " + due + " were due");
  }
}
