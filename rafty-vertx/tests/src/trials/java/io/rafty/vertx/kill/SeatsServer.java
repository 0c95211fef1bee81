package io.rafty.vertx.kill;

import io.rafty.vertx.NodeCondition;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Query;
import io.rafty.vertx.service.Service;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs groups of a service whose timers fail, unless a file {@code fixed} is beside the data folder at the start. It is
 * compiled against a release, and takes the arguments of {@link UpgradeServer}.
 */
public final class SeatsServer {

  record Hall(Set<String> held) {
  }

  record Hold(String seat) implements Command<Boolean> {
  }

  record Release(String seat) implements Command<Boolean> {
  }

  record Count() implements Query<Integer> {
  }

  private SeatsServer() {
  }

  private static Service<Hall, Void> service(boolean isFixed) {
    return Service.create("seats", Hall.class)
      .command(Hold.class, (hall, hold, step) -> {
        step.schedule("seat " + hold.seat, Duration.ofMillis(100), new Release(hold.seat));
        return hall.held.add(hold.seat);
      })
      .command(Release.class, (hall, release, step) ->
        hall.held.remove(isFixed ? release.seat : release.seat.substring(20)))
      .query(Count.class, (hall, count, now) -> hall.held.size());
  }

  public static void main(String[] args) throws IOException {
    Service<Hall, Void> service = service(Files.exists(Path.of(args[3]).resolveSibling("fixed")));
    RaftGroups server = RaftGroups.create(new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1")
      .setPort(Integer.parseInt(args[1])).setPeers(List.of(args[2].split(","))).setDataFolder(args[3])
      .setBalanceLeaders(false));
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(server).compose(up -> Future.all(Stream.of(args).skip(4).map(group -> vertx.deployVerticle(
      server.verticle(group, service.newMachine()).routes((router, node) -> mount(router, node, service)))).toList()))
      .onFailure(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  private static void mount(Router router, RaftNode node, Service<Hall, Void> service) {
    router.get("/hold/:seat").respond(http ->
      service.on(node).request(new Hold(http.pathParam("seat"))).map(JsonObject.of()));
    router.get("/held").respond(http -> service.on(node).read(new Count()).map(count -> JsonObject.of("count", count)));
    router.get("/process").handler(http -> http.json(JsonObject.of(
      "conditions", node.conditions().stream().map(NodeCondition::kind).toList(),
      "library", RaftVerticle.class.getProtectionDomain().getCodeSource().getLocation().toString())));
  }
}
