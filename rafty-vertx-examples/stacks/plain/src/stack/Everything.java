package stack;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.List;
import java.util.stream.Stream;

/** Three servers and a client over mutual TLS, and two clustered nodes. The arguments are three ports. */
public final class Everything {

  private Everything() {
  }

  public static void main(String[] args) {
    try {
      serversAndClient(args);
      clusterManager();
      System.exit(0);
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }
  }

  private static void serversAndClient(String[] ports) {
    List<String> peers = Stream.of(ports).map("localhost:"::concat).toList();
    Vertx vertx = Vertx.vertx();
    for (String port : ports) {
      RaftOptions options = new RaftOptions().setNodeId(port).setPort(Integer.parseInt(port)).setPeers(peers)
        .setDataFolder("data/" + port)
        .setSecurity(new SecurityOptions().setKeyPath("key.pem").setCertPath("cert.pem").setTrustPath("cert.pem"));
      vertx.deployVerticle(RaftVerticle.create(options, (index, command) -> Future.succeededFuture(command))).await();
    }
    RaftClient client = RaftClient.create(vertx, new RaftClientOptions().setServers(peers).setRequestTimeout(60_000)
      .setHttp(new HttpClientOptions().setSsl(true).setTrustOptions(new PemTrustOptions().addCertPath("cert.pem"))
        .setKeyCertOptions(new PemKeyCertOptions().setKeyPath("key.pem").setCertPath("cert.pem"))));
    System.out.println(client.request(Buffer.buffer("over TLS")).await());
    vertx.close().await();
  }

  /** Vert.x finds the manager on the class path, and the nodes find each other on this machine. */
  private static void clusterManager() {
    Vertx one = Vertx.builder().buildClustered().await();
    Vertx two = Vertx.builder().buildClustered().await();
    one.eventBus().consumer("echo", message -> message.reply(message.body())).completion().await();
    System.out.println(two.eventBus().request("echo", "over the bus").await().body());
    one.sharedData().getAsyncMap("map").await().put("key", "in a map").await();
    System.out.println(two.sharedData().getAsyncMap("map").await().get("key").await());
    two.close().await();
    one.close().await();
  }
}
