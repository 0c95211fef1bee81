package io.rafty.vertx.shared;

import static io.rafty.vertx.shared.JobServers.LEASE_MILLIS;
import static io.rafty.vertx.shared.JobServers.QUICK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.JobServers.Server;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs that take too long, in virtual time. */
class JobTimeLimitTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final JobServers servers = new JobServers();
  private final Server server = servers.start("a");
  private final Promise<Void> work = Promise.promise();
  /** The threads that block until the test runs them. */
  private final List<Runnable> blocked = new ArrayList<>();

  @AfterEach
  void freeThreads() {
    blocked.forEach(Runnable::run);
  }

  private void blockAllThreads() {
    server.threads = (name, thread) -> {
      blocked.add(thread);
      return () -> { };
    };
  }

  private long logged(String text) {
    return servers.logged.stream().filter(line -> line.contains(text)).count();
  }

  @Test
  void atItsLimitARunIsInterruptedAndCountedAndItsLeaseIsLeftToExpire() {
    PeriodicJob job = server.every(SECOND, LIMIT, run -> work.future());
    servers.pass(1_000);
    JobServers.Begun first = servers.runs.get(0);
    servers.pass(first.millis() + LIMIT.toMillis() - 1 - servers.now());
    assertTrue(first.run().isHeld());

    servers.pass(1);
    assertFalse(first.run().isHeld());
    assertEquals(1, server.interrupts);
    assertEquals(1, job.failures());
    assertEquals(Outcome.TIMED_OUT, server.status().lastResult().orElseThrow().outcome());
    assertTrue(server.status().running().isEmpty());

    work.fail("a late failure");
    servers.pass(LEASE_MILLIS * 9 / 10);
    assertEquals(1, job.runs());
    assertEquals(1, job.failures());
    servers.pass(LEASE_MILLIS / 5);
    assertTrue(job.runs() > 1);
    assertEquals(0, logged("still blocks"));
  }

  @Test
  void aRunThatEndsInTimeIsLeftAlone() {
    PeriodicJob job = server.every(Duration.ofDays(1), LIMIT, QUICK);
    servers.pass(20_000);

    assertEquals(List.of(1L, 0L), List.of(job.runs(), job.failures()));
    assertEquals(0, server.interrupts);
  }

  @Test
  void aServerAbandonsAtMostFourThreadsOfAJobEvenIfTheJobIsStartedAgain() {
    blockAllThreads();
    PeriodicJob old = server.every(SECOND, LIMIT, QUICK);
    servers.pass(120_000);
    old.close();
    PeriodicJob job = server.every(SECOND, LIMIT, QUICK);
    servers.pass(30_000);
    assertEquals(List.of(4L, 0L), List.of(old.runs(), job.runs()));
    assertEquals(1, logged("job 'job' still blocks 4 threads"));

    blocked.remove(0).run();
    servers.pass(3_000);

    assertEquals(1, job.runs());
  }

  @Test
  void otherServersRunAJobForWhichOneServerHasNoThreads() {
    blockAllThreads();
    server.every(SECOND, LIMIT, QUICK);
    servers.pass(80_000);
    PeriodicJob other = servers.start("b").every(SECOND, LIMIT, QUICK);
    servers.pass(10_000);

    assertTrue(other.runs() > 5);
  }

  @Test
  void atTheLimitOfTheProcessOnlyJobsWithoutAbandonedThreadsGoOn() {
    PeriodicJob healthy = server.every(Duration.ofSeconds(10), LIMIT, QUICK);
    blockAllThreads();
    for (int job = 0; job < 64; job++) {
      server.shared.start(new JobDefinition("blocking" + job, SECOND, QUICK, server.threads).withTimeLimit(LIMIT));
    }
    servers.pass(35_000);

    assertEquals(64, blocked.size());
    assertEquals(4, healthy.runs());
  }

  @Test
  void withoutALimitARunIsOverdueAfterItsPeriodButNotBeforeAMinute() {
    server.every(SECOND, run -> work.future());
    server.shared.start(new JobDefinition("rare", Duration.ofMinutes(2), run -> work.future(), server.threads));
    server.shared.start(new JobDefinition("limited", SECOND, run -> work.future(), server.threads)
      .withTimeLimit(Duration.ofHours(1)));
    servers.pass(59_000);
    assertEquals(0, logged("is overdue"));
    servers.pass(60_000);
    assertEquals(List.of(1L, 1L), List.of(logged("is overdue"), logged("job 'job' is overdue")));
    servers.pass(5_000);

    assertEquals(List.of(2L, 1L), List.of(logged("is overdue"), logged("job 'rare' is overdue")));
    assertEquals(0, server.interrupts);
  }

  @Test
  void aLimitMustBePositiveButMayBeOfAnyLength() {
    assertThrows(IllegalArgumentException.class, () -> server.every(SECOND, Duration.ZERO, QUICK));
    PeriodicJob job = server.every(SECOND, Duration.ofSeconds(Long.MAX_VALUE), run -> work.future());
    servers.pass(5_000);

    assertEquals(List.of(1L, 0L), List.of(job.runs(), job.failures()));
  }
}
