package io.rafty.vertx.kill;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.cluster.RaftClusterManager;
import io.rafty.vertx.cluster.RaftClusterOptions;
import io.rafty.vertx.shared.FencedLock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Function;

/**
 * A clustered application that draws a number from a counter for each command, and keeps both in a map. It is compiled
 * against a release, so it uses no other class of the tests. Arguments: id, port for HTTP, and the manager's options in
 * JSON. It stops properly on SIGTERM, and ends with its standard input.
 */
public final class UpgradeNode {

  private static final String HOST = "127.0.0.1";
  private static final int OUTCOME_UNKNOWN = 504;

  private final Vertx vertx;
  private final Router router;

  private UpgradeNode(Vertx vertx) {
    this.vertx = vertx;
    this.router = Router.router(vertx);
  }

  public static void main(String[] args) throws IOException {
    RaftClusterManager manager = RaftClusterManager.create(new RaftClusterOptions(new JsonObject(args[2])));
    Vertx.builder().with(new VertxOptions().setEventBusOptions(new EventBusOptions().setHost(HOST)))
      .withClusterManager(manager).buildClustered().compose(vertx -> {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
        return new UpgradeNode(vertx).serve(args[0], Integer.parseInt(args[1]), manager);
      }).onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private Future<?> serve(String id, int port, RaftClusterManager manager) {
    route("/process", context -> manager.overview().map(cluster -> JsonObject.of("ready", cluster.ready(),
      "nodes", cluster.nodes().size(),
      "library", RaftOptions.class.getProtectionDomain().getCodeSource().getLocation().toString())));
    route("/command", context -> context.request().body().compose(command -> counter().compose(Counter::incrementAndGet)
      .compose(number -> map().compose(map -> map.put(command.toString(), number)))).map(JsonObject.of()));
    route("/data", context -> map().compose(AsyncMap::entries).compose(entries -> counter().compose(Counter::get)
      .map(count -> JsonObject.of("entries", new JsonObject(Map.copyOf(entries)), "counter", count))));
    route("/lock", context -> vertx.sharedData().getLock("turn").map(lock -> {
      long token = ((FencedLock) lock).token();
      lock.release();
      return JsonObject.of("token", token);
    }));
    route("/greet/:node", context -> vertx.eventBus().request("node-" + context.pathParam("node"), id)
      .map(reply -> JsonObject.of("reply", reply.body())));
    return vertx.eventBus().consumer("node-" + id, message -> message.reply(id + " greets " + message.body()))
      .completion().compose(registered -> vertx.createHttpServer().requestHandler(router).listen(port, HOST));
  }

  private void route(String path, Function<RoutingContext, Future<JsonObject>> answer) {
    router.route(path).handler(context -> answer.apply(context).onComplete(context::json, failure ->
      context.response().setStatusCode(OUTCOME_UNKNOWN).end(JsonObject.of("error", failure.toString()).encode())));
  }

  private Future<AsyncMap<String, Long>> map() {
    return vertx.sharedData().getClusterWideMap("numbers");
  }

  private Future<Counter> counter() {
    return vertx.sharedData().getCounter("last");
  }
}
