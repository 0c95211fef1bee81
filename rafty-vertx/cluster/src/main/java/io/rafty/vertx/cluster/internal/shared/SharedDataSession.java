package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.cluster.internal.group.TokenFloor;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.internal.jobs.JobSession;
import io.vertx.core.Future;

/**
 * This node's session with one history of shared data. The session's lease, and with it the locks, survive the
 * replacement of the local replica.
 */
final class SharedDataSession {

  /**
   * The fencing tokens per millisecond of the clock. This is more than a cluster can use, but few enough that tokens
   * stay exact as JavaScript numbers.
   */
  private static final long TOKENS_PER_MILLI = 1000;

  private final Self self;
  private final ClusterId cluster;
  private final Runnable opened;
  private final RaftSharedData data;
  private final JobSession jobs;
  private Replica<?> replica;
  private Future<Void> tokensRaised;
  /** True while the tokens may be far below this node's clock, because other clocks have disagreed with it. */
  private boolean belowOwnClock;
  /**
   * The value of {@code FolderGuard.losersSeen()} when the tokens were last raised. If that value changes, they are
   * raised again, because a node that started later on the other side of a fork may have granted larger tokens.
   */
  private int losersAtRaise;
  private Future<Void> lateRaise = Future.succeededFuture();

  /** {@code opened} is called when the data has become usable. */
  SharedDataSession(Self self, Replica<?> first, Runnable opened) {
    this.self = self;
    this.cluster = first.cluster();
    this.opened = opened;
    this.replica = first;
    SharedDataOptions options = new SharedDataOptions(self.options().getSharedData());
    if (options.getHolderName().isEmpty()) {
      options.setHolderName(self.id() + " at " + self.address());
    }
    this.data = RaftSharedData.acrossNodes(self.host().env(), () -> replica.node(), options);
    this.jobs = new JobSession(self.host().env(), () -> replica.node(), options, true);
    this.tokensRaised = open();
  }

  RaftSharedData data() {
    return data;
  }

  JobSession jobs() {
    return jobs;
  }

  /** Releases the locks, except those of running jobs, which are left to expire. */
  Future<Void> close() {
    jobs.close();
    return data.close();
  }

  ClusterId cluster() {
    return cluster;
  }

  boolean usable() {
    return tokensRaised.succeeded()
      && (replica.hasMajority() || (replica.hadMajorityLately() && replica.node().state().leaderId().isPresent()));
  }

  /**
   * Switches to another replica if its log has everything that was acknowledged so far. With {@code WAIT}, that is true
   * of every log of the same origin, unless there is a gap between the two, so the lease is renewed while a new replica
   * is still catching up. With {@code CONTINUE}, it is true only within the same cluster.
   */
  boolean moveTo(Replica<?> next, ClusterId nextCluster) {
    boolean continues = self.continues() ? next.cluster().equals(cluster)
      : nextCluster.origin().equals(cluster.origin()) && nextCluster.gap().equals(cluster.gap());
    replica = continues ? next : replica;
    return continues;
  }

  boolean isAt(Replica<?> other) {
    return replica.equals(other);
  }

  void tick() {
    tokensRaised = tokensRaised.failed() ? open() : tokensRaised;
    // Raise the tokens again if, for example, this node's clock has turned out to be right and the other clocks wrong.
    // The data stays usable meanwhile.
    boolean due = lateRaise.failed() || (belowOwnClock && self.tokenFloor().isOwnClockConfirmed())
      || losersAtRaise != self.folder().losersSeen();
    if (due && tokensRaised.succeeded() && lateRaise.isComplete()) {
      lateRaise = raiseTokens();
    }
  }

  private Future<Void> open() {
    return raiseTokens().onSuccess(done -> self.host().env().execute(opened));
  }

  /**
   * Raises the fencing tokens to the time of day. An external database remembers the tokens of earlier clusters, from
   * before a full outage or from the other side of a partition, and would otherwise reject all lock holders.
   */
  private Future<Void> raiseTokens() {
    TokenFloor.Choice floor = self.tokenFloor().choose();
    belowOwnClock = floor.belowOwnClock();
    losersAtRaise = self.folder().losersSeen();
    return data.raiseTokens(floor.time() * TOKENS_PER_MILLI);
  }
}
