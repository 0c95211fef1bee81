package io.rafty.vertx.scenario.machines;

import static io.rafty.vertx.scenario.Reminders.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Alarm;
import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.scenario.Reminders.Event;
import io.rafty.vertx.scenario.Reminders.Remind;
import io.rafty.vertx.scenario.Reminders.Ring;
import io.rafty.vertx.scenario.Reminders.Time;
import io.rafty.vertx.scenario.Reminders.Waiting;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader advances the cluster time when a state machine's alarm is due, and every server streams the events. */
@Simulated
class AlarmsAndChangesTest {

  private final SimCluster cluster = SimCluster.of(3).unwrapped().machines(() -> SERVICE.keepChanges(2000).newMachine())
    .limits(options -> options.setSessionTimeout(60_000));
  private final List<NumberedChange<Event>> got = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  private void start() {
    cluster.start("a", "b", "c").run(5_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    cluster.run(500);
  }

  private ServiceNode<Event> on(String id) {
    return SERVICE.on(cluster.server(id).node());
  }

  private ReadStream<NumberedChange<Event>> reader(String id, long after) {
    return on(id).changes(after).exceptionHandler(failures::add).handler(got::add);
  }

  private void remind(int count) {
    IntStream.range(0, count).forEach(each -> cluster.await(on("a").request(new Remind(3_600_000))));
    cluster.run(500);
  }

  private List<Long> numbers() {
    return got.stream().map(NumberedChange::number).toList();
  }

  @Test
  void anIdleClusterWritesOnlyTheEntriesOfADeadline() {
    start();
    reader("c", 0);
    cluster.await(on("b").request(new Remind(20_000)));
    long index = cluster.server("a").state().lastIndex();
    cluster.run(19_900);
    assertEquals(index, cluster.server("a").state().lastIndex());

    cluster.run(30_000);
    // one entry has the writes of the timer, and the other is the alarm that has triggered it
    assertEquals(index + 2, cluster.server("a").state().lastIndex());
    Event rung = got.get(1).event();
    assertTrue(rung.rung() && rung.at() >= rung.due() && rung.at() < rung.due() + 10, rung::toString);
  }

  @Test
  @Tag("full")
  void restartsDoNotKeepTheDeadlineOfAQuietClusterFromComing() {
    start();
    cluster.await(on("a").request(new Remind(200_000)));
    for (int round = 1; round <= 3; round++) {
      cluster.run(90_000);
      assertEquals(round < 3 ? 1 : 0, cluster.await(on("a").read(new Waiting())));
      cluster.servers().forEach(SimServer::kill);
      cluster.servers().forEach(SimServer::start);
    }
  }

  @Test
  void aServerThatIsCutOffSendsItsReadersAway() {
    start();
    reader("c", 0);
    cluster.run(30_000);
    assertEquals(List.of(), failures);
    cluster.isolate("c");
    cluster.run(30_000);
    assertEquals(RejectedException.Reason.NO_LEADER,
      assertInstanceOf(RejectedException.class, failures.get(0)).reason());
  }

  @Test
  void aQuerySeesTheTimePassWithoutCommands() {
    start();
    remind(1);
    long before = cluster.await(on("c").read(new Time()));
    cluster.run(30_000);
    assertEquals(30_000, cluster.await(on("c").read(new Time())) - before, 200);
  }

  @Test
  void anAlarmThatItsCommandDoesNotMoveDoesNotFloodTheLog() {
    cluster.machines(() -> new StateMachine() {
      @Override
      public Future<Buffer> apply(long index, Buffer command) {
        return Future.succeededFuture();
      }

      @Override
      public Optional<Alarm> nextAlarm() {
        return Optional.of(new Alarm(Long.MIN_VALUE, Buffer.buffer("again")));
      }
    });
    start();
    long before = cluster.server("a").state().lastIndex();
    cluster.run(1_000);
    long written = cluster.server("a").state().lastIndex() - before;
    assertTrue(written > 0 && written <= 25, () -> written + " entries");
  }

  @Test
  void aRefusalKeepsItsCodeOnTheWayAndInARetry() {
    start();
    for (String id : List.of("b", "c")) {
      Future<Void> answer = on(id).request("key", new Ring(0));
      cluster.runUntil("an answer", 5_000, answer::isComplete);
      CommandFailedException refusal = assertInstanceOf(CommandFailedException.class, answer.cause());
      assertEquals("UNKNOWN: there is no reminder 0", refusal.code() + ": " + refusal.getMessage());
    }
  }

  @Test
  void aReaderGetsNoMoreThanItAsksForAndNothingOnceItIsReleased() {
    start();
    ReadStream<NumberedChange<Event>> stream = reader("b", 1).pause().fetch(2);
    remind(5);
    assertEquals(List.of(2L, 3L), numbers());
    stream.resume();
    cluster.run(100);
    stream.handler(null);
    remind(1);
    assertEquals(List.of(2L, 3L, 4L, 5L), numbers());
  }

  @Test
  void aReaderThatIsTooFarBehindIsToldSo() {
    start();
    ReadStream<NumberedChange<Event>> stream = reader("b", 0);
    remind(1);
    stream.pause();
    remind(40);
    stream.resume();
    cluster.run(100);
    assertEquals(41, assertInstanceOf(ChangesLostException.class, failures.get(0)).last());
    assertEquals(List.of(1L, 2L), numbers());
  }

  @Test
  void aReaderWaitsOnAServerThatIsBehindButNotForEventsThatNeverWere() {
    start();
    cluster.isolate("c");
    remind(3);
    reader("c", 2);
    reader("c", 99);
    cluster.run(2_000);
    assertEquals(List.of(), failures);

    cluster.heal();
    cluster.run(20_000);
    assertEquals(List.of(3L), numbers());
    assertEquals(List.of(3L), failures.stream().map(lost -> ((ChangesLostException) lost).last()).toList());
  }

  @Test
  void aReaderLearnsThatItsServerHasStopped() {
    start();
    reader("b", 0);
    cluster.run(100);
    cluster.server("b").node().stop();
    cluster.run(1_000);
    assertEquals(RejectedException.Reason.STOPPED, assertInstanceOf(RejectedException.class, failures.get(0)).reason());
  }
}
