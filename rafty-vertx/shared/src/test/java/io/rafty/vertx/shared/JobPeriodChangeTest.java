package io.rafty.vertx.shared;

import static io.rafty.vertx.shared.JobServers.QUICK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.shared.internal.format.Command;
import io.rafty.vertx.shared.internal.format.Condition;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What happens to the claim of a job when its period changes, in virtual time. */
class JobPeriodChangeTest {

  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final JobServers servers = new JobServers();

  /** Lets the job run once with one period, and deploys another period after some time. */
  private void deploy(Duration before, long afterMillis, Duration after) {
    PeriodicJob old = servers.start("old").every(before, QUICK);
    servers.pass(afterMillis);
    old.close();
    servers.start("new").every(after, QUICK);
  }

  private void claimOfOlderRelease(Duration period) {
    servers.apply(new Command.Put("job/job", "", Condition.ABSENT, period.toMillis(), 0, Buffer.buffer("1")).encode());
    servers.apply(new Command.Raise(1).encode());
  }

  /** A server may wait for a second before a run, to let another server go first, so this rounds to ten seconds. */
  private List<Long> runTimes() {
    return servers.runSeconds().stream().map(seconds -> seconds / 10 * 10).toList();
  }

  @Test
  void aShorterPeriodThatHasAlreadyPassedRunsTheJobAtOnce() {
    deploy(MONTH, 90_000, MINUTE);
    servers.pass(70_000);

    assertEquals(List.of(0L, 90L, 150L), runTimes());
  }

  @Test
  void aShorterPeriodCountsFromTheLastRunAndNotFromTheDeployment() {
    deploy(Duration.ofSeconds(70), 50_000, MINUTE);
    servers.pass(80_000);

    assertEquals(List.of(0L, 60L, 120L), runTimes());
  }

  @Test
  void anUnchangedPeriodLeavesTheClaimAlone() {
    deploy(MINUTE, 30_000, MINUTE);
    servers.commands.clear();
    servers.pass(29_000);
    assertEquals(List.of(), servers.commands);

    servers.pass(11_000);
    assertEquals(List.of(0L, 60L), runTimes());
  }

  @Test
  void aLongerPeriodAppliesFromTheNextRunOn() {
    deploy(MINUTE, 30_000, MONTH);
    servers.pass(200_000);

    assertEquals(List.of(0L, 60L), runTimes());
  }

  @Test
  void aClaimOfAnOlderReleaseIsReplacedAfterItWasSeenForOnePeriod() {
    claimOfOlderRelease(MONTH);
    servers.pass(100_000);
    servers.start("new").every(MINUTE, QUICK);
    servers.pass(130_000);

    assertEquals(List.of(160L, 220L), runTimes());
  }

  @Test
  void aClaimOfAnOlderReleaseWithTheSamePeriodExpiresOnTime() {
    claimOfOlderRelease(MINUTE);
    servers.pass(40_000);
    servers.start("new").every(MINUTE, QUICK);
    servers.pass(90_000);

    assertEquals(List.of(60L, 120L), runTimes());
  }

  @Test
  void serversWithTwoPeriodsKeepTheShorterPeriodAndDoNotFight() {
    servers.start("long").every(MONTH, QUICK);
    servers.pass(2_000);
    servers.start("short").every(MINUTE, QUICK);
    servers.pass(250_000);

    assertEquals(List.of(0L, 60L, 120L, 180L, 240L), runTimes());
    // the server that has run last goes first, so each of its claims is shortened once
    assertEquals(5, servers.runs.stream().filter(run -> run.server().equals("long")).count());
    assertEquals(10, servers.commands.stream()
      .map(command -> command instanceof Command.Limited limited ? limited.command() : command)
      .filter(command -> command instanceof Command.Put put && put.map().equals("job/job")).count());
  }
}
