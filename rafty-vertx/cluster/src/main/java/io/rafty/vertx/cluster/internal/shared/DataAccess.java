package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.cluster.OnLostMajority;
import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * This node's use of one history of shared data. Its lease, and with that its locks, pass from one replica to the next.
 */
final class DataAccess {

  /** More than a cluster can use, and few enough that tokens stay exact in JavaScript. */
  private static final long TOKENS_PER_MILLI = 1000;

  private final Self self;
  private final ClusterId cluster;
  private final Runnable opened;
  private final RaftSharedData data;
  private Replica<?> replica;
  private Future<Void> raised;

  /** {@code opened} is called when the data has become usable. */
  DataAccess(Self self, Replica<?> first, Runnable opened) {
    this.self = self;
    this.cluster = first.cluster();
    this.opened = opened;
    this.replica = first;
    SharedDataOptions options = new SharedDataOptions(self.options().getSharedData());
    if (options.getHolderName().isEmpty()) {
      options.setHolderName(self.id() + " at " + self.address());
    }
    this.data = RaftSharedData.acrossNodes(self.host().env(), new Latest(), options);
    this.raised = raiseTokens();
  }

  RaftSharedData data() {
    return data;
  }

  ClusterId cluster() {
    return cluster;
  }

  boolean usable() {
    return raised.succeeded() && replica.hasMajority();
  }

  /**
   * Moves to a replica if its log has all that was acknowledged so far. Under {@code WAIT}, each log of the same origin
   * has, so the lease is renewed while a new replica still copies. Under {@code CONTINUE}, only the same cluster has.
   */
  boolean moveTo(Replica<?> next) {
    boolean continues = self.options().getOnLostMajority() == OnLostMajority.CONTINUE ? next.cluster().equals(cluster)
      : next.cluster().text().isEmpty() || next.cluster().origin().equals(cluster.origin());
    replica = continues ? next : replica;
    return continues;
  }

  boolean isAt(Replica<?> other) {
    return replica.equals(other);
  }

  void tick() {
    raised = raised.failed() ? raiseTokens() : raised;
  }

  /**
   * A database remembers the tokens of earlier clusters: from before a full stop, or from the other side of a cut. It
   * would refuse all holders of this one, unless tokens follow the wall clock.
   */
  private Future<Void> raiseTokens() {
    return data.raiseTokens(self.host().wallClock() * TOKENS_PER_MILLI)
      .onSuccess(done -> self.host().env().execute(opened));
  }

  /** The state machine of the latest replica. */
  private final class Latest implements ReplicatedMachine {

    @Override
    public Future<Buffer> request(Buffer command) {
      return node().request(command);
    }

    @Override
    public Future<Buffer> request(String key, Buffer command) {
      return node().request(key, command);
    }

    @Override
    public Future<Buffer> request(String key, long since, Buffer command) {
      return node().request(key, since, command);
    }

    @Override
    public Future<Buffer> read(Buffer query) {
      return node().read(query);
    }

    @Override
    public Future<Buffer> readStale(Buffer query, long maxAgeMillis) {
      return node().readStale(query, maxAgeMillis);
    }

    @Override
    public Future<Buffer> readLocal(Buffer query) {
      return node().readLocal(query);
    }

    @Override
    public String name() {
      return node().name();
    }

    @Override
    public RaftNode node() {
      return replica.node();
    }
  }
}
