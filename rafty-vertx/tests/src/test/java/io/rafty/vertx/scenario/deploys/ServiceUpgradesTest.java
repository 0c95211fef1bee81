package io.rafty.vertx.scenario.deploys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.scenario.Shops;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.sim.invariant.NoAlarm;
import io.rafty.vertx.status.ClusterStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks, downgrades, retries and deleted names, while the servers of a service run different code. */
@Simulated
class ServiceUpgradesTest {

  interface Before {
    enum Way { CARD }

    sealed interface Payment {
    }

    record Cash() implements Payment {
    }

    record Order(Optional<Way> way) {
    }

    record Till(Map<String, Way> values, Set<Way> keys, List<Order> orders, List<Payment> payments,
                Map<String, List<Way>> nested, Cell<Optional<Way>> last) {
    }
  }

  enum Way { CARD, @Since(1) INVOICE }

  sealed interface Payment {
  }

  record Cash() implements Payment {
  }

  @Since(1)
  record Voucher() implements Payment {
  }

  record Order(Optional<Way> way) {
  }

  record Till(Map<String, Way> values, Set<Way> keys, List<Order> orders, List<Payment> payments,
              Map<String, List<Way>> nested, Cell<Optional<Way>> last) {
  }

  /** Stores data that only version 1 knows in the given place. */
  record Store(String place) implements Command<String> {
  }

  record Pay(Way way, Payment payment, @Since(1) Optional<String> note) implements Command<String> {
  }

  @Since(1)
  record Refund() implements Command<String> {
  }

  record Clear() implements Command<Void> {
  }

  record Size() implements Query<Integer> {
  }

  record Notes(List<String> all) {
  }

  private static final List<String> PLACES = List.of("value", "key", "field", "subtype", "nested", "cell", "handler");
  private static final Service<Before.Till, Void> OLD_TILL = Service.create("till", Before.Till.class)
    .query(Size.class, (till, size, now) -> till.values.size() + till.payments.size());
  private static final Service<Till, Void> TILL = withNewCommands(Service.create("till", Till.class))
    .command(Store.class, (till, store, step) -> {
      switch (store.place) {
        case "value" -> till.values.put("a", Way.INVOICE);
        case "key" -> till.keys.add(Way.INVOICE);
        case "field" -> till.orders.add(new Order(Optional.of(Way.INVOICE)));
        case "subtype" -> till.payments.add(new Voucher());
        case "nested" -> till.nested.put("a", List.of(Way.INVOICE));
        case "cell" -> till.last.set(Optional.of(Way.INVOICE));
        default -> {
          if (step.version() < 1) {
            throw new CommandFailedException(Service.UNKNOWN_COMMAND, "not yet");
          }
        }
      }
      return "done";
    })
    .command(Clear.class, (till, clear, step) -> {
      till.values.clear();
      till.payments.clear();
      return null;
    });

  private final NoAlarm noAlarm = new NoAlarm();
  private final SimCluster cluster = SimCluster.of(11).unwrapped().watch(noAlarm)
    .limits(options -> options.setSessionTimeout(600_000).setSnapshots(options.getSnapshots().setLogBytes(0)));

  @AfterEach
  void noReplicaDiffers() {
    noAlarm.check();
  }

  private static <S> Service<S, Void> withNewCommands(Service<S, Void> service) {
    return service.command(Pay.class, (state, pay, step) -> "done")
      .command(Refund.class, (state, refund, step) -> "done");
  }

  private static Service<Notes, Void> notes() {
    return Service.create(Shops.FIRST.name(), Notes.class)
      .query(Shops.Items.class, (notes, query, now) -> List.copyOf(notes.all))
      .command(Shops.Add.class, (notes, add, step) -> {
        notes.all.add(add.item());
        return null;
      });
  }

  private RaftNode node(String id) {
    return cluster.server(id).node();
  }

  private void start(Service<?, ?> release) {
    cluster.machines(release::newMachine).start("a", "b", "c").run(5_000);
    lead("a");
  }

  private void lead(String id) {
    cluster.await(node(id).transferLeadership(id));
    cluster.run(2_000);
  }

  private void deploy(Supplier<StateMachine> release, String... ids) {
    cluster.machines(release::get);
    for (String id : ids) {
      Stream.of(cluster.server(id)).filter(SimServer::running).forEach(SimServer::kill);
      cluster.server(id).start();
      cluster.run(5_000);
    }
  }

  private void snapshot(String... ids) {
    cluster.run(1_000);
    Stream.of(ids).forEach(id -> cluster.await(node(id).snapshot()).close());
  }

  private Throwable failureOf(Future<?> request) {
    cluster.runUntil("a response", 30_000, request::isComplete);
    assertFalse(request.succeeded());
    return request.cause();
  }

  private void add(String item) {
    cluster.await(Shops.FIRST.on(cluster.leader().orElseThrow().node()).request(new Shops.Add(item)));
  }

