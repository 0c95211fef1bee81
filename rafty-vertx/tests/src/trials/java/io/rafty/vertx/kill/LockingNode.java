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
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * A clustered application that keeps each command in a map, and takes one lock again and again. While it holds that
 * lock, it also locks a file that all processes share, so the operating system reveals a second holder. It is compiled
 * against a release, so it uses no other class of the tests. Arguments: port for HTTP, that file, and the manager's
 * options in JSON. It stops properly on SIGTERM, and ends with its standard input.
 */
public final class LockingNode {

  static final String TWO_HOLDERS = "the lock has two holders";

  private static final String HOST = "127.0.0.1";
  private static final int OUTCOME_UNKNOWN = 504;
  private static final long HOLD_MILLIS = 50;

  private final Vertx vertx;
  private final Router router;
  private final FileChannel witness;
  private final AtomicInteger grants = new AtomicInteger();

  private LockingNode(Vertx vertx, FileChannel witness) {
    this.vertx = vertx;
    this.router = Router.router(vertx);
    this.witness = witness;
  }

  public static void main(String[] args) throws IOException {
    FileChannel witness = FileChannel.open(Path.of(args[1]), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    RaftClusterManager manager = RaftClusterManager.create(new RaftClusterOptions(new JsonObject(args[2])));
    Vertx.builder().with(new VertxOptions().setEventBusOptions(new EventBusOptions().setHost(HOST)))
      .withClusterManager(manager).buildClustered().compose(vertx -> {
        LockingNode node = new LockingNode(vertx, witness);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        return node.serve(Integer.parseInt(args[0]), manager);
      }).onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private Future<?> serve(int port, RaftClusterManager manager) {
    route("/process", context -> manager.overview().map(cluster -> JsonObject.of("ready", cluster.ready(),
      "nodes", cluster.nodes().size(), "grants", grants.get(),
      "library", RaftOptions.class.getProtectionDomain().getCodeSource().getLocation().toString())));
    route("/command", context -> context.request().body()
      .compose(command -> map().compose(map -> map.put(command.toString(), true))).map(JsonObject.of()));
    route("/data", context -> map().compose(AsyncMap::keys).map(keys -> JsonObject.of("commands", List.copyOf(keys))));
    takeTurn();
    return vertx.createHttpServer().requestHandler(router).listen(port, HOST);
  }

  private void takeTurn() {
    vertx.sharedData().getLock("turn").map(FencedLock.class::cast)
      .compose(lock -> hold(lock).onComplete(held -> lock.release()))
      .onComplete(end -> vertx.setTimer(1, next -> takeTurn()));
  }

  private Future<Void> hold(FencedLock lock) {
    try {
      FileLock exclusive = witness.tryLock();
      if (exclusive == null) {
        System.out.println(TWO_HOLDERS + ", one with token " + lock.token());
        return Future.succeededFuture();
      }
      grants.incrementAndGet();
      return vertx.timer(HOLD_MILLIS).andThen(over -> release(exclusive));
    } catch (IOException e) {
      return Future.failedFuture(e);
    }
  }

  private static void release(FileLock exclusive) {
    try {
      exclusive.release();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives up the file first, because a closing node loses its locks, and its timers no longer fire. */
  private void close() {
    try {
      witness.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    vertx.close().await();
  }

  private void route(String path, Function<RoutingContext, Future<JsonObject>> answer) {
    router.route(path).handler(context -> answer.apply(context).onComplete(context::json, failure ->
      context.response().setStatusCode(OUTCOME_UNKNOWN).end(JsonObject.of("error", failure.toString()).encode())));
  }

  private Future<AsyncMap<String, Boolean>> map() {
    return vertx.sharedData().getClusterWideMap("commands");
  }
}
