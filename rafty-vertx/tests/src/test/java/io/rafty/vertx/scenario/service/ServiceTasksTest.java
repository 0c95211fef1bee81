package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what callers and operators see of consumers and migrations that are in trouble. */
@Simulated
class ServiceTasksTest {

  record Notes(List<String> all, Cell<Integer> pings) {
  }

  record Add(String text) implements Command<Integer> {
  }

  record Ping(boolean addLater) implements Command<Integer> {
  }

  record Confirm() implements Command<Void> {
  }

  record Size() implements Query<Integer> {
  }

  interface Before {
    record Sent(String email) {
    }
  }

  record Sent(String address) {
  }

  /** Eight events fill the backlog. */
  private static final Service<Notes, String> PLAIN = Service.create("notes", Notes.class, String.class)
    .keepChanges(100)
    .query(Size.class, (notes, size, now) -> notes.all.size())
    .command(Add.class, (notes, add, step) -> {
      notes.all.add(add.text);
      step.emit(add.text);
      return notes.all.size();
    })
    .command(Ping.class, (notes, ping, step) -> {
      if (ping.addLater) {
        step.schedule("later", Duration.ofSeconds(1), new Add("timer"));
      }
      return notes.pings.update(count -> count + 1);
    });

  private final SimCluster cluster = SimCluster.of(5).unwrapped().limits(options -> options.setSessionTimeout(600_000));
  private final List<String> calls = new ArrayList<>();
  private Supplier<Future<?>> outcome = Future::succeededFuture;
  private final Service<Notes, String> mailing = PLAIN.consumer("mail", (event, key) -> {
    calls.add(event + " " + key);
    return outcome.get();
  });

  private void start(Service<?, ?> service) {
    cluster.machines(service::newMachine).start("a", "b", "c").run(5_000);
  }

  private void deploy(Service<?, ?> service) {
    cluster.machines(service::newMachine).servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(10_000);
  }

  private RaftNode leader() {
    return cluster.leader().orElseThrow().node();
  }

  private ServiceNode<String> notes() {
    return PLAIN.on(cluster.server("b").node());
  }

  private int status(Future<?> request) {
    cluster.runUntil("a response", 30_000, request::isComplete);
    return request.succeeded() ? 200 : Statuses.of(request.cause());
  }

  private void assertCondition(String kind, String words) {
    List<NodeCondition> all = leader().conditions();
    assertTrue(all.size() == 1 && all.get(0).kind().equals(kind) && all.get(0).detail().contains(words), all::toString);
  }

  @Test
  void aFullBacklogRejectsOnlyCommandsThatEmitAndLosesNothing() {
    start(mailing);
    List<Long> lags = new ArrayList<>();
    leader().measure(new RaftMeasurements() {
      @Override
      public void consumerLag(String machine, String consumer, long events) {
        lags.add(events);
      }
    });
    outcome = () -> Future.failedFuture("down");
    List<Future<Integer>> burst = IntStream.range(0, 10).mapToObj(i -> notes().request("k" + i, new Add("x"))).toList();
    assertEquals(List.of(200, 200, 200, 200, 200, 200, 200, 200, 503, 503),
      burst.stream().map(this::status).sorted().toList());
    assertEquals(200, status(notes().request(new Ping(true))));
    cluster.run(60_000);
    assertCondition("consumer-behind", "keeps failing at event 1");
    assertEquals(9, lags.get(lags.size() - 1));
    assertEquals(Set.of("x " + leader().state().configuration().clusterId() + ":mail:1"), Set.copyOf(calls));
    assertTrue(calls.size() > 5 && calls.size() < 15, calls::toString);

    calls.clear();
    outcome = Future::succeededFuture;
    cluster.run(31_000);
    assertEquals(9, calls.size());
    assertEquals(List.of(), leader().conditions());
    assertEquals(0, lags.get(lags.size() - 1));
    IntStream.range(0, 10).forEach(i -> cluster.await(notes().request("k" + i, new Add("x"))));
    assertEquals(12, cluster.await(notes().request(new Add("y"))), "a rejection is not the outcome of its key");
  }

  @Test
  void aConsumerThatSendsAnEmittingCommandDrainsAFullBacklog() {
    Service<Notes, String> confirming = PLAIN.command(Confirm.class, (notes, confirm, step) -> {
      step.emit("sent");
      return null;
    });
    start(confirming.consumer("mail", (event, key) -> event.equals("sent") ? Future.succeededFuture()
      : outcome.get().compose(sent -> confirming.on(leader()).request(new Confirm()))));
    outcome = () -> Future.failedFuture("down");
    IntStream.range(0, 8).forEach(i -> cluster.await(notes().request(new Add("x"))));
    assertEquals(503, status(notes().request(new Add("x"))));
    outcome = Future::succeededFuture;
    cluster.run(10_000);
    assertEquals(16, cluster.await(notes().lastChange()));
    assertEquals(200, status(notes().request(new Add("x"))));
  }

  @Test
  @Tag("full")
  void aMigrationDoesNotWaitForAConsumerThatWaitsForIt() {
    start(PLAIN);
    IntStream.range(0, 300).forEach(i -> cluster.await(notes().request(new Add("x"))));
    outcome = () -> notes().read(new Size());
    deploy(mailing.migration(1, Notes::all, (notes, text, step) -> step.emit(text)));
    cluster.run(30_000);
    assertEquals(List.of(), leader().conditions());
    assertTrue(calls.get(calls.size() - 1).endsWith(":600"), calls::toString);
  }

