package io.rafty.vertx.kill;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Runs groups that count orders, for a user whose {@code sub} differs from its subject. It is compiled against a
 * release, and takes the arguments of {@link UpgradeServer}.
 */
public final class OrdersServer {

  /** The group that {@code /create} deploys. It is also deployed at the start if it has a folder. */
  static final String LATE = "late";

  record Orders(Map<String, Integer> counts) {
  }

  record Place(String id) implements Command<Integer> {
  }

  record Counts() implements Query<Map<String, Integer>> {
  }

  private static final Service<Orders, Void> ORDERS = Service.create("orders", Orders.class)
    .command(Place.class, (orders, place, _) -> orders.counts.merge(place.id, 1, Integer::sum))
    .query(Counts.class, (orders, _, _) -> orders.counts);

  private final Vertx vertx = Vertx.vertx();
  private final Map<String, RaftNode> nodes = new ConcurrentHashMap<>();
  private final RaftGroups server;
  private final List<String> groups;

  private OrdersServer(String[] args) {
    groups = List.of(args).subList(4, args.length);
    server = RaftGroups.create(new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1")
      .setPort(Integer.parseInt(args[1])).setPeers(List.of(args[2].split(","))).setDataFolder(args[3])
      .setBalanceLeaders(false));
  }

  public static void main(String[] args) throws IOException {
    OrdersServer orders = new OrdersServer(args);
    Stream<String> late = Stream.of(LATE).filter(name -> Files.exists(Path.of(args[3], "groups", name)));
    orders.vertx.deployVerticle(orders.server)
      .compose(_ -> Future.all(Stream.concat(orders.groups.stream(), late).map(orders::deploy).toList()))
      .onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> orders.vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private Future<String> deploy(String group) {
    return vertx.deployVerticle(server.verticle(group, ORDERS.newMachine()).routes((router, node) -> {
      nodes.put(group, node);
      mount(router, node);
    }));
  }

  private void mount(Router router, RaftNode node) {
    router.get("/order/:id").handler(SimpleAuthenticationHandler.create()
      .authenticate(_ -> Future.succeededFuture(User.create(JsonObject.of("sub", "u-17", "username", "ann")))))
      .respond(http -> place(http, groups));
    router.get("/late/:id").respond(http -> place(http, List.of(LATE)));
    router.get("/create").respond(_ -> deploy(LATE).map(JsonObject.of()));
    router.get("/counts/:group").respond(http -> ORDERS.on(nodes.get(http.pathParam("group"))).read(new Counts())
      .map(counts -> new JsonObject(Map.<String, Object>copyOf(counts))));
    router.get("/process").handler(http -> http.json(JsonObject.of(
      "conditions", node.conditions().stream().map(NodeCondition::kind).toList(),
      "library", RaftVerticle.class.getProtectionDomain().getCodeSource().getLocation().toString())));
  }

  /** Sends one command to each of these groups, with the order's id as the request's idempotency key. */
  private Future<JsonObject> place(RoutingContext http, List<String> into) {
    String id = http.pathParam("id");
    http.request().headers().set(IdempotencyKey.HEADER, id);
    return Future.all(into.stream().map(group -> ORDERS.on(nodes.get(group)).request(http, new Place(id))).toList())
      .map(JsonObject.of());
  }
}
