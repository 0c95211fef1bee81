package stack;

import io.quarkus.runtime.Startup;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.List;
import java.util.concurrent.CompletionStage;
import relocated.io.vertx.core.Future;
import relocated.io.vertx.core.Vertx;
import relocated.io.vertx.core.buffer.Buffer;

/** A server in Quarkus. The system properties {@code port} and {@code peers} are those of Raft. */
@Startup
@Singleton
@Path("/echo")
public class Echo {

  private final Vertx vertx = Vertx.vertx();
  private final RaftVerticle raft = RaftVerticle.create(
    new RaftOptions().setNodeId(System.getProperty("port")).setPort(Integer.getInteger("port"))
      .setPeers(List.of(System.getProperty("peers").split(","))).setDataFolder("data/" + System.getProperty("port")),
    (index, command) -> Future.succeededFuture(command));

  @PostConstruct
  void start() {
    vertx.deployVerticle(raft).await();
  }

  @POST
  @Path("/{text}")
  public CompletionStage<String> echo(@PathParam("text") String text) {
    return raft.node().request(Buffer.buffer(text)).map(Buffer::toString).toCompletionStage();
  }

  @PreDestroy
  void stop() {
    vertx.close().await();
  }
}
