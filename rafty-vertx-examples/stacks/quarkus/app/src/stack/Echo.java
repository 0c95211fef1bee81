package stack;

import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.Startup;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.List;
import java.util.concurrent.TimeUnit;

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

  // tag::bean[]
  @PostConstruct
  void start() {
    vertx.deployVerticle(raft).await();
    raft.node().ended().onFailure(failure -> Quarkus.asyncExit(3));
  }

  @POST
  @Path("/{text}")
  public String echo(@PathParam("text") String text) {
    return raft.node().request(Buffer.buffer(text)).map(Buffer::toString).await();
  }

  @PreDestroy
  void stop() {
    vertx.close().timeout(30, TimeUnit.SECONDS).await();
  }
  // end::bean[]
}
