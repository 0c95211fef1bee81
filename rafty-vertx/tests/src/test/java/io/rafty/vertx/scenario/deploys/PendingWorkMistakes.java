package io.rafty.vertx.scenario.deploys;

import static io.rafty.vertx.scenario.deploys.ItemReleases.inCollection;

import io.rafty.vertx.scenario.Shops.Add;
import io.rafty.vertx.scenario.Shops.Items;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Releases that do not fit the pending timers or events. An item counts as stored only when its timer has run, or when
 * a consumer has handled its event, so the run notices if either is lost.
 */
final class PendingWorkMistakes {

  record Shop(List<String> items) {
  }

  record Store(String item) implements Command<Boolean> {
  }

  /** An event of any release. */
  private interface OfItem {
    String item();
  }

  private interface TwoEvents {
    sealed interface Event extends OfItem {
    }

    record Added(String item) implements Event {
    }

    record Stored(String item) implements Event {
    }
  }

  private interface OneEvent {
    sealed interface Event extends OfItem {
    }

    record Stored(String item) implements Event {
    }
  }

  private static final Duration DELAY = Duration.ofSeconds(15);
  private static final Service<Shop, Void> DELAYING = Service.create("shop", Shop.class)
    .command(Add.class, (shop, add, step) -> {
      step.schedule(add.item(), DELAY, new Store(add.item()));
      return null;
    })
    .query(Items.class, (shop, query, now) -> shop.items);
  private static final Service<?, ?> STORING =
    DELAYING.command(Store.class, (shop, store, step) -> shop.items.add(store.item));

  private final DeployRun run;
  private final Set<String> handled = new HashSet<>();

  private PendingWorkMistakes(DeployRun run) {
    this.run = run;
  }

  static List<DeployMistake> all() {
    return List.of(
      of("the command of a timer is removed", PendingWorkMistakes::removesCommand, DeployMessage.TIMER_UNREADABLE),
      of("the handler of a timer throws", PendingWorkMistakes::timerThrows, DeployMessage.TIMER_FAILED),
      of("the type of a pending event is removed", PendingWorkMistakes::removesEvent, DeployMessage.EVENT_UNREADABLE),
      of("a consumer is removed", PendingWorkMistakes::removesConsumer, DeployMessage.CONSUMER_MISSING));
  }

  private static DeployMistake of(String name, Consumer<PendingWorkMistakes> script, DeployMessage message) {
    return DeployMistake.of(name, run -> script.accept(new PendingWorkMistakes(run)), message);
  }

  private <E> Service<Shop, E> emitting(Class<E> events, Function<String, E> create) {
    return Service.create("shop", Shop.class, events)
      .command(Add.class, (shop, add, step) -> {
        step.emit(create.apply(add.item()));
        return null;
      })
      .query(Items.class, (shop, query, now) -> List.copyOf(handled));
  }

  /** A release whose consumer leaves the events pending until the operator has responded. */
  private <E extends OfItem> Service<Shop, E> consuming(Class<E> events, Function<String, E> create) {
    return emitting(events, create).consumer("mail", (event, key) ->
      run.hasActed() ? Future.succeededFuture(handled.add(event.item())) : Future.failedFuture("planned"));
  }

  private void removesCommand() {
    run.begin(STORING);
    run.on(DeployMessage.TIMER_UNREADABLE, STORING);
    run.attempt(inCollection(Shop.class, Shop::items, item -> item, item -> item));
  }

  private void timerThrows() {
    run.begin(STORING);
    run.on(DeployMessage.TIMER_FAILED, STORING);
    run.attempt(DELAYING.command(Store.class, (shop, store, step) -> {
      throw new IllegalStateException("planned");
    }));
  }

  private void removesEvent() {
    Service<?, ?> first = consuming(TwoEvents.Event.class, TwoEvents.Added::new);
    run.begin(first);
    run.on(DeployMessage.EVENT_UNREADABLE, first);
    run.attempt(consuming(OneEvent.Event.class, OneEvent.Stored::new));
  }

  private void removesConsumer() {
    Service<?, ?> first = consuming(TwoEvents.Event.class, TwoEvents.Added::new);
    run.begin(first);
    run.on(DeployMessage.CONSUMER_MISSING, first);
    run.attempt(emitting(TwoEvents.Event.class, TwoEvents.Added::new));
  }
}
