package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.group.ClusterId;
import io.rafty.vertx.cluster.internal.group.Self;
import java.util.Optional;

/**
 * The time after a gap in the log during which this node grants no lock, because the lost entries may have granted or
 * renewed the same lock. A needless pause costs one lease period, but a missing pause gives a lock two holders.
 */
final class LockPause {

  /** The wall clock skew up to which a node still recognizes a gap in the log as recent. */
  private static final long MAX_CLOCK_SKEW_MILLIS = 60_000;

  private final Self self;
  /** The cluster of the previous session. */
  private Optional<ClusterId> previous = Optional.empty();
  private long until;

  LockPause(Self self) {
    this.self = self;
    this.until = self.host().env().now();
  }

  /** Called when a session with that cluster begins. */
  void begin(ClusterId cluster) {
    cluster.gap().ifPresent(gap -> until = Math.max(until, self.host().env().now() + millisAfter(gap)));
    previous = Optional.of(cluster);
  }

  /**
   * Returns how long the pause after a gap lasts. A node that used the data before the gap pauses for a whole lease,
   * without reading a clock. Any other node computes the gap's age from the earliest clock that it knows, because the
   * gap's timestamp may have come from that clock.
   */
  private long millisAfter(long gap) {
    long lease = self.options().getSharedData().getLeaseMillis();
    return previous.filter(before -> !before.gap().equals(Optional.of(gap))).isPresent() ? lease
      : Math.min(lease, gap + lease + MAX_CLOCK_SKEW_MILLIS - self.clocks().earliest());
  }

  long remainingMillis() {
    return Math.max(0, until - self.host().env().now());
  }
}
