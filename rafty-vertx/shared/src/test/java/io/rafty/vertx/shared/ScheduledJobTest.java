package io.rafty.vertx.shared;

import static io.rafty.vertx.shared.JobServers.QUICK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.shared.JobServers.Server;
import io.rafty.vertx.shared.internal.format.Limits;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Jobs that follow the calendar, in virtual time, which begins 30 s after a full hour. */
class ScheduledJobTest {

  private static final long MINUTE = 60_000;
  private static final Duration YEAR = Duration.ofDays(365);
  private static final JobSchedule EACH_MINUTE = each(60, 0);

  private final JobServers servers = new JobServers();

  private static JobSchedule each(long seconds, long offset) {
    return after -> Optional.of(Instant.ofEpochSecond(
      (Math.floorDiv(after.getEpochSecond() - offset, seconds) + 1) * seconds + offset));
  }

  private Server start(JobSchedule schedule, Duration clockError) {
    Server server = servers.start("server", clockError);
    server.every(schedule, QUICK);
    return server;
  }

  private Server start(JobSchedule schedule) {
    return start(schedule, Duration.ZERO);
  }

  private void outage(Server server, Duration length) {
    server.kill();
    servers.skip(length);
  }

  @Test
  void aNewJobWaitsForItsNextInstantAndEachRunKnowsItsInstant() {
    Server server = start(EACH_MINUTE);
    servers.pass(2 * MINUTE);

    assertEquals(List.of(1L, 2L), servers.runMinutes());
    assertEquals(List.of(30L, 90L), servers.runSeconds());
    assertEquals(servers.runs.get(1).run().scheduledAt(),
      server.status().lastResult().orElseThrow().run().scheduledAt());
  }

  @Test
  void clocksThatDifferRepeatNoInstant() {
    start(EACH_MINUTE, Duration.ofSeconds(-20));
    start(EACH_MINUTE);
    start(EACH_MINUTE, Duration.ofSeconds(20));
    servers.pass(3 * MINUTE);

    assertEquals(List.of(1L, 2L, 3L), servers.runMinutes());
  }

  @Test
  void theLast64InstantsAreKept() {
    Server server = start(each(1, 0));
    servers.pass(70_900);
    List<JobServers.Begun> first = List.copyOf(servers.runs);
    assertEquals(70, first.size());
    server.kill();

    start(each(1, 0), Duration.ofSeconds(-66));
    servers.pass(10_000);

    assertEquals(first.subList(4, 6).stream().map(begun -> begun.run().scheduledAt()).toList(),
      servers.runs.subList(70, 72).stream().map(begun -> begun.run().scheduledAt()).toList());
  }

  @Test
  void aClockThatIsBehindByFewerThan64InstantsRepeatsNothing() {
    Server server = start(each(1, 0));
    servers.pass(70_900);
    server.kill();

    start(each(1, 0), Duration.ofSeconds(-63));
    servers.pass(60_000);

    assertEquals(70, servers.runs.size());
  }

