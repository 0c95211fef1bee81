package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.PendingEvent;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the quota across servers, postponed timers, and a consumer that an operator unblocks. */
@Simulated
class ServiceLimitsTest {

  record Notes(List<String> all, Cell<Integer> pings) {
  }

  record Add(int letters) implements Command<Void> {
  }

  record Clear() implements Command<Void> {
  }

  record Ping() implements Command<Integer> {
  }

  record Plan(int first, int count) implements Command<Void> {
  }

  record Ring() implements Command<Void> {
  }

  private static final int MEBIBYTE = 1 << 20;
  private static final Service<Notes, String> NOTES = Service.create("notes", Notes.class, String.class)
    .command(Add.class, (notes, add, step) -> {
      notes.all.add("x".repeat(add.letters));
      step.emit("added " + add.letters);
      return null;
    })
    .command(Clear.class, (notes, clear, step) -> {
      notes.all.clear();
      return null;
    })
    .command(Ping.class, (notes, ping, step) -> notes.pings.update(count -> count + 1));

  private final SimCluster cluster = SimCluster.of(7).unwrapped();

  private SimServer leader() {
    return cluster.leader().orElseThrow();
  }

  private SimServer follower() {
    return cluster.servers().stream().filter(server -> !server.equals(leader())).findFirst().orElseThrow();
  }

  private String causeOf(Future<?> request) {
    cluster.runUntil("a response", 30_000, request::isComplete);
    return request.succeeded() ? "" : assertInstanceOf(RejectedException.class, request.cause()).overloadCause();
  }

  private static List<String> kinds(SimServer server) {
    return server.node().conditions().stream().map(NodeCondition::kind).toList();
  }

  private void restart(SimServer server, UnaryOperator<RaftOptions> change) {
    server.kill();
    server.options(change);
    server.start();
    cluster.run(5_000);
  }

  /** Sends notes of 100 kB, and returns how many were accepted. */
  private int fill(SimServer server, int atMost) {
    int added = 0;
    while (added < atMost && causeOf(NOTES.on(server.node()).request(new Add(100_000))).isEmpty()) {
      added++;
    }
    cluster.run(2_000);
    return added;
  }

  @Test
  void theSmallestVoterSetsTheLimitUntilItGetsALargerQuota() {
    cluster.machines(NOTES::newMachine).start("a", "b", "c").run(5_000);
    SimServer small = follower();
    restart(small, options -> options.setMaxStateBytes(2 * MEBIBYTE));
    assertEquals(18, fill(small, 18));
    assertEquals(List.of("quota-nearly-full"), kinds(small));
    assertEquals(3, fill(small, 10));
    assertEquals(List.of("quota-full"), kinds(small));
    assertEquals(List.of(), kinds(leader()));
    Future<Void> rejected = NOTES.on(small.node()).request(new Add(1));
    assertEquals(OverloadCause.QUOTA, causeOf(rejected));
    assertTrue(rejected.cause().getMessage().contains("server '" + small.id() + "'"), rejected.cause()::getMessage);
    assertEquals("", causeOf(NOTES.on(small.node()).request(new Ping())));

    restart(small, options -> options.setMaxStateBytes(0));
    assertEquals(5, fill(small, 5));
    assertEquals(List.of(), kinds(small));
  }

  @Test
  @Tag("full")
  void aSmallReadReplicaOnlyReportsItself() {
    cluster.machines(NOTES::newMachine).start("a", "b", "c").run(5_000);
    SimServer replica = cluster.add("d", List.of(leader().address()));
    replica.options(options -> options.setReadReplica(true).setMaxStateBytes(MEBIBYTE));
    replica.start();
    cluster.run(10_000);
    assertEquals(20, fill(leader(), 20));
    assertEquals(List.of("quota-full"), kinds(replica));
    assertEquals("", causeOf(NOTES.on(leader().node()).request(new Clear())));
    cluster.run(2_000);
    assertEquals(List.of(), kinds(replica));
  }

  private String put(KvCommand command) {
    return causeOf(follower().node().request(KvCommand.CODEC.encode(command)));
  }

