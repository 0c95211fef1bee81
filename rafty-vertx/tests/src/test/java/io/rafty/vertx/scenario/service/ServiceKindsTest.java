package io.rafty.vertx.scenario.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Simulated;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.sim.SimCluster;
import io.rafty.vertx.sim.SimServer;
import io.rafty.vertx.testkit.StateMachineCheck;
import io.rafty.vertx.testkit.TestCluster;
import io.rafty.vertx.testkit.TestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how nodes run a service, and how they tell it from another kind of state machine with the same name. */
@Simulated
class ServiceKindsTest {

  record Notes(List<String> all) {
  }

  record Add(String text) implements Command<Integer> {
  }

  record All() implements Query<List<String>> {
  }

  /** A state machine that has the name of the service, and whose commands run on every server. */
  private static final class CustomNotes implements StateMachine {

    @Override
    public String application() {
      return "notes";
    }

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      return Future.succeededFuture(Buffer.buffer());
    }
  }

  private static final List<String> IDS = List.of("a", "b", "c");

  private final SimCluster cluster = SimCluster.of(3).unwrapped()
    .limits(options -> options.setSessionTimeout(60_000));
  private final List<String> handled = new ArrayList<>();
  private final Service<Notes, Void> created = Service.create("notes", Notes.class)
    .command(Add.class, (notes, add, step) -> {
      handled.add(add.text);
      notes.all.add(add.text);
      return notes.all.size() / add.text.length();
    })
    .query(All.class, (notes, all, now) -> notes.all);

  private void start(Service<?, ?> service) {
    cluster.machines(service::newMachine).start("a", "b", "c").run(5_000);
    cluster.await(cluster.server("a").node().transferLeadership("a"));
    cluster.run(500);
  }

  private ServiceNode<Void> on(String id) {
    return created.on(cluster.server(id).node());
  }

  private Throwable failure(Future<?> request) {
    cluster.runUntil("a response", 30_000, request::isComplete);
    return request.cause();
  }

  @Test
  void aHandlerRunsOnceInTheClusterAndNeverInAReplay() {
    start(created);
    List<Future<Integer>> copies =
      Stream.of("a", "a", "b", "c").map(id -> on(id).request("key", new Add("x"))).toList();
    copies.forEach(copy -> assertEquals(1, cluster.await(copy)));
    cluster.servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(5_000);

    assertEquals(1, cluster.await(on("b").request("key", new Add("x"))));
    assertEquals(List.of("x"), handled);
    assertEquals(RejectedException.Reason.KEY_REUSED,
      assertInstanceOf(RejectedException.class, failure(on("c").request("key", new Add("y")))).reason());
  }

  @Test
  @Tag("full")
  void theCommandsOfACallerKeepTheirOrderOverSeveralBatches() {
    start(created);
    List<String> texts = IntStream.range(0, 300).mapToObj(String::valueOf).toList();
    for (String text : texts) {
      on("a").request(new Add(text));
      cluster.runMicros(100);
    }
    cluster.run(1_000);
    assertEquals(texts, cluster.await(on("c").read(new All())));
  }

  @Test
  void aFailedCommandStaysFailedAfterTheFix() {
    start(created);
    Throwable first = failure(on("b").request("key", new Add("")));
    assertEquals(CommandFailedException.HANDLER_FAILED, assertInstanceOf(CommandFailedException.class, first).code());
    assertEquals(500, Statuses.of(first));

    cluster.machines(Service.create("notes", Notes.class).command(Add.class, (notes, add, step) -> 0)
      .query(All.class, (notes, all, now) -> notes.all)::newMachine);
    cluster.servers().forEach(SimServer::kill);
    cluster.servers().forEach(SimServer::start);
    cluster.run(5_000);
    assertEquals(first.getMessage(), failure(on("c").request("key", new Add(""))).getMessage());
    assertEquals(List.of(), cluster.await(on("c").read(new All())));
  }

  @Test
  void aWitnessMakesTheMajority() {
    cluster.machines(created::newMachine);
    IDS.forEach(id -> cluster.add(id, IDS));
    cluster.server("c").options(options -> options.setWitness(true));
    cluster.servers().forEach(SimServer::start);
    cluster.run(10_000);
    cluster.await(on("a").request(new Add("x")));
    cluster.server("b").kill();
    cluster.run(10_000);
    cluster.await(on("c").request(new Add("y")));
    cluster.server("b").start();
    cluster.run(5_000);
    assertEquals(List.of("x", "y"), cluster.await(on("b").read(new All())));
  }

  @Test
  @Tag("full")
  void namedServicesShareALog() {
    try (TestCluster several = TestCluster.createWithMachines(new TestOptions(), server -> StateMachines
      .of(created.newMachine()).with("first", created.newMachine()).with("second", created.newMachine()))) {
      List<String> names = List.of("", "first", "second");
      Function<String, ServiceNode<Void>> on = name -> created.on(several.node("s2").machine(name));
      names.forEach(name -> on.apply(name).request(new Add("before " + name)).await());
      several.snapshot("s2");
      names.forEach(name -> on.apply(name).request(new Add("after " + name)).await());
      several.crash("s2");
      several.restart("s2");
      names.forEach(name ->
        assertEquals(List.of("before " + name, "after " + name), on.apply(name).read(new All()).await()));
      names.forEach(several::assertSameState);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServerOfTheOtherKindDoesNotJoin(boolean clusterUsesCreate) {
    Supplier<StateMachine> custom = CustomNotes::new;
    Supplier<StateMachine> service = created::newMachine;
    cluster.machines(clusterUsesCreate ? service : custom).start("a", "b", "c").run(5_000);
    cluster.machines(clusterUsesCreate ? custom : service).add("d", IDS).start();
    cluster.run(10_000);
    assertEquals(Optional.empty(), cluster.server("a").state().configuration().member("d"));
    assertEquals(0, cluster.server("d").state().lastIndex());
  }

  @Test
  void aWrapperIsRejected() {
    StateMachine hidden = created.newMachine();
    String message = assertThrows(IllegalStateException.class, hidden::commandCodec).getMessage();
    assertTrue(message.contains("pass the result of newMachine() itself"), message);
  }

  @Test
  void aCallerCannotSendWrites() {
    start(created);
    assertInstanceOf(CommandFailedException.class,
      failure(cluster.request("a", "[[\"insert\",2,0,\"forged\"]]")));
    assertInstanceOf(RejectedException.class,
      failure(cluster.server("a").node().machine("tx:").request(Buffer.buffer("writes"))));
    assertEquals(List.of(), cluster.await(on("a").read(new All())));
  }

  @Test
  @Tag("full")
  void theKitAcceptsATransactionThatDrawsRandomNumbersAndRejectsAfterAChange() {
    Service<Notes, Void> service = Service.create("notes", Notes.class).command(Add.class, (notes, add, step) -> {
      notes.all.add(add.text + UUID.randomUUID());
      if (add.text.equals("0")) {
        throw new CommandFailedException("NO", "too late");
      }
      return notes.all.size();
    });
    StateMachineCheck check = StateMachineCheck.create(server -> service.newMachine()).seeds(1).commandsPerSeed(50)
      .commands(service.commands(), random -> new Add(String.valueOf(random.nextInt(3))));
    assertDoesNotThrow(() -> check.run());
  }
}
