package io.rafty.vertx.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.StateMachines;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.node.PassingTime;
import io.rafty.vertx.internal.node.loop.LocalNode;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The meters of handlers and consumers, on a clock that the handlers advance by exact amounts. */
class HandlerMetersTest {

  record Shop(Map<Integer, String> names) {
  }

  record Put(int id, String name) implements Command<Void> {
  }

  record PutLater() implements Command<Void> {
  }

  record Get(String name) implements Query<Integer> {
  }

  record Peek() implements Command<Void> {
  }

  private static final long PUT_NANOS = 1500;
  private static final long GET_NANOS = 700;

  private final PassingTime time = new PassingTime();
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<Promise<Void>> mails = new ArrayList<>();
  private long spentNanos;
  private RaftNode node;

  private void work(long nanos, String name) {
    spentNanos += nanos;
    if (name.equals("refused")) {
      throw new CommandFailedException("no");
    } else if (name.equals("bug")) {
      throw new IllegalStateException("a bug");
    }
  }

  private Service<Shop, String> shop() {
    return Service.create("shop", Shop.class, String.class)
      .command(Put.class, (shop, put, step) -> {
        work(PUT_NANOS, put.name);
        shop.names.put(put.id, put.name);
        step.emit(put.name);
        return null;
      })
      .command(PutLater.class, (shop, later, step) -> {
        step.schedule("later", Duration.ofMillis(10), new Put(0, "late"));
        return null;
      })
      .query(Get.class, (shop, get, now) -> {
        work(GET_NANOS, get.name);
        return shop.names.size();
      });
  }

  private ServiceNode<String> start(Service<Shop, String> service) {
    start(StateMachines.of(service.newMachine()));
    return service.on(node);
  }

  private void start(StateMachines machines) {
    Env env = (Env) Proxy.newProxyInstance(Env.class.getClassLoader(), new Class<?>[] {Env.class},
      (proxy, method, arguments) -> method.getName().equals("nanos") ? (Object) (time.nanos() + spentNanos)
        : method.invoke(time, arguments));
    node = LocalNode.create(env, new RaftOptions().setNodeId("a").setAddress("a"), InMemoryLog.create(),
      SnapshotStore.none(), machines, InProcessPeers.create());
    RaftMeters.create(node, registry);
    node.start();
    time.pass(3_000);
  }

  private <T> Future<T> ended(Future<T> request) {
    time.pass(100);
    assertTrue(request.isComplete());
    return request;
  }

  /** The calls and the nanoseconds of each series. */
  private Map<String, List<Long>> handlers() {
    return registry.find("rafty.handler").timers().stream().collect(Collectors.toMap(
      timer -> timer.getId().getTag("machine") + "/" + timer.getId().getTag("handler") + " "
        + timer.getId().getTag("kind") + " " + timer.getId().getTag("outcome"),
      timer -> List.of(timer.count(), (long) timer.totalTime(TimeUnit.NANOSECONDS))));
  }

  private JsonObject report() {
    return ended(node.inspect("a")).result();
  }

  @Test
  void eachCallIsCountedOnceByItsKindAndOutcomeEvenWithAnIndex() {
    ServiceNode<String> shop = start(shop().index(Index.on("name", Shop::names, (String name) -> name).unique()));
    List.of(new Put(1, "a"), new Put(2, "b"), new Put(3, "a"), new Put(4, "refused"), new Put(5, "bug"), new PutLater())
      .forEach(command -> ended(shop.request(command)));
    List.of("a", "refused", "bug").forEach(name -> ended(shop.read(new Get(name))));

    assertEquals(Map.of("/Put command ok", List.of(2L, 2 * PUT_NANOS),
      "/Put command rejected", List.of(2L, 2 * PUT_NANOS), "/Put command failed", List.of(1L, PUT_NANOS),
      "/PutLater command ok", List.of(1L, 0L), "/Put timer ok", List.of(1L, PUT_NANOS),
      "/Get query ok", List.of(1L, GET_NANOS), "/Get query rejected", List.of(1L, GET_NANOS),
      "/Get query failed", List.of(1L, GET_NANOS)), handlers());
  }

