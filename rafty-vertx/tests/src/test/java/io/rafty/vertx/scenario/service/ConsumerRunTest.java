package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.PendingEvent;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer gets its events in runs. What holds for a single call must also hold in the middle of a run. */
@Simulated
class ConsumerRunTest {

  record Counter(Cell<Long> events) {
  }

  record Emit(int count) implements Command<Void> {
  }

  private record Call(long event, long micros) {
  }

  private record Measured(boolean succeeded, long millis) {
  }

  private static final Service<Counter, Long> PLAIN = Service.create("counter", Counter.class, Long.class)
    .command(Emit.class, (counter, emit, step) -> {
      IntStream.range(0, emit.count).forEach(each -> step.emit(counter.events.update(last -> last + 1)));
      return null;
    });
  private static final Duration LONG = Duration.ofMinutes(1);

  private final SimCluster cluster = SimCluster.of(5).unwrapped();
  private final List<Call> calls = new ArrayList<>();
  private final List<Measured> measured = new ArrayList<>();
  private final Promise<Void> stuck = Promise.promise();

  private void start(Duration limit, LongFunction<Future<?>> outcome) {
    cluster.machines(PLAIN.consumer("mail", limit, (event, key) -> {
      calls.add(new Call(event, cluster.world().micros()));
      return outcome.apply(event);
    })::newMachine).start("a", "b", "c").run(5_000);
    leader().node().measure(new RaftMeasurements() {
      @Override
      public void consumerEnded(String machine, String consumer, boolean succeeded, long nanos) {
        measured.add(new Measured(succeeded, Math.round(nanos / 1e6)));
      }
    });
  }

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private ServiceNode<Long> node() {
    return PLAIN.on(leader().node());
  }

  private void emit(int count) {
    cluster.await(node().request(new Emit(count)));
  }

  private void runUntilCalls(int count) {
    cluster.runUntil(count + " calls", 60_000, () -> calls.size() >= count);
  }

  private Future<?> succeedAfter(long micros) {
    return micros == 0 ? Future.succeededFuture() : Future.future(done -> cluster.world().after(micros, done::succeed));
  }

  private List<Integer> events() {
    return calls.stream().map(call -> (int) call.event).toList();
  }

  @Test
  void aFailureRepeatsOnlyItsOwnEventAndEachCallIsMeasured() {
    start(LONG, event -> calls.size() == 3 ? succeedAfter(4_000).compose(late -> Future.failedFuture("down"))
      : succeedAfter(1_000 * event));
    emit(4);
    cluster.run(1_000);
    assertEquals(List.of(1, 2, 3, 3, 4), events());
    assertEquals(List.of(new Measured(true, 1), new Measured(true, 2), new Measured(false, 4), new Measured(true, 3),
      new Measured(true, 4)), measured);
  }

  @Test
  void aStuckEventIsShownAndCanBeSkipped() {
    start(LONG, event -> event == 3 ? stuck.future() : Future.succeededFuture());
    emit(5);
    cluster.run(12_000);
    assertEquals(calls.getFirst().micros, calls.getLast().micros, "the calls belong to one run");
    assertEquals(List.of(new PendingEvent("mail", 3, 3, "3")), cluster.await(node().pendingEvents()));
    List<NodeCondition> conditions = leader().node().conditions();
    assertTrue(conditions.getFirst().detail().contains("has not finished event 3"), conditions::toString);
    assertEquals(2, measured.size());

    assertTrue(cluster.await(node().skipEvent("mail", 3)));
    cluster.run(1_000);
    stuck.complete();
    cluster.run(1_000);
    assertEquals(List.of(1, 2, 3, 4, 5), events());
    assertEquals(5, measured.size());
    assertEquals(List.of(), cluster.await(node().pendingEvents()));
  }

  @Test
  void aSkipKnowsTheCurrentEventBeforeThePositionIsStored() {
    start(LONG, event -> event == 3 ? stuck.future() : Future.succeededFuture());
    emit(5);
    runUntilCalls(3);
    List<Future<Boolean>> skips = IntStream.of(2, 5, 3).mapToObj(event -> node().skipEvent("mail", event)).toList();
    cluster.run(1_000);
    assertFalse(skips.get(0).result());
    assertEquals(409, Statuses.of(skips.get(1).cause()));
    assertTrue(skips.get(2).result());
    assertEquals(List.of(1, 2, 3, 4, 5), events());
  }

  @Test
  void eachCallHasTheWholeTimeLimitAndALateSuccessDoesNotResumeItsRun() {
    start(Duration.ofMillis(4), event -> succeedAfter(calls.size() == 2 ? 6_000 : 3_000));
    emit(8);
    cluster.run(1_000);
    assertEquals(List.of(1, 2, 2, 3, 4, 5, 6, 7, 8), events());
    assertEquals(1, measured.stream().filter(call -> !call.succeeded).count());
    assertEquals(calls.size(), measured.size());
  }

  @Test
  void aRunEndsSoonEvenIfItsNodeNoLongerLooksAtIt() {
    start(LONG, event -> succeedAfter(1_000));
    emit(500);
    runUntilCalls(1);
    cluster.servers().forEach(SimServer::kill);
    cluster.run(100);
    assertTrue(calls.size() > 1 && calls.getLast().micros - calls.getFirst().micros <= 10_000, calls::toString);
  }

  /** A call of 50 microseconds allows 5,000 events in 250 ms, of which at least the last 125 ms count. */
  @ParameterizedTest
  @Tag("full")
  @CsvSource({"0, 0, 10000, 10000", "0, 250, 1000, 1000", "50, 0, 2000, 5000"})
  void aNewLeaderRepeatsAtMostWhatWasHandledRecently(int callMicros, int idleMillis, int least, int most) {
    int before = 12_000;
    int events = 2 * before;
    start(LONG, event -> event == before ? stuck.future() : succeedAfter(callMicros));
    IntStream.range(0, events / 2000).forEach(each -> node().request(new Emit(2000)));
    runUntilCalls(before);
    cluster.runUntil("the stored position", 1_000, () -> cluster.await(node().pendingEvents())
      .contains(new PendingEvent("mail", before, before + 1, Integer.toString(before))));
    cluster.run(idleMillis);

    // the leader still calls the consumer until it steps down, but cannot commit its position
    cluster.isolate(leader().id());
    stuck.complete();
    cluster.run(10_000);
    assertEquals(events, events().stream().distinct().count());
    int repeated = calls.size() - events;
    assertTrue(repeated >= least && repeated <= most, repeated + " events were repeated");
  }
}
