package io.rafty.vertx.kill;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A process with a shop and chat rooms as groups. Its arguments are its id, its port, its port for users, its peers and
 * its data folder.
 */
final class AllLoadsServer {

  static final int ROOMS = 12;
  private static final String HOST = "127.0.0.1";

  record Order(long id, String customer, String note) {
  }

  record Shop(NavigableMap<Long, Order> orders) {
  }

  record Fill() implements Command<Void> {
  }

  record Rewrite(long first, String note) implements Command<Void> {
  }

  record Find(long id) implements Query<Optional<Order>> {
  }

  record First(int count) implements Query<List<Order>> {
  }

  record Room(Cell<Long> unused) {
  }

  record Say(int times) implements Command<Void> {
  }

  static final Service<Shop, Void> SHOP = Service.create("shop", Shop.class)
    .command(Fill.class, (shop, fill, step) -> {
      IntStream.range(0, 500).mapToLong(each -> step.newId())
        .forEach(id -> shop.orders.put(id, new Order(id, "customer " + id % 1000, "n".repeat(1000))));
      return null;
    })
    .command(Rewrite.class, (shop, rewrite, step) -> {
      for (int i = 0; i < rewrite.note.length() / 1000; i++) {
        String note = rewrite.note.substring(1000 * i, 1000 * (i + 1));
        shop.orders.computeIfPresent(rewrite.first + i, (id, order) -> new Order(id, order.customer, note));
      }
      return null;
    })
    .query(Find.class, (shop, find, now) -> Optional.ofNullable(shop.orders.get(find.id)))
    .query(First.class, (shop, first, now) -> shop.orders.values().stream().limit(first.count).toList());

  private static final Service<Room, String> ROOM = Service.create("room", Room.class, String.class)
    .command(Say.class, (room, say, step) -> {
      IntStream.range(0, say.times).forEach(each -> step.emit("x".repeat(1000)));
      return null;
    });

  private AllLoadsServer() {
  }

  public static void main(String[] args) {
    JournalServer.endWithStandardInput();
    Vertx vertx = Vertx.vertx();
    // The three servers share the CPUs of one machine, and can stall for seconds. With long timeouts, a lack of CPU
    // time fails no read, and requests hold their memory for longer.
    RaftGroups groups = RaftGroups.create(new RaftOptions().setNodeId(args[0]).setHost(HOST)
      .setPort(Integer.parseInt(args[1])).setPeers(List.of(args[3].split(","))).setDataFolder(args[4])
      .setMinElectionTimeout(5000).setMaxElectionTimeout(10_000).setRequestTimeout(30_000));
    vertx.deployVerticle(groups).await();
    Router web = Router.router(vertx);
    RaftVerticle shop = groups.verticle("shop", SHOP.newMachine());
    vertx.deployVerticle(shop).await();
    mount(web, shop.node());
    for (int i = 0; i < ROOMS; i++) {
      // the consumer of every second room is stuck
      RaftVerticle room = groups.verticle("room" + i,
        (i % 2 == 0 ? ROOM : ROOM.consumer("mail", (text, key) -> Future.failedFuture("down"))).newMachine());
      vertx.deployVerticle(room).await();
      web.post("/rooms/" + i).handler(http -> ROOM.on(room.node()).serve(http, new Say(100)));
      web.get("/rooms/" + i).handler(ROOM.on(room.node())::serveChanges);
    }
    // the loopback would otherwise buffer megabytes for each slow client
    vertx.createHttpServer(new HttpServerOptions().setSendBufferSize(64 << 10).setAcceptBacklog(4096))
      .requestHandler(web).listen(Integer.parseInt(args[2]), HOST).await();
  }

  private static void mount(Router web, RaftNode node) {
    ServiceNode<Void> shop = SHOP.on(node);
    web.post("/fill").handler(http -> shop.serve(http, new Fill()));
    web.post("/rewrite/:n")
      .handler(http -> Bodies.readText(http, 1 << 20, note -> shop.serve(http, new Rewrite(number(http), note))));
    web.get("/orders/:n").handler(http -> shop.serve(http, new Find(number(http))));
    web.get("/first/:n").handler(http -> shop.serve(http, new First(number(http))));
    web.get("/decoded/:n").handler(http -> shop.serve(http, () -> shop.read(new First(number(http)))));
    web.get("/conditions").handler(http -> http.json(node.conditions().stream().map(NodeCondition::kind).toList()));
  }

  private static int number(RoutingContext http) {
    return Integer.parseInt(http.pathParam("n"));
  }
}
