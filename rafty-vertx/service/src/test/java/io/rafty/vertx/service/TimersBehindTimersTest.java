package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Timers that are due after a timer which waits for the quota. */
class TimersBehindTimersTest {

  record Site(Map<Integer, String> sessions, Map<Integer, String> reports, Map<Integer, Integer> published) {
  }

  record Login(int id) implements Command<Void> {
  }

  record Expire(int id) implements Command<Void> {
  }

  record Plan() implements Command<Void> {
  }

  record Report() implements Command<Void> {
  }

  record Publish() implements Command<Void> {
  }

  record Watch() implements Command<Void> {
  }

  record Alert() implements Command<Void> {
  }

  private final Replica<Site> leader = new Replica<>(Service.create("site", Site.class, String.class)
    .command(Login.class, (site, login, step) -> {
      site.sessions.put(login.id, "x".repeat(100_000));
      step.schedule("session " + login.id, Duration.ofHours(1), new Expire(login.id));
      return null;
    })
    .command(Expire.class, (site, expire, step) -> {
      site.sessions.remove(expire.id);
      return null;
    })
    .command(Plan.class, (site, plan, step) -> {
      step.schedule("report", Duration.ofSeconds(1), new Report());
      step.schedule("publish", Duration.ofSeconds(2), new Publish());
      return null;
    })
    .command(Report.class, (site, report, step) -> {
      site.reports.put(1, site.sessions.size() + " sessions" + ".".repeat(1000));
      step.cancel("alert");
      return null;
    })
    .command(Watch.class, (site, watch, step) -> {
      step.schedule("report", Duration.ofSeconds(1), new Report());
      step.schedule("alert", Duration.ofSeconds(2), new Alert());
      return null;
    })
    .command(Alert.class, (site, alert, step) -> {
      step.emit("the report is missing");
      return null;
    })
    .command(Publish.class, (site, publish, step) -> {
      site.published.put(1, site.reports.get(1).length());
      return null;
    }));
  private final TestLimits limits = TestLimits.of(leader);
  private long now;

  private void pass(long millis) {
    now += millis;
    leader.pass(millis);
    while (leader.machine.hasOwnWork(now, now)) {
      leader.commitTimer();
    }
  }

  private void headroom(long bytes) {
    limits.headroom = bytes;
    limits.headroomWithReserve = bytes;
  }

  @Test
  void aTimerThatThrowsBecauseItOvertookAWaitingTimerIsKept() {
    leader.request(new Plan());
    headroom(0);
    pass(1000);
    pass(1000);
    headroom(1 << 20);
    pass(1000);
    assertEquals(Set.of(1), leader.state().reports.keySet());
    assertEquals(Set.of(1), leader.state().published.keySet());
  }

  @Test
  void aTimerDeletesWhatAWaitingTimerReadsOnlyAfterThatHasGotRoom() {
    leader.request(new Login(1));
    leader.request(new Plan());
    headroom(0);
    for (int hour = 0; hour < 24; hour++) {
      pass(3_600_000);
    }
    assertEquals(Set.of(1), leader.state().sessions.keySet());
    headroom(1);
    pass(1);
    assertEquals(Set.of(), leader.state().sessions.keySet());
  }

  @Test
  void aTimerThatAWaitingTimerCancelsDoesNotRun() {
    leader.request(new Watch());
    headroom(0);
    pass(1000);
    pass(1000);
    assertEquals("0", Replica.done(leader.machine.query(TransactionalServiceStateMachine.NOTHING)).toString());
  }
}
