package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Workload;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Servers of {@link RaftVerticle}, each with its own Vert.x. They end with the process. */
public final class VerticleCluster {

  /** A running server. Its node lives on the context. */
  public record Server(RaftOptions options, RaftNode node, Context context) {

    /** Runs work on the event loop of the node, and waits for its result. */
    public <T> T await(Supplier<Future<T>> work) {
      return RaftyContender.await(Future.future(done -> context.runOnContext(hop -> work.get().onComplete(done))));
    }
  }

  private final List<Server> servers = new ArrayList<>();
  private final Supplier<StateMachine> machines;

  private VerticleCluster(Supplier<StateMachine> machines) {
    this.machines = machines;
  }

  /** Starts a cluster with default options, and returns once it has a leader and all servers are voters. */
  public static VerticleCluster start(Setup setup, Supplier<StateMachine> machines) throws InterruptedException {
    return start(setup, machines, UnaryOperator.identity());
  }

  /** The same with other options. */
  public static VerticleCluster start(Setup setup, Supplier<StateMachine> machines, UnaryOperator<RaftOptions> options)
    throws InterruptedException {
    List<String> addresses = setup.roundTripMillis() == 0 ? setup.addresses()
      : setup.ports().stream().map(new DelayingProxy(setup.roundTripMillis())::addressOf).toList();
    VerticleCluster cluster = new VerticleCluster(machines);
    for (int server = 0; server < setup.nodes(); server++) {
      cluster.deploy(Vertx.vertx(),
        options.apply(setup.options(server).setAddress(addresses.get(server)).setPeers(addresses)));
    }
    cluster.leader();
    return cluster;
  }

  /**
   * Starts a cluster whose state machine does nothing. The returned workload sends commands of the default size to the
   * leader.
   */
  public static Workload startEmpty(Setup setup) throws InterruptedException {
    VerticleCluster cluster = start(setup, VerticleCluster::emptyMachine);
    Buffer command = Buffer.buffer(new byte[Work.PAYLOAD]);
    return work -> cluster.request(work, server -> () -> server.node().request(command));
  }

  /** Returns a state machine that does nothing. */
  public static StateMachine emptyMachine() {
    return new NodeVerticle.Nothing();
  }

  private Server deploy(Vertx vertx, RaftOptions options) {
    Promise<Server> mounted = Promise.promise();
    RaftyContender.await(vertx.deployVerticle(RaftVerticle.create(options, machines.get())
      .routes((router, node) -> mounted.complete(new Server(options, node, vertx.getOrCreateContext())))));
    Server server = RaftyContender.await(mounted.future());
    servers.add(server);
    return server;
  }

  public void stop(Server server) {
    servers.remove(server);
    RaftyContender.await(server.context().owner().undeploy(server.context().deploymentID()));
  }

  /** Starts a stopped server with a new state machine and the same folder. */
  public Server startAgain(Server stopped) {
    return deploy(stopped.context().owner(), stopped.options());
  }

  List<RaftNode> nodes() {
    return servers.stream().map(Server::node).toList();
  }

  /** Waits until a server leads, and all running servers are voters. If it loses that role later, it forwards. */
  public Server leader() throws InterruptedException {
    List<RaftNode> nodes = nodes();
    return servers.get(nodes.indexOf(Groups.leader(nodes)));
  }

  public Server follower() throws InterruptedException {
    Server leader = leader();
    return servers.stream().filter(server -> !server.equals(leader)).findFirst().orElseThrow();
  }

  /** Returns the servers that get the requests of a load. */
  public List<Server> servers(Work work) throws InterruptedException {
    return work.atAllServers() ? List.copyOf(servers) : List.of(work.atFollower() ? follower() : leader());
  }

  /**
   * Creates the request of a load, which can also report the current term of this cluster.
   *
   * @param sender prepares the calls at one of the servers of that load
   */
  public Request request(Work work, Function<Server, Supplier<Future<?>>> sender) throws InterruptedException {
    Request calls = Request.inTurn(servers(work).stream().map(sender)
      .<Request>map(send -> answer -> RaftyContender.tell(send.get(), answer)).toList());
    return new Request() {
      @Override
      public void make(Answer answer) {
        calls.make(answer);
      }

      @Override
      public OptionalLong term() {
        return nodes().stream().mapToLong(node -> node.state().term()).max();
      }
    };
  }
}
