package io.rafty.vertx.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.shared.Job;
import io.rafty.vertx.shared.JobStarter;
import io.rafty.vertx.shared.PeriodicJob;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.shared.SimulatedSharedData;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node reports about its periodic jobs, and how long it waits for them when it stops, in virtual time. */
class JobMetersTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final JobThreads AT_ONCE = (name, work) -> {
    work.run();
    return () -> { };
  };

  private final SimCluster cluster = SimCluster.scripted(1).machines(SharedStateMachine::create);
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final SharedDataOptions options = new SharedDataOptions();
  private final Promise<Void> work = Promise.promise();

  @BeforeEach
  void start() {
    cluster.start("1", "2", "3");
    cluster.servers().forEach(server -> RaftMeters.create(server.node(), registry));
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
  }

  private RaftSharedData shared(String id) {
    SimServer server = cluster.server(id);
    return SimulatedSharedData.create(server.surroundings(), server.node(), options);
  }

  private PeriodicJob start(String id, JobDefinition job) {
    PeriodicJob started = JobStarter.start(shared(id), job);
    cluster.run(3_000);
    return started;
  }

  private PeriodicJob start(String id, Duration period, Job job) {
    return start(id, new JobDefinition("report", period, job, AT_ONCE));
  }

  private RequiredSearch meter(String name, String id) {
    return registry.get("rafty.job." + name).tags("node", id, "name", "report");
  }

  private double gauge(String name, String id) {
    return meter(name, id).gauge().value();
  }

  private List<String> conditions() {
    return cluster.server("1").node().conditions().stream().map(NodeCondition::kind).toList();
  }

  private boolean needsAttention() {
    return cluster.await(Diagnosis.of(cluster.server("2").node())).needsAttention();
  }

  @Test
  void theNameOfAJobIsEscapedInItsLabel() {
    start("1", new JobDefinition("a\r\u001b[2J", DAY, run -> work.future(), AT_ONCE));
    cluster.run(15_000);
    assertEquals("a\\u000d\\u001b[2J", registry.get("rafty.job.paused").gauge().getId().getTag("name"));
  }

  @Test
  void everyServerWithTheJobShowsItsLastRunUntilTheJobIsClosed() {
    start("1", DAY, run -> work.future());
    PeriodicJob other = start("2", DAY, run -> Future.failedFuture("failed"));
    assertEquals(Double.NaN, gauge("success.age", "2"));
    work.complete();
    cluster.run(10_000);
    assertEquals(5, gauge("duration", "2"), 1);
    assertEquals(9.5, gauge("success.age", "2"), 1);
    assertEquals(1, meter("runs", "1").functionCounter().count());
    assertEquals(0, meter("runs", "2").functionCounter().count());

    cluster.await(shared("3").job("report").pause());
    other.close();
    cluster.run(2_000);

    assertEquals(1, gauge("paused", "1"));
    assertEquals(List.of(), List.copyOf(registry.find("rafty.job.runs").tag("node", "2").meters()));
  }

  @Test
  void instancesOfAJobOnOneServerShareTheirMeters() {
    PeriodicJob first = start("1", DAY, run -> Future.failedFuture("failed"));
    start("1", DAY, run -> Future.failedFuture("failed"));
    first.close();
    cluster.await(shared("1").job("report").runNow());
    cluster.run(3_000);

    assertEquals(2, meter("failures", "1").functionCounter().count());
    assertEquals(1, gauge("failing", "1"));
  }

  @Test
  void otherServersNoticeThatARunHasDiedWithItsServer() {
    start("1", DAY, run -> work.future());
    start("2", DAY, run -> work.future());
    cluster.server("1").kill();
    cluster.run(65_000);

    assertEquals(1, gauge("failing", "2"));
    assertEquals(0, meter("runs", "2").functionCounter().count());
  }

  @Test
  void anOverdueRunIsReportedWhileItLastsButNeedsNoAttention() {
    start("1", Duration.ofSeconds(1), run -> work.future());
    cluster.run(60_000);
    assertEquals(List.of("job-overdue"), conditions());
    assertEquals(cluster.server("1").node().conditions().get(0).detail(), cluster.server("1").state().note());
    assertEquals(1, gauge("overdue", "1"));
    assertFalse(needsAttention());

    work.complete();
    cluster.run(2_000);

    assertEquals(List.of(), conditions());
  }

  @Test
  void aFailingScheduleIsReportedWhileItLastsButNeedsNoAttention() {
    List<Instant> table = new ArrayList<>();
    start("1", new JobDefinition("report", after -> Optional.of(table.get(0)), run -> work.future(), AT_ONCE));
    assertEquals(List.of("job-schedule-failing"), conditions());
    assertEquals(1, gauge("failing", "1"));
    assertFalse(needsAttention());

    table.add(Instant.parse("2999-01-01T00:00:00Z"));
    cluster.run(2_000);

    assertEquals(List.of(), conditions());
    assertEquals(0, gauge("failing", "1"));
  }

  @Test
  void anAbandonedThreadNeedsAttentionUntilItReturnsEvenIfItsJobIsClosed() {
    List<Runnable> blocked = new ArrayList<>();
    start("1", new JobDefinition("report", DAY, run -> work.future(), (name, thread) -> {
      blocked.add(thread);
      return () -> { };
    }).withTimeLimit(Duration.ofSeconds(1))).close();
    cluster.run(options.getLeaseMillis() + 1_000);
    assertEquals(List.of("job-blocked"), conditions());
    assertEquals(1, gauge("blocked.threads", "1"));
    assertTrue(needsAttention());

    blocked.forEach(Runnable::run);
    cluster.run(2_000);

    assertEquals(List.of(), conditions());
  }

  private long millisToStop() {
    long begin = cluster.world().millis();
    cluster.await(((LocalNode) cluster.server("1").node()).stopAfterJobs());
    return cluster.world().millis() - begin;
  }

  @Test
  void aNodeWaitsAtMostFifteenSecondsForARun() {
    options.setLeaseMillis(60_000);
    start("1", DAY, run -> work.future());

    assertEquals(15_000, millisToStop(), 500);
  }

  @Test
  void withoutARunANodeStopsAtOnceEvenWithoutAQuorum() {
    start("2", Duration.ofSeconds(1), run -> work.future());
    start("1", Duration.ofSeconds(1), run -> work.future());
    cluster.isolate("1");
    cluster.runUntil("no leader", 20_000, () -> cluster.server("1").state().leaderId().isEmpty());

    assertEquals(0, millisToStop(), 100);
  }
}
