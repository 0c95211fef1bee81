package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.InProcessPeers;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.Role;
import io.rafty.vertx.SnapshotOptions;
import io.rafty.vertx.benchmarks.load.Answer;
import io.rafty.vertx.benchmarks.load.Request;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * rafty-vertx with its defaults, over HTTP or in process, on {@link io.rafty.vertx.log.FileLog} or in memory. Each
 * server has its own Vert.x, as in separate processes: with a shared one, two servers may get the same event loop.
 */
public final class RaftyContender implements Contender {

  private static final int HEARTBEATS_PER_TIMEOUT = 3;

  /** In process, a log is compacted as often as MicroRaft does by default: after 50,000 commands of 133 bytes. */
  private static final int AS_MICRORAFT = 50_000 * 133;

  /** Enables the native transport, if its library is on the class path. */
  private static final String NATIVE = "rafty.benchmarks.native";

  private static final int PATIENCE_SECONDS = 60;

  private final InProcessPeers within = InProcessPeers.create();

  @Override
  public Server start(int number, Setup setup) {
    RaftOptions options = new RaftOptions().setNodeId(Setup.id(number)).setPort(setup.ports().get(number))
      .setLeaseReads(setup.leases());
    if (setup.electionTimeout() > 0) {
      options.setMinElectionTimeout(setup.electionTimeout()).setMaxElectionTimeout(2L * setup.electionTimeout())
        .setHeartbeatInterval(setup.electionTimeout() / HEARTBEATS_PER_TIMEOUT);
    }
    Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(Boolean.getBoolean(NATIVE)));
    Store files = setup.durable() ? Store.in(vertx, setup.folderOf(number).toString()) : Store.inMemory();
    Store store = setup.compacted() ? files : files.withoutSnapshots();
    if (!setup.network()) {
      options.setSnapshots(new SnapshotOptions().setLogBytes(AS_MICRORAFT));
    }
    NodeVerticle server = new NodeVerticle(options, store, setup.network() ? Optional.empty() : Optional.of(within));
    await(vertx.deployVerticle(server));
    await(server.create(addresses(setup)));
    await(server.startNode());
    return new Member(vertx, server, setup.nodes());
  }

  private static List<String> addresses(Setup setup) {
    return IntStream.range(0, setup.nodes())
      .mapToObj(i -> setup.network() ? "127.0.0.1:" + setup.ports().get(i) : Setup.id(i)).toList();
  }

  @Override
  public void close() {
    // every server releases what it has
  }

  /** Waits on a thread that is not an event loop. */
  public static <T> T await(Future<T> future) {
    try {
      return future.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IllegalStateException("nothing came within " + PATIENCE_SECONDS + " s", e);
    }
  }

  /** Commands at a node. */
  public static Request writes(RaftNode node, byte[] command) {
    Buffer bytes = Buffer.buffer(command);
    return answer -> tell(node.request(bytes), answer);
  }

  static void tell(Future<?> result, Answer answer) {
    result.onComplete((done, failure) -> {
      if (failure == null) {
        answer.answered();
      } else {
        answer.failed(failure);
      }
    });
  }

  private record Member(Vertx vertx, NodeVerticle server, int voters) implements Server {

    private RaftNode node() {
      return server.node();
    }

    @Override
    public boolean leads() {
      NodeState state = node().state();
      return state.isLeader() && state.configuration().voters().size() == voters;
    }

    @Override
    public boolean campaigns() {
      return node().state().role() == Role.CANDIDATE;
    }

    @Override
    public boolean onChange(Runnable changed) {
      server.onContext(() -> {
        node().onChange(state -> changed.run());
        return Future.succeededFuture();
      });
      return true;
    }

    @Override
    public long term() {
      return node().state().term();
    }

    @Override
    public Request writes(byte[] command) {
      return RaftyContender.writes(node(), command);
    }

    @Override
    public Request reads() {
      Buffer query = Buffer.buffer();
      return answer -> tell(node().read(query), answer);
    }

    @Override
    public void run(Runnable work) {
      server.onContext(() -> {
        work.run();
        return Future.succeededFuture();
      });
    }

    @Override
    public void close() {
      await(server.end());
      await(vertx.close());
    }
  }
}
