package io.rafty.vertx.kill;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.Since;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A shop whose version 1 stores a voucher with each order, without a guard. It is compiled against a release, so it
 * uses no other class of the tests. Arguments: id, port, peers, data folder, priority and version. It stops properly on
 * SIGTERM, and ends with its standard input.
 */
public final class VoucherServer {

  /** Stores an order, and returns whether it has a voucher. */
  record Place(long id) implements Command<Boolean> {
  }

  record Orders(boolean withVoucher) implements Query<Set<Long>> {
  }

  static final class Old {

    record Order(String item) {
    }

    record Shop(Map<Long, Order> orders) {
    }

    private Old() {
    }
  }

  record Order(String item, @Since(1) String voucher) {
  }

  record Shop(Map<Long, Order> orders) {
  }

  private VoucherServer() {
  }

  private static Service<?, Void> version0() {
    return Service.create("shop", Old.Shop.class).command(Place.class, (shop, place, step) -> {
      shop.orders().put(place.id(), new Old.Order("book"));
      return false;
    });
  }

  private static Service<?, Void> version1() {
    return Service.create("shop", Shop.class)
      .command(Place.class, (shop, place, step) -> {
        shop.orders().put(place.id(), new Order("book", "GIFT-" + place.id()));
        return true;
      })
      .query(Orders.class, (shop, orders, now) -> shop.orders().entrySet().stream()
        .filter(each -> each.getValue().voucher().isEmpty() != orders.withVoucher()).map(Map.Entry::getKey)
        .collect(Collectors.toSet()));
  }

  public static void main(String[] args) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args[2].split(","))).setDataFolder(args[3]).setPriority(Integer.parseInt(args[4]));
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(RaftVerticle.create(options, (args[5].equals("0") ? version0() : version1()).newMachine()))
      .onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }
}