  @Test
  void aFullKeyValueStoreStillReplacesAndDeletes() {
    cluster.machines(KeyValueStateMachine::create).limits(options -> options.setMaxStateBytes(10_000))
      .start("a", "b", "c").run(5_000);
    Buffer value = Buffer.buffer("x".repeat(6_000));
    assertEquals("", put(KvCommand.put("a", value, KvCommand.ANY)));
    assertEquals("", put(KvCommand.put("b", value, KvCommand.ANY)));
    assertEquals(OverloadCause.QUOTA, put(KvCommand.put("c", Buffer.buffer(), KvCommand.ANY)));
    assertEquals(OverloadCause.QUOTA, put(KvCommand.put("a", value.copy().appendString("x"), KvCommand.ANY)));
    assertEquals("", put(KvCommand.put("a", value, KvCommand.ANY)));
    assertEquals("", put(KvCommand.delete("b", KvCommand.ANY)));
    assertEquals("", put(KvCommand.put("c", value, KvCommand.ANY)));
  }

  @Test
  void anOperatorSeesAndSkipsTheEventAtWhichAConsumerIsStuck() {
    List<String> handled = new ArrayList<>();
    Service<Notes, String> mailing = NOTES.consumer("mail", (event, key) -> event.equals("added 2")
      ? Future.failedFuture("refused") : Future.succeededFuture(handled.add(event)));
    cluster.machines(mailing::newMachine).start("a", "b", "c").run(5_000);
    ServiceNode<String> notes = mailing.on(follower().node());
    IntStream.rangeClosed(1, 3).forEach(letters -> cluster.await(notes.request(new Add(letters))));
    cluster.run(100_000);
    assertEquals(List.of(new PendingEvent("mail", 2, 2, "\"added 2\"")), cluster.await(notes.pendingEvents()));
    for (Future<Boolean> wrong : List.of(notes.skipEvent("mail", 3), notes.skipEvent("post", 2))) {
      cluster.run(1_000);
      assertInstanceOf(CommandFailedException.class, wrong.cause());
    }
    assertTrue(cluster.await(notes.skipEvent("mail", 2)));
    cluster.run(500);
    assertEquals(List.of("added 1", "added 3"), handled);
    assertFalse(cluster.await(notes.skipEvent("mail", 2)));
    assertEquals(List.of(), cluster.await(notes.pendingEvents()));
    assertEquals(List.of(), kinds(leader()));
  }

  @Test
  @Tag("full")
  void postponedTimersAreReportedAndRetriedAtABoundedRate() {
    int timers = 20_000;
    int[] runs = {0};
    Service<Notes, String> planning = NOTES.command(Plan.class, (notes, plan, step) -> {
      IntStream.range(plan.first, plan.first + plan.count)
        .forEach(each -> step.schedule("t" + each, Duration.ofMinutes(1), new Ring()));
      return null;
    });
    Service<Notes, String> before = planning.command(Ring.class, (notes, ring, step) -> null);
    cluster.machines(before::newMachine).start("a", "b", "c").run(5_000);
    IntStream.range(0, 4).forEach(part ->
      cluster.await(before.on(leader().node()).request(new Plan(part * timers / 4, timers / 4))));
    // the collection that a failed migration visits stays locked
    Service<Notes, String> after = planning.migration(1, Notes::all, (notes, text, step) -> text.charAt(1))
      .command(Ring.class, (notes, ring, step) -> {
        runs[0]++;
        notes.all.add("rung");
        return null;
      });
    cluster.await(before.on(leader().node()).request(new Add(0)));
    cluster.machines(after::newMachine).servers().forEach(server -> restart(server, options -> options));
    cluster.run(120_000);
    assertTrue(kinds(leader()).contains("timers-postponed"), () -> kinds(leader()).toString());
    runs[0] = 0;
    for (int second = 0; second < 64; second++) {
      assertEquals("", causeOf(after.on(leader().node()).request(new Ping())));
      cluster.run(1_000);
    }
    assertTrue(runs[0] >= timers && runs[0] <= 3 * timers, runs[0] + " runs");
    assertEquals(OverloadCause.MIGRATION, causeOf(after.on(follower().node()).request(new Add(1))));
  }
}