  @Test
  void onlyTheLatestMissedInstantIsMadeUp() {
    Server server = start(EACH_MINUTE);
    servers.pass(MINUTE);
    outage(server, Duration.ofMinutes(100));
    start(EACH_MINUTE);
    start(EACH_MINUTE);
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 101L, 102L), servers.runMinutes());
  }

  @Test
  void theFirstInstantOfAJobIsMadeUpToo() {
    Server server = start(EACH_MINUTE);
    servers.pass(5_000);
    outage(server, Duration.ofMinutes(1));
    start(EACH_MINUTE);
    servers.pass(5_000);

    assertEquals(List.of(1L), servers.runMinutes());
  }

  @Test
  void findingTheLatestOfMillionsOfInstantsTakesFewCalls() {
    Server server = start(each(1, 0));
    servers.pass(900);
    outage(server, YEAR);
    AtomicInteger calls = new AtomicInteger();
    start(after -> each(1, calls.incrementAndGet()).next(after));
    servers.pass(700);

    assertEquals(List.of(YEAR.toMinutes()), servers.runMinutes());
    assertTrue(calls.get() < 200, calls::toString);
  }

  @Test
  void aChangedScheduleMakesUpNothingOfTheOldOneButItsOwnInstantsLater() {
    Server old = start(each(3_600, 600));
    servers.pass(5_000);
    outage(old, Duration.ofMinutes(30));
    Server changed = start(each(3_600, 1_200));
    servers.pass(5_000);
    assertEquals(List.of(), servers.runMinutes());

    outage(changed, Duration.ofHours(1));
    start(each(3_600, 1_200));
    servers.pass(5_000);

    assertEquals(List.of(80L), servers.runMinutes());
  }

  @Test
  void serversWithDifferentSchedulesDoNotFight() {
    start(each(3_600, 600));
    start(each(3_600, 1_200));
    servers.pass(20_000);
    servers.commands.clear();
    servers.pass(2 * MINUTE);

    assertEquals(List.of(), servers.commands);
  }

  @Test
  void theJobGoesOnAfterAServerWhoseClockWasAYearWrong() {
    for (Duration error : List.of(YEAR, YEAR.negated())) {
      Server wrong = start(EACH_MINUTE, error);
      servers.pass(2 * MINUTE);
      wrong.kill();
      servers.runs.clear();
      long minute = servers.now() / MINUTE;
      Server right = start(EACH_MINUTE);
      servers.pass(2 * MINUTE);
      right.kill();

      assertEquals(List.of(minute + 1, minute + 2),
        servers.runMinutes().stream().filter(instant -> instant > minute).toList());
    }
  }

  @Test
  void theJobGoesOnWhenAClockIsCorrected() {
    Server server = start(EACH_MINUTE, YEAR);
    servers.pass(MINUTE);
    server.clockError = Duration.ZERO;
    servers.pass(2 * MINUTE);

    assertEquals(List.of(YEAR.toMinutes() + 1, 2L, 3L), servers.runMinutes());
  }

  @Test
  void aLongRunIsOverdueAndIsFollowedByTheLatestMissedInstant() {
    Promise<Void> work = Promise.promise();
    servers.start("a").every(EACH_MINUTE, run -> work.future());
    servers.pass(4 * MINUTE);
    assertTrue(servers.logged.get(0).contains("job 'job' is overdue"), servers.logged::toString);
    work.complete();
    servers.pass(5_000);

    assertEquals(List.of(1L, 4L), servers.runMinutes());
  }

  @Test
  void theInstantsOfAPauseAreNotMadeUpEvenAfterARestart() {
    Server server = start(EACH_MINUTE);
    servers.pass(MINUTE);
    servers.await(server.job().pause());
    servers.pass(2 * MINUTE);
    servers.await(server.job().resume());
    start(EACH_MINUTE);
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 4L), servers.runMinutes());
  }

  @Test
  void aServerThatHasMissedAWholePauseDoesNotMakeUpItsInstants() {
    Server server = start(EACH_MINUTE);
    JobControl operator = servers.start("operator").job();
    servers.pass(MINUTE);
    server.cutOff = true;
    servers.await(operator.pause());
    servers.pass(2 * MINUTE);
    servers.await(operator.resume());
    // These writes push the pause out of the history from which a watch catches up.
    for (int write = 0; write <= Limits.CHANGES; write++) {
      servers.put("other", "key", Buffer.buffer());
    }
    server.cutOff = false;
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 4L), servers.runMinutes());
  }

  @Test
  void aServerThatWasCutOffMakesUpTheLatestInstant() {
    Server server = start(EACH_MINUTE);
    servers.pass(MINUTE);
    server.cutOff = true;
    servers.pass(2 * MINUTE);
    server.cutOff = false;
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 3L, 4L), servers.runMinutes());
  }

  @Test
  void aRequestedRunHasNoInstantAndLeavesTheScheduleAlone() {
    Server server = start(EACH_MINUTE);
    servers.await(server.job().runNow());
    servers.pass(MINUTE);

    assertEquals(List.of(0L, 30L), servers.runSeconds());
    assertEquals(Optional.empty(), servers.runs.get(0).run().scheduledAt());
  }

  @Test
  void aScheduleMayEndAndFractionsOfASecondAreRoundedUp() {
    Instant only = JobServers.START.plusMillis(9_500);
    start(after -> Optional.of(only).filter(after::isBefore));
    servers.pass(MINUTE);

    assertEquals(List.of(10L), servers.runSeconds());
    assertEquals(List.of(), servers.logged);
  }

  @Test
  void aScheduleThatFailsIsLoggedOnceAndTheJobRecovers() {
    AtomicBoolean broken = new AtomicBoolean();
    start(after -> broken.get() ? null : EACH_MINUTE.next(after));
    servers.pass(5_000);
    broken.set(true);
    servers.pass(MINUTE);
    broken.set(false);
    servers.pass(5_000);

    assertEquals(List.of(1L), servers.runMinutes());
    assertEquals(1, servers.logged.size(), servers.logged::toString);
    assertTrue(servers.logged.get(0).matches("the schedule of job 'job' fails .*has returned null.*"));
  }

  /** A table that ends with the instant of minute 2, unless it has been extended. */
  private static JobSchedule table(AtomicBoolean extended) {
    Instant last = JobServers.START.plusSeconds(90);
    return after -> Optional.of(EACH_MINUTE.next(after).filter(next -> extended.get() || !next.isAfter(last))
      .orElseThrow(() -> new IllegalStateException("the table has nothing after " + after)));
  }

  @Test
  void aScheduleThatFailsLosesNeitherItsLastInstantNorARequestedRun() {
    Server server = start(table(new AtomicBoolean()));
    servers.pass(5 * MINUTE);
    servers.await(server.job().runNow());
    servers.pass(MINUTE);

    assertEquals(List.of(30L, 90L, 300L), servers.runSeconds());
    assertEquals(1, servers.logged.size(), servers.logged::toString);
    servers.commands.clear();
    servers.pass(MINUTE);
    assertEquals(List.of(), servers.commands);
  }

  @Test
  void aServerStartsWithAFailingScheduleAndMakesUpItsLastInstant() {
    Server server = start(table(new AtomicBoolean()));
    servers.pass(MINUTE);
    outage(server, Duration.ofMinutes(10));
    start(table(new AtomicBoolean()));
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 2L), servers.runMinutes());
  }

  @Test
  void aServerWhoseScheduleAlwaysFailsRunsTheStoredInstantOnTime() {
    Server server = start(EACH_MINUTE);
    servers.pass(5_000);
    server.kill();
    start(after -> null);
    servers.pass(5 * MINUTE);

    assertEquals(List.of(30L), servers.runSeconds());
  }

  @Test
  void aFailureForATimeInThePastDoesNotHideTheLatestMissedInstant() {
    JobSchedule withGap = after -> after.isAfter(JobServers.START.plusSeconds(200))
      && after.isBefore(JobServers.START.plusSeconds(400)) ? null : EACH_MINUTE.next(after);
    Server server = start(withGap);
    servers.pass(5_000);
    outage(server, Duration.ofMinutes(10));
    start(withGap);
    servers.pass(5_000);

    assertEquals(List.of(10L), servers.runMinutes());
  }

  @Test
  void aScheduleThatWorksAgainMakesUpTheLatestMissedInstant() {
    AtomicBoolean extended = new AtomicBoolean();
    start(table(extended));
    servers.pass(5 * MINUTE);
    extended.set(true);
    servers.pass(MINUTE);

    assertEquals(List.of(1L, 2L, 5L, 6L), servers.runMinutes());
  }

  @Test
  void aServerWithAFailingScheduleRepeatsNothingBesideACorrectedServer() {
    start(table(new AtomicBoolean()));
    servers.pass(5 * MINUTE);
    start(EACH_MINUTE);
    servers.pass(70 * MINUTE);

    assertEquals(LongStream.concat(LongStream.of(1, 2), LongStream.rangeClosed(5, 75)).boxed().toList(),
      servers.runMinutes());
  }

  @Test
  void aScheduleThatIsStuckAtAnInstantForAWhileDoesNotPreventAStart() {
    Instant stuckUntil = JobServers.START.plusSeconds(10);
    start(after -> after.isBefore(stuckUntil) ? Optional.of(JobServers.START) : EACH_MINUTE.next(after));
    servers.pass(MINUTE);

    assertEquals(List.of(1L), servers.runMinutes());
  }

  @Test
  void aScheduleWithoutFixedLaterInstantsIsRejectedAtOnce() {
    assertThrows(IllegalArgumentException.class, () -> start(after -> Optional.of(after.plusSeconds(3_600))));
    assertThrows(IllegalArgumentException.class, () -> start(Optional::of));
  }
}
