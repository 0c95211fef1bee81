package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Optional;

/** The first example service on the manual's page "Services". */
final class ShopService {

  // tag::service[]
  record Shop(Map<Long, Order> orders) { }   // the state

  record Order(long id, String customer) { } // a result, and the event

  record Place(String customer) implements Command<Order> { }

  record Find(long id) implements Query<Optional<Order>> { }

  static final Service<Shop, Order> SHOP = Service.create("shop", Shop.class, Order.class)
    .command(Place.class, (shop, place, step) -> {
      Order order = new Order(step.newId(), place.customer());
      shop.orders().put(order.id(), order);
      step.emit(order);
      return order;
    })
    .query(Find.class, (shop, find, now) -> Optional.ofNullable(shop.orders().get(find.id())));
  // end::service[]

  private ShopService() {
  }

  static Future<Optional<Order>> placeAndFind(Vertx vertx, RaftOptions options) {
    // tag::use[]
    RaftVerticle raft = RaftVerticle.create(options, SHOP.newMachine());
    return vertx.deployVerticle(raft)
      .compose(deployed -> SHOP.on(raft.node()).request(new Place("ann")))
      .compose(order -> SHOP.on(raft.node()).read(new Find(order.id())));
    // end::use[]
  }
}
