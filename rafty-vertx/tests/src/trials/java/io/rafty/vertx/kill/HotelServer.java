package io.rafty.vertx.kill;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Runs the edition of {@link Hotel} that the system property {@link #EDITION} names. It is compiled against a release,
 * so it uses no other class of the tests. Arguments: id, port, peers and data folder. It stops properly on SIGTERM, and
 * ends with its standard input.
 */
public final class HotelServer {

  static final String EDITION = "hotel.edition";

  /**
   * A backfill waits while its events fill a quarter of the backlog. A small backlog and a slow consumer therefore keep
   * it running for minutes, with little work and without a condition that needs attention.
   */
  private static final long KEPT_EVENT_BYTES = 2 << 10;
  private static final long MILLIS_PER_EVENT = 100;

  private HotelServer() {
  }

  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setHost("127.0.0.1").setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args[2].split(","))).setDataFolder(args[3]);
    Vertx vertx = Vertx.vertx();
    Service<?, Hotel.Visited> service = load(Hotel.Edition.valueOf(System.getProperty(EDITION)))
      .keepChanges(KEPT_EVENT_BYTES).consumer("pace", (event, key) -> vertx.timer(MILLIS_PER_EVENT));
    vertx.deployVerticle(RaftVerticle.create(options, service.newMachine()).routes((router, node) -> {
      ServiceNode<Hotel.Visited> hotel = service.on(node);
      router.get("/state").handler(http -> hotel.serve(http, new Hotel.All()));
      router.get("/version").handler(http ->
        hotel.serve(http, () -> hotel.reachedVersion().map(reached -> Map.of("reached", reached))));
      router.get("/process").handler(http -> http.json(JsonObject.of(
        "library", RaftVerticle.class.getProtectionDomain().getCodeSource().getLocation().toString())));
    })).onFailure(failure -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }

  /** Finds the Kotlin class by its name, because every build compiles this class, but only one profile has Kotlin. */
  @SuppressWarnings("unchecked")
  private static Service<?, Hotel.Visited> load(Hotel.Edition edition) throws ReflectiveOperationException {
    Object services = Class.forName("io.rafty.vertx.kill.HotelServices").getConstructor().newInstance();
    return ((Function<Hotel.Edition, Service<?, Hotel.Visited>>) services).apply(edition);
  }
}
