package io.rafty.vertx.examples;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Each server counts a visit once per second. Arguments: id, port, and the addresses of all servers. */
public final class CounterApplication {

  static final class Counter implements StateMachine {

    private long visits;

    @Override
    public Future<Buffer> apply(long index, Buffer command) {
      visits++;
      return Future.succeededFuture(Buffer.buffer("visit " + visits + " is from " + command));
    }
  }

  public static void main(String[] args) {
    RaftOptions options = new RaftOptions().setNodeId(args[0]).setPort(Integer.parseInt(args[1]))
      .setPeers(List.of(args).subList(2, args.length)).setDataFolder("data/counter-" + args[0]);
    RaftVerticle raft = RaftVerticle.create(options, new Counter());

    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(raft)
      .onSuccess(deployed -> vertx.setPeriodic(1_000, timer -> raft.node().request(Buffer.buffer(args[0]))
        .onSuccess(System.out::println)
        .onFailure(System.err::println)))
      .onFailure(failure -> {
        System.err.println(failure.getMessage());
        vertx.close();
      });
  }

  private CounterApplication() {
  }
}
