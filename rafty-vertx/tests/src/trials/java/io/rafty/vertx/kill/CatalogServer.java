package io.rafty.vertx.kill;

import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.spi.RaftMeasurements;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Runs {@link Catalog} with small log files, and with a consumer that prints its events. It is compiled against a
 * release, so it uses no other class of the tests. Arguments: id, port, peers and data folder. It stops properly on
 * SIGTERM, and ends with its standard input.
 */
public final class CatalogServer implements RaftMeasurements {

  /** The prefix of each line that the consumer prints. The event's id and its idempotency key follow. */
  static final String CONSUMED = "consumed ";

  private static final int SEGMENT_BYTES = 16 << 10;

  private static final Service<Catalog.State, Catalog.Changed> SERVICE = Catalog.SERVICE
    .consumer("printer", (event, key) -> {
      System.out.println(CONSUMED + event.id() + " " + key);
      return Future.succeededFuture();
    });

  private int receivedSnapshots;
  private long consumerLag = -1;

  private CatalogServer() {
  }

  public static void main(String[] args) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args[2].split(","))).setDataFolder(args[3]).setSegmentBytes(SEGMENT_BYTES)
      .setSnapshots(new SnapshotOptions().setLogBytes(2 * SEGMENT_BYTES).setChunkBytes(SEGMENT_BYTES))
      // the trial repeats its first idempotency keys until it ends
      .setSessionTimeout(3_600_000);
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(RaftVerticle.create(options, SERVICE.newMachine()).routes(new CatalogServer()::mount))
      .onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private void mount(Router router, RaftNode node) {
    ServiceNode<Catalog.Changed> catalog = SERVICE.on(node);
    node.onEvent(this::count);
    node.measure(this);
    router.get("/state").handler(http -> catalog.serve(http, new Catalog.All()));
    router.get("/events").respond(http -> catalog.lastChange().compose(last -> eventIds(catalog, last))
      .map(ids -> JsonObject.of("ids", ids)));
    router.get("/process").handler(http -> http.json(JsonObject.of("received", receivedSnapshots, "lag", consumerLag,
      "library", RaftVerticle.class.getProtectionDomain().getCodeSource().getLocation().toString())));
  }

  private static Future<JsonArray> eventIds(ServiceNode<Catalog.Changed> catalog, long last) {
    JsonArray ids = new JsonArray();
    Promise<JsonArray> all = Promise.promise();
    ReadStream<NumberedChange<Catalog.Changed>> changes = catalog.changes(0);
    changes.exceptionHandler(all::tryFail).handler(change -> {
      ids.add(change.event().id());
      if (change.number() == last) {
        changes.handler(null);
        all.tryComplete(ids);
      }
    });
    return all.future();
  }

  private void count(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotStored stored && stored.fromLeader()) {
      receivedSnapshots++;
    }
  }

  @Override
  public void consumerLag(String machine, String consumer, long events) {
    consumerLag = events;
  }
}
