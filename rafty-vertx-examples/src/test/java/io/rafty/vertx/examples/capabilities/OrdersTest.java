package io.rafty.vertx.examples.capabilities;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.service.Since;
import io.rafty.vertx.service.StoredAs;
import io.rafty.vertx.testkit.TestCluster;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.WebClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An order service with a webhook, and its second version, as the manual shows them. */
@Tag("full")
class OrdersTest {

  static final class Old {

    record Order(long id, String client) { }

    record Shop(Map<Long, Order> orders) { }

    record Create(String client) implements Command<Order> { }

    static final Service<Shop, Order> SHOP = Service.create("shop", Shop.class, Order.class)
      .command(Create.class, (shop, create, step) -> {
        Order order = new Order(step.newId(), create.client());
        shop.orders().put(order.id(), order);
        return order;
      });

    private Old() {
    }
  }

  // tag::rename[]
  record Order(long id, @StoredAs("client") String customer) { }

  @StoredAs("Create")
  record Place(@StoredAs("client") String customer) implements Command<Order> { }
  // end::rename[]

  record Find(long id) implements Query<Optional<Order>> { }

  record OrdersOf(String customer) implements Query<Set<Long>> { }

  // tag::migration[]
  record Shop(Map<Long, Order> orders, @Since(1) Map<String, Set<Long>> byCustomer) { }

  static final Service<Shop, Order> SHOP = Service.create("shop", Shop.class, Order.class)
    .migration(1, shop -> shop.orders().values(), (shop, order, step) -> index(shop, order))
    .command(Place.class, (shop, place, step) -> {
      Order order = new Order(step.newId(), place.customer());
      shop.orders().put(order.id(), order);
      if (step.version() >= 1) { // the migration will index all earlier orders
        index(shop, order);
      }
      step.emit(order);
      return order;
    });

  static void index(Shop shop, Order order) {
    shop.byCustomer().computeIfAbsent(order.customer(), customer -> new HashSet<>()).add(order.id());
  }
  // end::migration[]

  private static final Service<Shop, Order> WITH_QUERIES = SHOP
    .query(Find.class, (shop, find, now) -> Optional.ofNullable(shop.orders().get(find.id())))
    .query(OrdersOf.class, (shop, of, now) -> shop.byCustomer().getOrDefault(of.customer(), Set.of()));

  @Test
  void theSecondVersionRenamesAFieldAndFillsAnIndex() {
    try (TestCluster cluster = TestCluster.create(3, server -> Old.SHOP.newMachine())) {
      for (String id : cluster.servers()) {
        SHOP.on(cluster.node(id)).request(new Place("ann")).await();
        cluster.upgrade(id, server -> WITH_QUERIES.newMachine());
        cluster.node(id).transferLeadership(id);
      }
      cluster.advance(Duration.ofSeconds(1));
      ServiceNode<Order> shop = WITH_QUERIES.on(cluster.node("s1"));
      shop.request(new Place("ann")).await();

      assertEquals(Set.of(1L, 2L, 3L, 4L), shop.read(new OrdersOf("ann")).await());
      assertEquals(Optional.of(new Order(1, "ann")), shop.read(new Find(1)).await());
      cluster.assertSameState();
    }
  }

  @Test
  void theWebhookGetsAnOrderAgainUntilItSucceeds() {
    Vertx vertx = Vertx.vertx();
    try {
      List<String> keys = new CopyOnWriteArrayList<>();
      Promise<Void> accepted = Promise.promise();
      int port = vertx.createHttpServer().requestHandler(request -> {
        keys.add(request.getHeader("Idempotency-Key"));
        request.response().setStatusCode(keys.size() == 1 ? 500 : 204).end();
        if (keys.size() == 2) {
          accepted.complete();
        }
      }).listen(0, "127.0.0.1").await().actualPort();
      RaftVerticle raft = withWebhook(WebClient.create(vertx), "http://127.0.0.1:" + port,
        new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(0));
      vertx.deployVerticle(raft.log(InMemoryLog.create()).snapshots(InMemorySnapshots.create())).await();
      SHOP.on(raft.node()).request(new Place("ann")).await();

      accepted.future().await();
      assertEquals(keys.get(0), keys.get(1));
    } finally {
      vertx.close().await();
    }
  }

  private static RaftVerticle withWebhook(WebClient web, String url, RaftOptions options) {
    // tag::consumer[]
    Service<Shop, Order> service = SHOP.consumer("webhook", (order, idempotencyKey) -> web.postAbs(url)
      .putHeader("Idempotency-Key", idempotencyKey)
      .sendJsonObject(JsonObject.of("order", order.id()))
      .expecting(HttpResponseExpectation.SC_SUCCESS)); // or the status 500 would count as a success
    RaftVerticle raft = RaftVerticle.create(options, service.newMachine());
    // end::consumer[]
    return raft;
  }
}
