package stack;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** One server, which answers a command with itself. */
public final class Echo {

  private Echo() {
  }

  public static void main(String[] args) {
    RaftVerticle raft = RaftVerticle.create(new RaftOptions().setNodeId("a").setPort(0),
      (index, command) -> Future.succeededFuture(command));
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(raft).await();
      System.out.println(raft.node().request(Buffer.buffer("gradle")).await());
    } finally {
      vertx.close().await();
    }
  }
}
