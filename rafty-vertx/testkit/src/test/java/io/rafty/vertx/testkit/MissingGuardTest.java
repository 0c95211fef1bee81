package io.rafty.vertx.testkit;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of an upgrade lists the handlers that need a version which is not reached. */
@Tag("full")
class MissingGuardTest {

  record Place() implements Command<Void> {
  }

  record Cancel() implements Command<Void> {
  }

  record Hold() implements Command<Void> {
  }

  record Release() implements Command<Void> {
  }

  @Since(1)
  record Refund() implements Command<Void> {
  }

  enum Event { PLACED, @Since(1) RELEASED }

  static final class Old {

    enum Event { PLACED }

    record Order(long id) {
    }

    record Shop(Map<Long, Order> orders) {
    }

    private Old() {
    }
  }

  record Order(long id, @Since(1) String voucher) {
  }

  record Shop(Map<Long, Order> orders, @Since(1) Set<Long> open) {
  }

  private static final Service<Old.Shop, Old.Event> OLD = Service.create("shop", Old.Shop.class, Old.Event.class)
    .command(Place.class, (shop, place, step) -> null).command(Cancel.class, (shop, cancel, step) -> null)
    .command(Hold.class, (shop, hold, step) -> null).command(Release.class, (shop, release, step) -> null);

  private static StateMachineCheck check(Predicate<Step<Event>> guard) {
    Service<Shop, Event> next = Service.create("shop", Shop.class, Event.class)
      .migration(1, shop -> shop.orders.keySet(), (shop, id, step) -> shop.open.add(id))
      .command(Place.class, (shop, place, step) -> {
        shop.orders.put(1L, new Order(1, guard.test(step) ? "gift" : ""));
        return null;
      })
      .command(Cancel.class, (shop, cancel, step) -> {
        if (guard.test(step)) {
          shop.open.remove(1L);
        }
        return null;
      })
      .command(Hold.class, (shop, hold, step) -> {
        step.schedule("hold " + step.newId(), Duration.ofMillis(300), new Release());
        return null;
      })
      .command(Release.class, (shop, release, step) -> {
        step.emit(guard.test(step) ? Event.RELEASED : Event.PLACED);
        return null;
      })
      .command(Refund.class, (shop, refund, step) -> null);
    List<Command<?>> commands = List.of(new Place(), new Cancel(), new Hold(), new Refund());
    return StateMachineCheck.create(server -> OLD.newMachine()).upgradeTo(server -> next.newMachine())
      .commands(next.commands(), random -> commands.get(random.nextInt(commands.size()))).commandsPerSeed(40).seeds(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyRunListsEveryHandlerWithoutAGuard(long seed) {
    String message = assertThrows(StateMachineError.class, () -> check(step -> true).run(seed)).getMessage();
    assertEquals(List.of("the handler of Cancel uses open before its migration, which needs version 1 on all members",
        "the handler of Place stores Order.voucher, which needs version 1 on all members",
        "the handler of Release stores RELEASED, which needs version 1 on all members"),
      message.lines().map(String::strip).filter(line -> line.startsWith("the handler of")).toList(), message);
  }

  @Test
  void guardedHandlersAndNewCommandsPass() {
    assertDoesNotThrow(() -> check(step -> step.version() >= 1).run());
  }

  @Test
  void aTeamMayAcceptThePause() {
    assertDoesNotThrow(() -> check(step -> true).options(new TestOptions().setReportLikelyMistakes(false)).run());
  }
}