  @Test
  void theTimeOfIndexFunctionsCountsForTheCommandThatCausedIt() {
    ServiceNode<String> shop = start(shop().index(Index.on("name", Shop::names, (String name) -> {
      spentNanos += 1_000_000;
      return name;
    }).unique()));
    ended(shop.request(new Put(1, "a")));
    assertTrue(handlers().get("/Put command ok").get(1) > 1_000_000, handlers()::toString);
  }

  @Test
  void unknownAndBuiltInRequestsAddNoSeries() {
    ServiceNode<String> shop = start(shop());
    assertTrue(ended(node.request(Buffer.buffer("{\"Other\":{}}"))).failed());
    assertTrue(ended(node.read(Buffer.buffer("{\"Other\":{}}"))).failed());
    assertTrue(ended(shop.raiseIds(7)).succeeded());
    assertTrue(ended(shop.lastChange()).succeeded());
    assertEquals(Map.of(), handlers());
  }

  @Test
  void aHandlerThatRunsAgainAfterTheCommitOfAnotherServiceCountsOnceWithAllItsTime() {
    Service<Shop, String> shop = shop();
    StateMachine other = shop.newMachine();
    Service<Shop, Void> reader = Service.create("reader", Shop.class).command(Peek.class, (state, peek, step) -> {
      spentNanos += 1_000_000;
      other.query(shop.queries().encode(new Get("a")));
      return null;
    });
    start(StateMachines.of(reader.newMachine()).with("shop", other));
    ended(Future.all(shop.on(node.machine("shop")).request(new Put(1, "a")), reader.on(node).request(new Peek())));

    assertEquals(Map.of("shop/Put command ok", List.of(1L, PUT_NANOS), "shop/Get query ok", List.of(1L, GET_NANOS),
      "/Peek command ok", List.of(1L, 2_000_000 + GET_NANOS)), handlers());
  }

  @Test
  void aConsumerIsTimedUntilItsFutureCompletesOrItsTimeIsUp() {
    ServiceNode<String> shop = start(shop().consumer("mail", Duration.ofSeconds(2), (event, key) ->
      Future.<Void>future(mails::add)));
    ended(shop.request(new Put(1, "a")));
    assertEquals(List.of(), List.copyOf(registry.find("rafty.consumer").timers()));
    time.pass(2_500);
    mails.get(1).complete();
    mails.get(0).complete();
    time.pass(100);

    Timer failed = registry.get("rafty.consumer").tags("consumer", "mail", "outcome", "failed").timer();
    Timer ok = registry.get("rafty.consumer").tags("consumer", "mail", "outcome", "ok").timer();
    assertEquals(List.of(1L, 1L), List.of(failed.count(), ok.count()));
    assertEquals(2000, failed.totalTime(TimeUnit.MILLISECONDS), 5);
    assertEquals(500, ok.totalTime(TimeUnit.MILLISECONDS), 50);
  }

  @Test
  void theReportHasTheBusiestHandlersOfTheLastMinutes() {
    ServiceNode<String> shop = start(shop());
    assertFalse(report().containsKey("handlers"));
    ended(shop.read(new Get("a")));
    ended(shop.request(new Put(1, "bug")));
    time.pass(100_000);
    ended(shop.request(new Put(1, "a")));

    JsonObject recent = report().getJsonObject("handlers");
    assertEquals(JsonObject.of("machine", "", "kind", "command", "name", "Put", "calls", 2, "failures", 1,
      "nanos", 2 * PUT_NANOS, "maxNanos", PUT_NANOS), recent.getJsonArray("busiest").getJsonObject(0));
    assertEquals(103_000, recent.getLong("millis"), 1000);
    time.pass(90_000);
    recent = report().getJsonObject("handlers");
    assertEquals(1, recent.getJsonArray("busiest").size());
    assertEquals(103_000, recent.getLong("millis"), 1000);
    time.pass(90_000);
    assertFalse(report().containsKey("handlers"));
  }
}
