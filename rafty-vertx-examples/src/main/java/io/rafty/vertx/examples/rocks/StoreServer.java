package io.rafty.vertx.examples.rocks;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.IdempotencyKey;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.input.Settings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves the {@link Store} over HTTP. Arguments: the id of this server, its port, and the addresses of all servers. Its
 * routes are {@code PUT /values/KEY?ttl=MILLIS}, {@code GET /values/KEY} and {@code POST /values/KEY?add=NUMBER}.
 *
 * <p>Start it with {@code ./mvnw -q -B -pl rafty-vertx-examples -am compile exec:java -Dexec.classpathScope=compile
 * -Dexec.mainClass=io.rafty.vertx.examples.rocks.StoreServer -Dexec.args="a 9007"}.
 */
public final class StoreServer {

  private static final int MAX_VALUE_BYTES = 128 << 10;

  private StoreServer() {
  }

  /** A server with its log and its database in one folder, because they belong together. */
  static RaftVerticle create(Vertx vertx, RaftOptions options, Path folder) {
    return RaftVerticle.create(new RaftOptions(options).setDataFolder(folder.resolve("raft").toString()),
      new Store(vertx, folder)).routes(StoreServer::routes);
  }

  private static void routes(Router router, RaftNode node) {
    router.route("/values/*").handler(Routes::requirePlainPath);
    router.get("/values/:key").handler(context -> node.read(Buffer.buffer(key(context))).map(Store.ANSWER::decode)
      .map(value -> value.orElseThrow(() -> new HttpException(404, "there is no such key")))
      .onSuccess(value -> Bodies.answerText(context, value)).onFailure(context::fail));
    router.put("/values/:key").handler(context -> Bodies.readText(context, MAX_VALUE_BYTES, value ->
      send(context, node, () -> new Command.Put(key(context), value, number(context, "ttl", 0)))));
    router.post("/values/:key").handler(context ->
      send(context, node, () -> new Command.Add(key(context), number(context, "add", 1))));
    router.delete("/values/:key").handler(context -> send(context, node, () -> new Command.Delete(key(context))));
    router.route("/values/*").failureHandler(context -> Statuses.fail(context,
      context.failure() == null ? new HttpException(context.statusCode()) : context.failure()));
  }

  private static String key(RoutingContext context) {
    return context.pathParam("key");
  }

  private static long number(RoutingContext context, String parameter, long otherwise) {
    String text = context.queryParams().get(parameter);
    if (context.queryParams().getAll(parameter).stream().distinct().count() > 1 || (text == null
      && context.queryParams().names().stream().anyMatch(name -> Settings.nearly(name, parameter)))) {
      throw new IllegalArgumentException("the query is '" + context.request().query() + "'; allowed: one " + parameter);
    }
    return text == null ? otherwise : Settings.whole(parameter, text, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  private static void send(RoutingContext context, RaftNode node, Supplier<Command> command) {
    Future<Buffer> result;
    try {
      result = IdempotencyKey.request(context, node, Command.CODEC.encode(command.get()));
    } catch (IllegalArgumentException e) {
      result = Future.failedFuture(new HttpException(400, e.getMessage()));
    }
    result.map(Store.RESULT::decode).onSuccess(number -> Bodies.answerText(context, number + "\n"))
      .onFailure(context::fail);
  }

  /** Runs one server, with its files in {@code data/store-ID}. */
  public static void main(String[] args) {
    if (args.length < 2) {
      System.err.println("arguments: ID PORT [HOST:PORT of each server ...]");
      System.exit(2);
    }
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args).subList(2, args.length));
    Vertx vertx = Vertx.vertx();
    RaftVerticle raft = create(vertx, options, Path.of("data", "store-" + args[0]));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().timeout(30, TimeUnit.SECONDS).await()));
    try {
      vertx.deployVerticle(raft).compose(id -> raft.node().ended()).await();
    } catch (Throwable failure) {
      System.err.println(failure.getMessage() + (String.valueOf(failure).contains("failed to map segment")
        ? ". RocksDB cannot run from a temporary folder that is noexec: name another with -Djava.io.tmpdir" : ""));
      System.exit(1); // on an event loop, this would deadlock the shutdown hook
    }
  }
}