  private List<String> items(String id) {
    return cluster.await(Shops.FIRST.on(node(id)).read(new Shops.Items()));
  }

  private static void assertContains(String text, String... parts) {
    assertTrue(Stream.of(parts).allMatch(text::contains), text);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("full")
  void aRolledBackServerVotesWithASnapshotOfTheLaterVersion(boolean fromLeader) {
    Service<Notes, Void> first = notes();
    Service<Notes, Void> second = first.version(1);
    start(first);
    add("tea");
    deploy(second::newMachine, "c", "b", "a");
    add("milk");
    snapshot("c");
    if (fromLeader) {
      cluster.server("c").kill();
    }
    // it takes many snapshots until the leader drops the entries that a stopped follower needs
    for (int i = 0; i < 20; i++) {
      add("rice");
      snapshot("a", "b");
    }
    deploy(first::newMachine, "c");
    assertEquals(fromLeader, cluster.await(node("c").inspect("c")).encode().contains("\"fromLeader\":true"));
    assertEquals(List.of("state-machine-failed"), node("c").conditions().stream().map(NodeCondition::kind).toList());
    assertContains(node("c").state().note(), "needs a newer version", "upgrade this server");
    assertFalse(node("c").state().note().contains("rafty snapshot"));
    failureOf(first.on(node("c")).readLocal(new Shops.Items()));
    failureOf(node("c").snapshot());

    // only c has the last entry, so it must lead before b can
    lead("a");
    cluster.isolate("b");
    add("salt");
    cluster.server("a").kill();
    cluster.heal();
    cluster.run(20_000);
    add("soap");
    deploy(second::newMachine, "a", "c");
    assertEquals(24, items("c").size());
  }

  private void assertRetriesRunAfterTheUpgrade(Service<?, Void> before, Service<?, Void> after,
                                               List<Command<String>> more) {
    List<Command<String>> commands = Stream.concat(more.stream(), Stream.of(new Refund(),
      new Pay(Way.INVOICE, new Cash(), Optional.empty()), new Pay(Way.CARD, new Voucher(), Optional.empty()),
      new Pay(Way.CARD, new Cash(), Optional.of("note")))).toList();
    start(before);
    deploy(after::newMachine, "b", "a");
    lead("a");
    long lastIndex = cluster.server("a").durableIndex();
    for (String id : List.of("a", "b")) {
      for (Command<String> command : commands) {
        Throwable refusal = failureOf(after.on(node(id)).request("key" + commands.indexOf(command), command));
        assertEquals(Service.UNKNOWN_COMMAND,
          assertInstanceOf(CommandFailedException.class, refusal).code(), () -> command + ": " + refusal);
        assertEquals(422, Statuses.of(refusal));
      }
    }
    assertEquals(lastIndex, cluster.server("a").durableIndex());
    deploy(after::newMachine, "c");
    commands.forEach(command ->
      assertEquals("done", cluster.await(after.on(node("b")).request("key" + commands.indexOf(command), command))));
  }

  @Test
  void aCommandThatCameTooEarlyRunsWithTheSameKeyAfterTheUpgrade() {
    assertRetriesRunAfterTheUpgrade(OLD_TILL, TILL, PLACES.stream().<Command<String>>map(Store::new).toList());
  }

  private void storeAndClear(String place, boolean inSnapshot) {
    start(TILL);
    cluster.await(TILL.on(node("a")).request(new Store(place)));
    if (inSnapshot) {
      snapshot("c");
    }
    cluster.await(TILL.on(node("a")).request(new Clear()));
  }

  private void assertTheAdviceHelps() {
    deploy(TILL::newMachine, "c");
    snapshot("c");
    deploy(OLD_TILL.version(1)::newMachine, "c");
    assertEquals(0, cluster.await(OLD_TILL.on(node("c")).readLocal(new Size())));
  }

  @ParameterizedTest
  @CsvSource({"value,INVOICE", "subtype,Voucher"})
  void theAdviceForADeletedNameInTheLogIsASnapshot(String place, String name) {
    storeAndClear(place, false);
    deploy(OLD_TILL.version(1)::newMachine, "c");
    assertContains(node("c").state().note(), name, "the previous code, run 'rafty snapshot'");
    assertContains(cluster.await(ClusterStatus.of(node("a"))).next(), "run rafty snapshot while the code still has it");
    assertTheAdviceHelps();
  }

  @ParameterizedTest
  @CsvSource({"value,INVOICE", "subtype,Voucher"})
  void theAdviceForADeletedNameInAnOldSnapshotIsANewSnapshot(String place, String name) {
    storeAndClear(place, true);
    cluster.server("c").kill();
    cluster.withUnfitCode().machines(OLD_TILL.version(1)::newMachine);
    assertContains(String.valueOf(failureOf(cluster.server("c").start())), name,
      "the previous code, run 'rafty snapshot'");
    assertTheAdviceHelps();
  }
}
