package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  @Test
  void aClosedLoopLimitsItsOutstandingRequests() throws Exception {
    AtomicInteger outstanding = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    Contender.Request request = answer -> {
      most.accumulateAndGet(outstanding.incrementAndGet(), Math::max);
      answers.execute(() -> {
        outstanding.decrementAndGet();
        answer.answered();
      });
    };
    Sample sample = new Flow(request, 8, 0).run(0, MILLIS);
    assertTrue(sample.perSecond() > 0);
    assertTrue(most.get() <= 8, () -> most + " were outstanding");
  }

  @Test
  void anOpenLoopCountsAStallForAllRequestsDueMeanwhile() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Contender.Request request = answer -> answers.schedule(answer::answered,
      made.incrementAndGet() == 1 ? STALL_MILLIS : 0, TimeUnit.MILLISECONDS);
    // with one outstanding, all that is due during the stall waits for room
    Sample sample = new Flow(request, 1, 1_000).run(0, STALL_MILLIS + STALL_MILLIS / 2);
    assertTrue(sample.p99() > 1_000.0 * STALL_MILLIS / 2, () -> "p99 is " + sample.p99() + " us");
    assertTrue(sample.p50() > 1_000, () -> "p50 is " + sample.p50() + " us: only the stalled one was counted");
  }

  @Test
  void aFailedRequestIsRepeatedAndCounted() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Contender.Request request = answer -> answers.execute(() -> {
      if (made.incrementAndGet() == 1) {
        answer.failed(new IllegalStateException("once"));
      } else {
        answer.answered();
      }
    });
    assertEquals(1, new Flow(request, 2, 0).run(0, MILLIS).failures());
  }

  @Test
  void aRunWithoutAnswersFails() {
    Contender.Request request = answer -> answers.execute(() -> answer.failed(new IllegalStateException("no leader")));
    assertThrows(IllegalStateException.class, () -> new Flow(request, 1, 0).run(0, 20));
  }

  @Test
  void aBatchMakesExactlyItsNumberOfRequests() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Contender.Request request = answer -> {
      made.incrementAndGet();
      answers.execute(answer::answered);
    };
    assertEquals(100, Batch.run(request, 100, 7));
    assertEquals(100, made.get());
  }

  @Test
  void aBatchFailsWithItsFirstRequest() {
    Contender.Request request = answer -> answers.execute(() -> answer.failed(new IllegalStateException("disk full")));
    IllegalStateException failure = assertThrows(IllegalStateException.class, () -> Batch.run(request, 10, 2));
    assertEquals("disk full", failure.getCause().getMessage());
  }

  @Test
  void anOpenLoopNeverSendsMoreThanIsDue() throws Exception {
    AtomicInteger made = new AtomicInteger();
    Contender.Request request = answer -> {
      made.incrementAndGet();
      answers.execute(answer::answered);
    };
    long begin = System.nanoTime();
    new Flow(request, 64, 500).run(0, MILLIS);
    double due = 500 * (System.nanoTime() - begin) / 1e9 + 1;
    assertTrue(made.get() <= due, () -> made + " requests were made, and " + due + " were due");
  }
}
