package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.ShopService.GetItem;
import io.rafty.vertx.benchmarks.contenders.ShopService.Item;
import io.rafty.vertx.benchmarks.contenders.ShopService.Restock;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster.Server;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.servers.HttpCall;
import io.rafty.vertx.benchmarks.servers.HttpPuts;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.PoolOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The shop as a web application, and the same routes without Raft. As in the starter project, the routes have their
 * own HTTP server, on another event loop than the node.
 */
public final class WebLoads {

  private static final JsonMapper JACKSON = new JsonMapper();
  private static final List<HttpCall> POSTS = ShopService.COMMANDS.stream()
    .map(command -> new HttpCall("POST", "/restock", JACKSON.writeValueAsString(command), true)).toList();
  private static final List<HttpCall> GETS =
    ShopService.COMMANDS.stream().map(command -> new HttpCall("GET", "/items/" + command.sku(), "")).toList();

  private final ShopService shop;
  private final Vertx others = Vertx.vertx();
  private final Map<Server, Integer> ports = new HashMap<>();
  private final int barePort = listen(others, WebLoads::bareRoutes);

  WebLoads(ShopService shop) {
    this.shop = shop;
  }

  private static int listen(Vertx vertx, Consumer<Router> routes) {
    int port = Setup.freePorts(1).getFirst();
    RaftyContender.await(vertx.deployVerticle(context -> {
      Router router = Router.router(vertx);
      routes.accept(router);
      return vertx.createHttpServer().requestHandler(router).listen(port, Setup.HOST);
    }));
    return port;
  }

  private static void bareRoutes(Router router) {
    Map<String, Item> items = ShopService.COMMANDS.stream()
      .collect(Collectors.toMap(Restock::sku, command -> new Item(command.name(), command.amount())));
    router.post("/restock").handler(http -> http.request().body().onSuccess(body -> {
      Restock command = JACKSON.readValue(body.getBytes(), Restock.class);
      respond(http, items.merge(command.sku(), new Item(command.name(), command.amount()),
        (old, added) -> new Item(added.name(), old.stock() + added.stock())));
    }));
    router.get("/items/:sku").handler(http -> respond(http, items.get(http.pathParam("sku"))));
  }

  private static void respond(RoutingContext http, @Nullable Item item) {
    http.response().putHeader("content-type", "application/json").end(Buffer.buffer(JACKSON.writeValueAsBytes(item)));
  }

  private int portOf(Server server) {
    ServiceNode<?> node = shop.on(server);
    return ports.computeIfAbsent(server, _ -> listen(server.context().owner(), router -> {
      router.post("/restock").handler(http -> node.serveBody(http, Restock.class));
      router.get("/items/:sku").handler(http -> node.serve(http, new GetItem(http.pathParam("sku"))));
      router.get("/changes").handler(node::serveChanges);
    }));
  }

  private static Sample call(int port, Step step) throws IOException, InterruptedException {
    try (HttpPuts calls = new HttpPuts(port, step.work().isRead() ? GETS : POSTS)) {
      return step.measure(calls, List.of());
    }
  }

  /** Commands or queries for Vert.x Web and Jackson on a {@link HashMap}. */
  public Load bare() {
    return step -> call(barePort, step);
  }

  /** Commands or queries through {@code serve} on the leader. */
  public Load served() {
    return step -> call(portOf(shop.cluster().leader()), step);
  }

  /** Commands that end when that many readers of {@code serveChanges} on a follower have got their events. */
  public Load feed(int readers) {
    return step -> {
      Deliveries commands = new Deliveries(shop.request(step.work()), readers);
      Server follower = shop.cluster().follower();
      int port = portOf(follower);
      String path = "/changes?after=" + RaftyContender.await(shop.on(follower).lastChange());
      HttpClientAgent client = others.createHttpClient(new PoolOptions().setHttp1MaxSize(readers));
      try {
        RaftyContender.await(Future.all(Stream.generate(() -> client.request(HttpMethod.GET, port, Setup.HOST, path)
          .compose(request -> read(request, commands))).limit(readers).toList()));
        return step.measure(commands, List.of());
      } finally {
        RaftyContender.await(client.close());
      }
    };
  }

  /** If the server ends a stream, commands stay unanswered, and the step fails. */
  private static Future<?> read(HttpClientRequest request, Deliveries commands) {
    return request.send().expecting(HttpResponseExpectation.SC_OK).onSuccess(response ->
      response.exceptionHandler(closed -> { }).handler(new EventCounter(commands::delivered)));
  }
}
