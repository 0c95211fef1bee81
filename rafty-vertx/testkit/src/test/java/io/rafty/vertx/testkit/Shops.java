package io.rafty.vertx.testkit;

import io.rafty.vertx.Backup;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Index;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.Step;
import io.rafty.vertx.service.StoredAs;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The code of a shop that runs in production, and the code that is about to be deployed. */
final class Shops {

  static final int ORDERS = 3000;
  static final int CUSTOMERS = 100;
  static final Duration EXPIRY = Duration.ofHours(1);

  record Order(String customer, long cents) { }

  record Shop(Map<Long, Order> orders, List<String> notes, Cell<Long> expired) { }

  record Mail(String to) { }

  record Fill(long from, int count) implements Command<Void> { }

  record Remind(long order, Duration delay) implements Command<Void> { }

  record Expire(long order) implements Command<Void> { }

  static final Service<Shop, Mail> OLD = Service.create("shop", Shop.class, Mail.class)
    .command(Fill.class, (shop, fill, step) -> {
      for (long id = fill.from; id < fill.from + fill.count; id++) {
        shop.orders.put(id, new Order("customer" + id % CUSTOMERS, id));
      }
      shop.notes.add("filled from " + fill.from);
      return null;
    })
    .command(Remind.class, (shop, remind, step) -> {
      step.schedule("expire " + remind.order, remind.delay, new Expire(remind.order));
      step.emit(new Mail("customer" + remind.order));
      return null;
    })
    .command(Expire.class, (shop, expire, step) -> {
      shop.orders.remove(expire.order);
      return null;
    })
    .consumer("mail", (mail, key) -> Future.failedFuture("the mail server is down"));

  /** Adds a migration, a backfill that emits events, and two indexes, and renames a collection. */
  static final class Next {

    record Order(String customer, long cents, @Since(2) Optional<String> code) { }

    record Shop(@StoredAs("orders") Map<Long, Order> sales, List<String> notes, Cell<Long> expired,
                @Since(1) Map<String, Set<Long>> byCustomer) { }

    record All() implements Query<Shop> { }

    record Expired() implements Query<Long> { }

    record Find(String code) implements Query<Long> { }

    static final Index<Shop, String, Long, Order> BY_CODE = Index.onOptional("code", Shop::sales, Order::code).unique();
    static final Index<Shop, Long, Long, Order> BY_CENTS = Index.on("cents", Shop::sales, Order::cents);

    /** The new types and handlers, without migrations, indexes or consumers. */
    static Service<Shop, Mail> handlers() {
      return Service.create("shop", Shop.class, Mail.class)
        .command(Remind.class, (shop, remind, step) -> {
          step.schedule("expire " + remind.order, remind.delay, new Expire(remind.order));
          return null;
        })
        .command(Expire.class, (shop, expire, step) -> {
          shop.sales.remove(expire.order);
          shop.expired.update(count -> count + 1);
          return null;
        })
        .query(All.class, (shop, all, now) -> shop)
        .query(Expired.class, (shop, expired, now) -> shop.expired.get())
        .query(Find.class, (shop, find, now) -> BY_CODE.find(shop, find.code).count() + 0L);
    }

    static Service<Shop, Mail> service(Service.EventHandler<Mail> consumer) {
      return handlers().consumer("mail", consumer).index(BY_CODE).index(BY_CENTS)
        .migration(1, "customers", shop -> shop.sales.entrySet(), Next::addToCustomer)
        .backfill(2, Shop::sales, Next::addCode);
    }

    static void addToCustomer(Shop shop, Map.Entry<Long, Order> order, Step<Mail> step) {
      shop.byCustomer.computeIfAbsent(order.getValue().customer, first -> new HashSet<>()).add(order.getKey());
    }

    static void addCode(Shop shop, Map.Entry<Long, Order> entry, Step<Mail> step) {
      Order order = entry.getValue();
      entry.setValue(new Order(order.customer, order.cents, Optional.of("code" + entry.getKey())));
      step.emit(new Mail(order.customer));
    }

    private Next() {
    }
  }

  /** Stores the orders, a timer, and an event that the consumer cannot handle. */
  static void fill(RaftNode node) {
    ServiceNode<Mail> shop = OLD.on(node);
    Waiting.answer(() -> shop.request("fill", new Fill(0, ORDERS)));
    Waiting.answer(() -> shop.request("remind", new Remind(7, EXPIRY)));
  }

  /** Writes the same bytes as {@code rafty backup}. The futures of the backup must complete without a simulation. */
  static Path backUp(RaftNode node, Path file) throws IOException {
    Backup backup = Waiting.answer(node::backup);
    Buffer all = Buffer.buffer();
    Waiting.await(backup.forEach(all::appendBuffer));
    backup.close();
    return Files.write(file, all.getBytes());
  }

  private Shops() {
  }
}
