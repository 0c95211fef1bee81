package io.rafty.vertx.shared;

import static io.rafty.vertx.shared.JobServers.LEASE_MILLIS;
import static io.rafty.vertx.shared.JobServers.QUICK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.JobServers.Server;
import io.rafty.vertx.shared.JobStatus.Outcome;
import io.rafty.vertx.shared.JobStatus.Result;
import io.rafty.vertx.shared.JobStatus.Run;
import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.jobs.JobRecordFormat;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The status and the controls of a job, used from a server that does not run the job, in virtual time. */
class JobControlTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration DAY = Duration.ofDays(1);

  private final JobServers servers = new JobServers();
  private final Server worker = servers.start("worker");
  private final Server operator = servers.start("operator");
  private final Promise<Void> work = Promise.promise();

  @Test
  void theStatusShowsWhereAndSinceWhenAJobRunsAndThenItsOutcome() {
    assertEquals(new JobStatus(false, false, Optional.empty(), Optional.empty(), Optional.empty()), operator.status());
    worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    JobServers.Begun begun = servers.runs.get(0);
    Run run = new Run("worker", begun.run().token(), JobServers.START.plusMillis(begun.millis()), Optional.empty());
    assertEquals(Optional.of(run), operator.status().running());

    Optional<Instant> end = Optional.of(JobServers.START.plusMillis(servers.now()));
    work.complete();
    servers.pass(1);

    assertEquals(new JobStatus(false, false, Optional.empty(),
      Optional.of(new Result(run, Outcome.SUCCEEDED, end, Optional.empty())), end), operator.status());
  }

  @Test
  void aFailureIsStoredWithItsClassButWithoutItsMessageAndKeepsTheLastSuccess() {
    worker.every(MINUTE, run -> servers.runs.size() == 1 ? Future.succeededFuture()
      : Future.failedFuture(new IOException("alice@example.com")));
    servers.pass(5_000);
    Optional<Instant> success = operator.status().lastSuccess();
    servers.pass(60_000);

    JobStatus status = operator.status();
    assertEquals(Outcome.FAILED, status.lastResult().orElseThrow().outcome());
    assertEquals("java.io.IOException", status.toJson().getJsonObject("lastResult").getString("failureClass"));
    assertEquals(success.orElseThrow(), status.lastSuccess().orElseThrow());
    assertFalse(servers.commands.stream().map(Command::encode).anyMatch(bytes -> bytes.toString().contains("alice")));
  }

  @Test
  void theRunOfADeadServerEndsWithAnUnknownOutcomeWhenItsLeaseExpires() {
    worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    worker.kill();
    assertTrue(operator.status().running().isPresent());

    servers.pass(LEASE_MILLIS + 100);

    assertEquals(Optional.empty(), operator.status().running());
    assertEquals(Outcome.UNKNOWN, operator.status().lastResult().orElseThrow().outcome());
  }

  @Test
  void aRunThatReturnsAfterItWasToldToStopIsNoSuccess() {
    PeriodicJob job = worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    job.close();
    servers.pass(1);
    assertFalse(servers.runs.get(0).run().isHeld());
    work.complete();
    servers.pass(100);

    assertEquals(Outcome.UNKNOWN, operator.status().lastResult().orElseThrow().outcome());
    assertEquals(Optional.empty(), operator.status().lastSuccess());
  }

  @Test
  void aRunThatReturnsAfterAnInterruptIsNoSuccess() {
    worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    worker.cutOff = true;
    servers.pass(LEASE_MILLIS + 100);
    assertEquals(1, worker.interrupts);
    worker.cutOff = false;
    work.complete();
    servers.pass(100);

    assertEquals(Outcome.UNKNOWN, operator.status().lastResult().orElseThrow().outcome());
    assertEquals(Optional.empty(), operator.status().lastSuccess());
  }

  @Test
  void aRunThatFinishesWithoutNoticingThatItsJobIsClosedIsASuccess() {
    PeriodicJob job = worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    job.close();
    servers.pass(1);
    work.complete();
    servers.pass(100);

    assertEquals(Outcome.SUCCEEDED, operator.status().lastResult().orElseThrow().outcome());
  }

  @Test
  void requestsDuringARunCauseOneRunAfterIt() {
    worker.every(DAY, run -> work.future());
    servers.start("second").every(DAY, run -> work.future());
    servers.pass(5_000);
    servers.await(Future.all(operator.job().runNow(), worker.job().runNow()));
    servers.pass(20_000);
    assertEquals(1, servers.runs.size());
    assertTrue(operator.status().runRequested());

    work.complete();
    servers.pass(100_000);

    assertEquals(2, servers.runs.size());
    assertFalse(operator.status().runRequested());
  }

  @Test
  void aRequestedRunBeginsANewPeriod() {
    worker.every(MINUTE, QUICK);
    servers.pass(30_000);
    servers.await(operator.job().runNow());
    servers.pass(70_000);

    assertEquals(List.of(0L, 30L, 90L), servers.runSeconds());
  }

  @Test
  void aPauseLetsARunEndAndSurvivesARestart() {
    worker.every(MINUTE, run -> work.future());
    servers.pass(5_000);
    servers.await(operator.job().pause());
    servers.pass(5_000);
    assertTrue(servers.runs.get(0).run().isHeld());
    work.complete();
    servers.pass(1);
    worker.kill();
    servers.start("restarted").every(MINUTE, QUICK);
    servers.commands.clear();
    servers.pass(200_000);
    assertEquals(List.of(), servers.commands.stream().filter(Command::grows).toList());
    assertTrue(operator.status().paused());

    servers.await(operator.job().resume());
    servers.pass(2_000);

    assertEquals(2, servers.runs.size());
    assertEquals(0, worker.interrupts);
  }

  @Test
  void resumeRunsNoJobBeforeItsPeriodHasPassed() {
    worker.every(MINUTE, QUICK);
    servers.pass(5_000);
    servers.await(operator.job().pause());
    servers.await(operator.job().resume());
    servers.pass(60_000);

    assertEquals(List.of(0L, 60L), servers.runSeconds());
  }

  @Test
  void aPausedJobRunsOnceOnRequestAndStaysPaused() {
    worker.every(MINUTE, QUICK);
    servers.await(worker.job().pause());
    servers.pass(5_000);
    servers.await(operator.job().runNow());
    servers.pass(200_000);

    assertEquals(List.of(5L), servers.runSeconds());
    assertTrue(operator.status().paused());
  }

  @Test
  void aPauseCancelsARequestThatWaits() {
    worker.every(DAY, run -> work.future());
    servers.pass(5_000);
    servers.await(operator.job().runNow());
    servers.await(operator.job().pause());
    work.complete();
    servers.pass(5_000);

    assertEquals(1, servers.runs.size());
  }

  @Test
  void onlyAPauseCountsAsData() {
    worker.every(DAY, QUICK);
    servers.pass(5_000);
    assertFalse(servers.machine.hasValues());
    servers.await(operator.job().pause());
    assertTrue(servers.machine.hasValues());
    servers.await(operator.job().resume());
    assertFalse(servers.machine.hasValues());
  }

  @Test
  void aJobIsNotAffectedByAJobWhoseNameBeginsWithItsName() {
    operator.shared.every("job2", DAY, QUICK);
    worker.every(MINUTE, QUICK);
    servers.await(operator.shared.job("job2").pause());
    servers.pass(65_000);

    assertEquals(2, servers.runs.size());
  }

  @Test
  void aRecordInAnUnknownFormatStopsTheJobAndIsLeftAlone() {
    worker.every(MINUTE, QUICK);
    servers.pass(5_000);
    servers.put(JobRecordFormat.MAP, JobServers.JOB, Buffer.buffer().appendByte((byte) 2));
    servers.commands.clear();
    servers.pass(200_000);

    assertEquals(1, servers.runs.size());
    assertEquals(1, servers.logged.size(), servers.logged::toString);
    assertTrue(servers.logged.get(0).contains("upgrade this server"), servers.logged::toString);
    for (Future<?> call : List.of(operator.job().status(), operator.job().pause())) {
      assertTrue(assertThrows(IllegalStateException.class, () -> servers.await(call)).getMessage()
        .contains("has format 2"));
    }
    assertEquals(List.of(), servers.commands.stream().filter(Command::grows).toList());
  }

  @Test
  void aMisspelledNameIsRejected() {
    worker.every(DAY, QUICK);
    servers.pass(5_000);
    JobControl misspelled = operator.shared.job("jbo");

    for (Future<Void> call : List.of(misspelled.pause(), misspelled.resume(), misspelled.runNow())) {
      assertTrue(assertThrows(IllegalArgumentException.class, () -> servers.await(call)).getMessage()
        .contains("there is no job 'jbo'"));
    }
    assertThrows(IllegalArgumentException.class, () -> operator.shared.job(""));
  }
}
