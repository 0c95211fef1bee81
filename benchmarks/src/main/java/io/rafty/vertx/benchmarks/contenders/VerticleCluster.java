package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Servers of {@link RaftVerticle} with default options, each with its own Vert.x. They end with the process. */
public final class VerticleCluster {

  private final List<RaftNode> nodes;

  private VerticleCluster(List<RaftNode> nodes) {
    this.nodes = nodes;
  }

  /** Starts a cluster, and returns once it has a leader and all servers are voters. */
  static VerticleCluster start(Setup setup, Supplier<StateMachine> machines) throws InterruptedException {
    List<String> addresses = setup.roundTripMillis() == 0 ? setup.addresses()
      : setup.ports().stream().map(new DelayingProxy(setup.roundTripMillis())::addressOf).toList();
    List<RaftNode> nodes = new ArrayList<>();
    for (int server = 0; server < setup.nodes(); server++) {
      RaftVerticle verticle = RaftVerticle.create(
        setup.options(server).setAddress(addresses.get(server)).setPeers(addresses), machines.get());
      RaftyContender.await(Vertx.vertx().deployVerticle(verticle));
      nodes.add(verticle.node());
    }
    Groups.leader(nodes);
    return new VerticleCluster(nodes);
  }

  /**
   * Starts a cluster whose state machine does nothing. The returned workload sends commands of the default size to the
   * leader.
   */
  public static Workload startEmpty(Setup setup) throws InterruptedException {
    VerticleCluster cluster = start(setup, NodeVerticle.Nothing::new);
    Buffer command = Buffer.buffer(new byte[Work.PAYLOAD]);
    return work -> {
      RaftNode leader = cluster.leader();
      return cluster.request(() -> leader.request(command));
    };
  }

  List<RaftNode> nodes() {
    return nodes;
  }

  /** Waits until a server leads. If it loses that role later, it forwards its requests. */
  RaftNode leader() throws InterruptedException {
    return Groups.leader(nodes);
  }

  /** Creates a request that can also report the current term of this cluster. */
  Request request(Supplier<Future<?>> send) {
    return new Request() {
      @Override
      public void make(Answer answer) {
        RaftyContender.tell(send.get(), answer);
      }

      @Override
      public OptionalLong term() {
        return nodes.stream().mapToLong(node -> node.state().term()).max();
      }
    };
  }
}
