package io.rafty.vertx.kill;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RaftEvent;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An application whose state is the list of all commands, with small log files and frequent snapshots. It is compiled
 * against a release, so it uses no other class of the tests. Arguments: id, port, peers, data folder, and the names of
 * its groups if it has any. It stops properly on SIGTERM, and ends with its standard input. Each server is in its own
 * zone.
 */
public final class UpgradeServer implements StateMachine {

  /** The number of commands that a server sends without waiting, when it is asked for a burst. */
  static final int BURST = 50;

  private static final int SEGMENT_BYTES = 16 << 10;

  private Buffer journal = Buffer.buffer();
  private int received;

  private UpgradeServer() {
  }

  public static void main(String[] args) throws IOException {
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args[2].split(","))).setDataFolder(args[3]).setSegmentBytes(SEGMENT_BYTES)
      .setSnapshots(new SnapshotOptions().setLogBytes(2 * SEGMENT_BYTES).setChunkBytes(SEGMENT_BYTES))
      .setSecurity(new SecurityOptions(new JsonObject(System.getProperty("security", "{}"))))
      // turn leader balancing off, because the trial chooses the leaders itself
      .setZone("zone-" + args[0]).setBalanceLeaders(false);
    Vertx vertx = Vertx.vertx();
    deploy(vertx, options, List.of(args).subList(4, args.length)).onFailure(failure -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private static Future<?> deploy(Vertx vertx, RaftOptions options, List<String> groups) {
    if (groups.isEmpty()) {
      return new UpgradeServer().serve(vertx, machine -> RaftVerticle.create(options, machine));
    }
    RaftGroups server = RaftGroups.create(options);
    return vertx.deployVerticle(server).compose(up -> Future.all(groups.stream()
      .map(name -> new UpgradeServer().serve(vertx, machine -> server.verticle(name, machine))).toList()));
  }

  private Future<String> serve(Vertx vertx, Function<StateMachine, RaftVerticle> verticle) {
    return vertx.deployVerticle(verticle.apply(this).routes((router, node) -> {
      node.onEvent(this::count);
      router.get("/journal").handler(context -> context.end(journal.copy()));
      router.get("/burst/:name").respond(context -> sendBurst(node, context.pathParam("name")));
      router.get("/process").handler(context -> context.json(JsonObject.of("received", received,
        "library", RaftVerticle.class.getProtectionDomain().getCodeSource().getLocation().toString())));
    }));
  }

  private static Future<JsonObject> sendBurst(RaftNode node, String name) {
    List<Future<Buffer>> results =
      IntStream.range(0, BURST).mapToObj(i -> node.request(Buffer.buffer(name + "-" + i))).toList();
    return Future.join(results).otherwiseEmpty().map(all -> JsonObject.of("acknowledged",
      results.stream().filter(Future::succeeded).map(result -> result.result().toString()).toList()));
  }

  private void count(RaftEvent event) {
    if (event instanceof RaftEvent.SnapshotStored stored) {
      received += stored.fromLeader() ? 1 : 0;
    }
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    journal.appendBuffer(command).appendString("\n");
    return Future.succeededFuture(command.copy());
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return Future.succeededFuture(Optional.of(ChunkSource.of(journal.copy())));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    Buffer read = Buffer.buffer();
    return chunks.forEach(read::appendBuffer).onSuccess(all -> journal = read);
  }
}
