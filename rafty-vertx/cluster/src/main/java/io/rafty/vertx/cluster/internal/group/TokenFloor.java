package io.rafty.vertx.cluster.internal.group;

import java.util.Optional;

/**
 * Chooses the time to which this node raises the fencing tokens. A time that is too early can make tokens decrease now.
 * A time that is too late makes them decrease after the next full outage.
 *
 * <p>The <i>token time</i> is the latest floor that this node has chosen or heard of, plus most of the time that has
 * elapsed since. It advances faster than the tokens, but more slowly than a correct clock, so it matters only if clocks
 * are wrong. It survives as long as any node is running, even if the log loses entries.
 *
 * <p>A node that has lost contact with all others uses the clocks that it heard last. It uses its own clock if it has
 * not heard any other node since it started, or since its clock last jumped.
 */
public final class TokenFloor {

  /** The token time advances at this fraction of the monotonic clock's rate, which leaves room for drift. */
  private static final double RATE = 0.9;

  /**
   * A time for the floor, in milliseconds since 1970.
   *
   * @param belowOwnClock true if this node's clock is far ahead of that time
   */
  public record Choice(long time, boolean belowOwnClock) {
  }

  private record Anchor(long time, long monotonic) {
  }

  private final Self self;
  private Optional<Anchor> anchor = Optional.empty();

  TokenFloor(Self self) {
    this.self = self;
  }

  /**
   * Chooses this node's clock if it agrees with the median of all clocks, and otherwise the median; but never less than
   * the token time. With an even number of clocks, the lower median is enough if there is a token time. Without a token
   * time, the upper median is used, since only that is sure to exceed the tokens of earlier clusters.
   */
  public Choice choose() {
    ClockComparison clocks = self.clocks().compareWithLastHeard();
    long median = anchor.isPresent() ? clocks.lowerMedian() : clocks.upperMedian();
    long time = advanceTo(ClockComparison.agree(clocks.own(), median) ? clocks.own() : median);
    return new Choice(time, clocks.own() - time > ClockComparison.TOLERANCE_MILLIS);
  }

  /** True if a majority of the clocks, and not only this node's own, agrees with this node's clock. */
  public boolean isOwnClockConfirmed() {
    ClockComparison clocks = self.clocks().compare();
    return clocks.majorityAgreesWith(clocks.own());
  }

  public ClockReport report() {
    return new ClockReport(self.host().wallClock(), tokenTime());
  }

  /** Advances the token time to at least the given time, and returns the token time. */
  long advanceTo(long time) {
    return tokenTime().filter(current -> current >= time).orElseGet(() -> {
      anchor = Optional.of(new Anchor(time, self.host().env().now()));
      return time;
    });
  }

  private Optional<Long> tokenTime() {
    return anchor.map(last -> last.time + (long) (RATE * (self.host().env().now() - last.monotonic)));
  }
}
