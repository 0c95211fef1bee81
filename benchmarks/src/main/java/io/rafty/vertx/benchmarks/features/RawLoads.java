package io.rafty.vertx.benchmarks.features;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.benchmarks.contenders.RaftyContender;
import io.rafty.vertx.benchmarks.contenders.Setup;
import io.rafty.vertx.benchmarks.contenders.VerticleCluster;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.client.RaftClient;
import io.rafty.vertx.client.RaftClientOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.UnaryOperator;

/** The ways to call a state machine that does nothing. */
public final class RawLoads {

  /** With its number, a key is about as long as a UUID. */
  private static final String KEY_PREFIX = "5f0c7a52-1c1e-4d0b-9a55-0000";

  private final VerticleCluster cluster;
  private final List<String> addresses;
  private final Vertx clients = Vertx.vertx();
  private long keys;

  RawLoads(Setup setup, UnaryOperator<RaftOptions> options) throws InterruptedException {
    cluster = VerticleCluster.start(setup, VerticleCluster::emptyMachine, options);
    addresses = setup.addresses();
  }

  private static Buffer bytes(int count) {
    return Buffer.buffer(new byte[count]);
  }

  /** Commands or reads at the nodes. */
  public Load direct() {
    return Load.closing(work -> {
      Buffer bytes = bytes(work.payload());
      return cluster.request(work, server ->
        work.isRead() ? () -> server.node().read(bytes) : () -> server.node().request(bytes));
    });
  }

  /** Commands that each have a new idempotency key. */
  public Load withKeys() {
    return Load.closing(work -> {
      Buffer command = bytes(work.payload());
      return cluster.request(work, server -> () -> server.node().request(KEY_PREFIX + keys++, command));
    });
  }

  /** Commands through a {@link RaftClient}. */
  public Load throughClient() {
    return step -> {
      Buffer command = bytes(step.work().payload());
      RaftClient client = RaftClient.create(clients, new RaftClientOptions().setServers(addresses));
      try {
        RaftyContender.await(client.request(command));
        return step.measure(answer -> RaftyContender.tell(client.request(command), answer), List.of());
      } finally {
        RaftyContender.await(client.close());
      }
    };
  }

  /** Each command gets a new virtual thread, which blocks until it has the result, as in a blocking web framework. */
  public Load fromVirtualThreads() {
    return Load.closing(work -> {
      Buffer command = bytes(work.payload());
      RaftNode leader = cluster.leader().node();
      return answer -> Thread.startVirtualThread(() -> {
        try {
          leader.request(command).await();
          answer.answered();
        } catch (RuntimeException e) {
          answer.failed(e);
        }
      });
    });
  }
}
