package bookings;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.http.Routes;
import io.rafty.vertx.page.ClusterPage;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/** Runs the node for as long as the Spring context lives, and ends the process if the node fails. */
// tag::server[]
final class RaftServer implements AutoCloseable {

  private static final int NODE_FAILED = 3;

  private final Vertx vertx = Vertx.vertx();
  private final RaftNode node;

  RaftServer(RaftVerticle raft) {
    raft.routes((operators, started) -> {
      ClusterPage.create(vertx, started).operators(any -> true).mount(operators, "/cluster");
      Routes.page(operators, "/").handler(http -> http.redirect("cluster/"));
    });
    try {
      vertx.deployVerticle(raft).await();
    } catch (Throwable failure) {
      close(); // Spring does not close a bean that has failed, and the threads of Vert.x would keep the JVM alive
      throw failure;
    }
    node = raft.node();
    // exit on another thread, because Spring's shutdown hook waits for the node's thread
    node.ended().onFailure(failure -> new Thread(() -> System.exit(NODE_FAILED)).start());
  }

  RaftNode node() {
    return node;
  }

  /** Spring calls this after the web server has stopped. A leader first hands its leadership over. */
  @Override
  public void close() {
    vertx.close().timeout(30, TimeUnit.SECONDS).await();
  }
}
// end::server[]
