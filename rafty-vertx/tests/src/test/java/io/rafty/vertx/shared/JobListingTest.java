package io.rafty.vertx.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.internal.node.loop.HostedJobs;
import io.rafty.vertx.shared.internal.jobs.JobDefinition;
import io.rafty.vertx.shared.internal.jobs.JobThreads;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.status.Diagnosis;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators learn about jobs, in virtual time. Only server 1 runs them. */
class JobListingTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Job SUCCEEDS = run -> Future.succeededFuture();
  private static final JobThreads AT_ONCE = (name, work) -> {
    work.run();
    return () -> { };
  };

  private final SimCluster cluster = SimCluster.scripted(1).machines(SharedStateMachine::create);
  private RaftSharedData shared;

  @BeforeEach
  void startCluster() {
    cluster.start("1", "2", "3");
    cluster.runUntil("a leader", 20_000, () -> cluster.leader().isPresent());
    shared = shared(cluster.server("1"));
    shared(cluster.server("2"));
  }

  private static RaftSharedData shared(SimServer server) {
    return SimulatedSharedData.create(server.surroundings(), server.node(), new SharedDataOptions());
  }

  private PeriodicJob start(JobDefinition job) {
    PeriodicJob started = shared.start(job);
    cluster.run(3_000);
    return started;
  }

  private List<JsonObject> jobs(String id) {
    return cluster.await(HostedJobs.of(cluster.server(id).node()).orElseThrow().list()).getJsonArray("jobs").stream()
      .map(JsonObject.class::cast).toList();
  }

  private JsonObject job(String id) {
    return jobs(id).get(0);
  }

  private void assertOnBothServers(String field, Object expected) {
    assertEquals(expected, job("1").getValue(field));
    assertEquals(expected, job("2").getValue(field));
  }

  private Instant inSeconds(long seconds) {
    return Instant.ofEpochSecond(cluster.server("1").surroundings().wallClock() / 1_000 + seconds);
  }

  private static JobSchedule onlyAt(Instant instant) {
    return after -> Optional.of(instant).filter(after::isBefore);
  }

  @Test
  void theNextRunIsOnePeriodAfterTheLastRunUnlessTheJobIsPaused() {
    start(new JobDefinition("report", DAY, SUCCEEDS, AT_ONCE));
    Instant startedAt = job("2").getJsonObject("lastResult").getJsonObject("run").getInstant("startedAt");
    assertOnBothServers("nextRun", startedAt.plus(DAY).toString());
    assertOnBothServers("state", "WAITING");

    cluster.await(shared.job("report").pause());

    assertOnBothServers("nextRun", null);
    assertOnBothServers("state", "PAUSED");
  }

  @Test
  void aScheduleThatHasEndedHasNoNextRun() {
    Instant instant = inSeconds(10);
    start(new JobDefinition("report", onlyAt(instant), SUCCEEDS, AT_ONCE));
    assertOnBothServers("nextRun", instant.toString());

    cluster.run(10_000);

    assertOnBothServers("nextRun", null);
    assertOnBothServers("state", "WAITING");
  }

  @Test
  void theCodeDecidesAfterAChangeFromAPeriodToASchedule() {
    cluster.await(start(new JobDefinition("report", DAY, SUCCEEDS, AT_ONCE)).close());
    Instant instant = inSeconds(100);
    start(new JobDefinition("report", onlyAt(instant), SUCCEEDS, AT_ONCE));

    assertEquals(instant.toString(), job("1").getString("nextRun"));
  }

  @Test
  void aRunWhoseServerHasDiedIsNotListedAsRunning() {
    start(new JobDefinition("report", Duration.ofSeconds(5), run -> Future.future(never -> { }), AT_ONCE));
    assertOnBothServers("state", "RUNNING");

    cluster.server("1").kill();
    cluster.run(30_000);

    assertEquals("UNKNOWN", job("2").getJsonObject("lastResult").getString("outcome"));
    assertEquals("DUE", job("2").getString("state"));
  }

  @Test
  @Tag("full")
  void thousandsOfFailedJobsAreListedAndMakeOneCondition() {
    for (int i = 1_000; i < 3_000; i++) {
      shared.start(new JobDefinition("job-" + i, DAY, run -> Future.failedFuture("failed"), AT_ONCE));
    }
    List<NodeCondition> expected = List.of(new NodeCondition("job-failed", "", "the last run has not succeeded for"
      + " job 'job-1000', job 'job-1001', job 'job-1002' and 1997 more. See 'rafty jobs'"));
    cluster.runUntil("all failures", 120_000, () -> cluster.server("1").node().conditions().equals(expected));

    assertEquals(2_000, jobs("2").stream().filter(job -> job.containsKey("nextRun")).count());
    assertFalse(cluster.await(Diagnosis.of(cluster.server("2").node())).needsAttention());
    assertEquals("", cluster.server("1").state().note());

    shared.close();
    cluster.runUntil("no condition", 120_000, () -> cluster.server("1").node().conditions().isEmpty());
  }
}