  @Test
  void aConsumerNeverGetsAnEventWithoutARenamedField() {
    start(Service.create("notes", Notes.class, Before.Sent.class).command(Confirm.class, (notes, confirm, step) -> {
      step.emit(new Before.Sent("ann"));
      return null;
    }).consumer("mail", (event, key) -> Future.failedFuture("down")));
    cluster.await(leader().request(Buffer.buffer("{\"Confirm\":{}}")));
    deploy(Service.create("notes", Notes.class, Sent.class)
      .consumer("mail", (event, key) -> Future.succeededFuture(calls.add(event.address))));
    List<NodeCondition> all = leader().conditions();
    assertEquals(List.of("data-unreadable", "consumer-behind"), all.stream().map(NodeCondition::kind).toList());
    assertTrue(all.stream().allMatch(each -> each.detail().contains("'Sent.email' is unknown")), all::toString);
    assertEquals(List.of(), calls);
  }

  @Test
  void raisedIdsOutliveARestart() {
    record Next() implements Command<Long> {
    }

    Service<Notes, String> numbering = PLAIN.command(Next.class, (notes, next, step) -> step.newId());
    start(numbering);
    assertEquals(500, cluster.await(notes().raiseIds(500)));
    assertEquals(500, cluster.await(notes().raiseIds(3)));
    deploy(numbering);
    assertEquals(501, cluster.await(numbering.on(leader()).request(new Next())));
  }

  @Test
  @Tag("full")
  void aNewLeaderRepeatsAtMostAThousandEvents() {
    int events = 2500;
    Service<Notes, String> service = Service.create("notes", Notes.class, String.class)
      .command(Confirm.class, (notes, confirm, step) -> {
        IntStream.range(0, events).forEach(event -> step.emit("event"));
        return null;
      })
      .consumer("mail", (event, key) -> {
        calls.add(key);
        return outcome.get();
      });
    Promise<Void> firstCall = Promise.promise();
    outcome = firstCall::future;
    start(service);
    cluster.await(service.on(leader()).request(new Confirm()));
    cluster.runUntil("the first call", 1_000, () -> !calls.isEmpty());

    // the leader still calls the consumer until it steps down, but cannot commit its position
    cluster.isolate(cluster.leader().orElseThrow().id());
    firstCall.complete();
    cluster.run(10_000);
    assertEquals(events, Set.copyOf(calls).size());
    assertEquals(1000, calls.size() - events, "repeated calls");
  }

  @Test
  void aCallThatNeverEndsIsRepeated() {
    start(mailing);
    outcome = () -> Promise.promise().future();
    cluster.await(notes().request(new Add("x")));
    cluster.run(15_000);
    assertCondition("consumer-behind", "has not finished event 1");
    outcome = Future::succeededFuture;
    cluster.run(50_000);
    assertEquals(2, calls.size());
    assertEquals(List.of(), leader().conditions());
  }

  private void startSlowJob(Duration limit) {
    start(PLAIN.consumer("job", limit, (event, key) -> {
      calls.add(event);
      return Future.future(done -> cluster.world().after(70_000_000, done::succeed));
    }));
    cluster.await(notes().request(new Add("x")));
  }

  @Test
  void aLongJobRunsOnceWithinItsTimeLimit() {
    startSlowJob(Duration.ofMinutes(2));
    cluster.run(65_000);
    assertEquals(List.of(), leader().conditions());
    cluster.run(10_000);
    assertEquals(List.of("x"), calls);
    assertEquals(List.of(), cluster.await(notes().pendingEvents()));
  }

  @Test
  void aJobBeyondItsTimeLimitIsToldToRaiseIt() {
    startSlowJob(Duration.ofSeconds(5));
    cluster.run(12_000);
    assertEquals(3, calls.size());
    assertCondition("consumer-behind", "within the time limit of 5000 ms");
    assertCondition("consumer-behind", "pass a longer time limit");
    assertThrows(IllegalArgumentException.class, () -> startSlowJob(Duration.ZERO));
  }

  @Test
  @Tag("full")
  void aPositionOutlivesARollbackUntilItIsRemoved() {
    start(PLAIN);
    cluster.await(notes().request(new Add("before")));
    deploy(mailing);
    cluster.await(notes().request(new Add("first")));
    assertEquals(409, status(notes().removeConsumer("mail")));
    cluster.run(1_000);
    deploy(PLAIN);
    cluster.await(notes().request(new Add("during the rollback")));
    cluster.run(1_000);
    assertCondition("consumer-behind", "which this version lacks");
    deploy(mailing);
    assertEquals(List.of("first", "during the rollback"),
      calls.stream().map(call -> call.substring(0, call.lastIndexOf(' '))).toList());

    deploy(PLAIN);
    cluster.await(notes().request(new Add("never")));
    assertTrue(cluster.await(notes().removeConsumer("mail")));
    assertFalse(cluster.await(notes().removeConsumer("mail")));
    IntStream.range(0, 20).forEach(i -> cluster.await(notes().request(new Add("x"))));
    assertEquals(List.of(), leader().conditions());
  }

  @Test
  void aFailedMigrationIsAConditionAndKeepsItsTimers() {
    start(PLAIN);
    Stream.of("a", "", "b").forEach(text -> cluster.await(notes().request(new Add(text))));
    deploy(PLAIN.migration(1, Notes::all, (notes, text, step) -> step.emit(text.substring(1))));
    assertCondition("migration-failed", "StringIndexOutOfBoundsException");
    assertEquals(503, status(notes().request(new Add("x"))));
    assertEquals(200, status(notes().request(new Ping(true))));
    cluster.run(30_000);
    assertEquals(200, status(notes().request(new Ping(false))));

    deploy(PLAIN.migration(1, Notes::all, (notes, text, step) -> step.emit(text)));
    assertEquals(List.of(), leader().conditions());
    assertEquals(3 + 3 + 1, cluster.await(notes().lastChange()));
    assertEquals(5, cluster.await(notes().request(new Add("x"))));
  }
}
