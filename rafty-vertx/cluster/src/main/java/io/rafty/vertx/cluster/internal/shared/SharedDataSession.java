package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.cluster.internal.group.Self;
import io.rafty.vertx.shared.RaftSharedData;
import io.rafty.vertx.shared.SharedDataOptions;
import io.vertx.core.Future;

/**
 * This node's use of one history of shared data. Its lease, and with that its locks, pass from one replica to the next.
 */
final class SharedDataSession {

  /** More than a cluster can use, and few enough that tokens stay exact in JavaScript. */
  private static final long TOKENS_PER_MILLI = 1000;

  /** Wall clocks may differ by this many milliseconds, and a node still knows that a gap is recent. */
  private static final long MAX_CLOCK_SKEW_MILLIS = 60_000;

  private final Self self;
  private final ClusterId cluster;
  private final Runnable opened;
  private final RaftSharedData data;
  private final long locksFrom;
  private Replica<?> replica;
  private Future<Void> raised;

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
    this.raised = raiseTokens();
    long lease = options.getLeaseMillis();
    this.locksFrom = self.host().env().now() + cluster.gap()
      .map(gap -> Math.min(lease, gap + lease + MAX_CLOCK_SKEW_MILLIS - self.host().wallClock())).orElse(0L);
  }

  /** The milliseconds until locks have run out that were granted or renewed in entries which are missing. */
  long locksBarredFor() {
    return Math.max(0, locksFrom - self.host().env().now());
  }

  RaftSharedData data() {
    return data;
  }

  ClusterId cluster() {
    return cluster;
  }

  boolean usable() {
    return raised.succeeded()
      && (replica.hasMajority() || (replica.hadMajorityLately() && replica.node().state().leaderId().isPresent()));
  }

  /**
   * Moves to a replica if its log has all that was acknowledged so far. Under {@code WAIT}, each log of the same origin
   * has, unless there is a gap between them; so the lease is renewed while a new replica still copies. Under {@code
   * CONTINUE}, only the same cluster has.
   */
  boolean moveTo(Replica<?> next, ClusterId its) {
    boolean continues = self.continues() ? next.cluster().equals(cluster)
      : its.origin().equals(cluster.origin()) && its.gap().equals(cluster.gap());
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
}
