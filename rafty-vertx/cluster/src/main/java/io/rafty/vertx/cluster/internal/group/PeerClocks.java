package io.rafty.vertx.cluster.internal.group;

import io.vertx.core.Future;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the clocks of other nodes from their responses to roll calls and long polls. It sends no requests of its own:
 * a node has called the others before it bootstraps or joins a group, and polls all listed nodes from then on.
 */
public final class PeerClocks {

  /** A moment by this node's monotonic clock and by its wall clock. */
  private record Moment(long monotonic, long wall) {

    /** True if the wall clock was set, or the machine was suspended, since the earlier moment. */
    boolean hasJumpedSince(Moment earlier) {
      return !ClockComparison.agree(wall - earlier.wall, monotonic - earlier.monotonic);
    }
  }

  private record Reading(String nodeId, long wallClock, Moment received) {
  }

  private final Self self;
  /** The latest clock reading of each node, by the node's address. */
  private final Map<String, Reading> readings = new TreeMap<>();

  PeerClocks(Self self) {
    this.self = self;
  }

  /** Reads the clock from the response to a request that has just been sent. */
  public Future<RollCallResponse> observe(String address, Future<RollCallResponse> response) {
    Moment sent = now();
    return response.andThen((there, failure) -> {
      if (failure == null && !there.nodeId().equals(self.id()) && there.reasonToIgnore(self.options()).isEmpty()) {
        there.clock().filter(ClockReport::isInRange).ifPresent(report -> record(address, there.nodeId(), report, sent));
      }
    });
  }

  private void record(String address, String nodeId, ClockReport report, Moment sent) {
    Moment now = now();
    report.tokenTime().ifPresent(self.tokenFloor()::advanceTo);
    // After a pause of this process, the response is old, and would look like a clock that is behind.
    if (isCurrent(sent, now, ClockComparison.TOLERANCE_MILLIS / 2)) {
      // A node may respond at several addresses, but its clock must count only once.
      readings.values().removeIf(earlier -> earlier.nodeId.equals(nodeId));
      readings.values().removeIf(earlier -> !isCurrent(earlier.received, now, maxAge()));
      readings.put(address, new Reading(nodeId, report.wallClock(), now));
    }
  }

  /** The clocks of the nodes that have responded lately. */
  ClockComparison compare() {
    return compare(maxAge());
  }

  /** Like {@link #compare()}, but if no node has responded lately, uses the last readings regardless of their age. */
  ClockComparison compareWithLastHeard() {
    ClockComparison current = compare();
    return current.others().isEmpty() ? compare(Long.MAX_VALUE) : current;
  }

  /** The earliest of this node's clock and the clocks of {@link #compareWithLastHeard()}. */
  public long earliest() {
    return compareWithLastHeard().earliest();
  }

  private ClockComparison compare(long maxAge) {
    Moment now = now();
    Map<String, Long> others = new TreeMap<>();
    readings.forEach((address, reading) -> {
      if (isCurrent(reading.received, now, maxAge)) {
        others.put(address, reading.wallClock + now.monotonic - reading.received.monotonic);
      }
    });
    return new ClockComparison(now.wall, others);
  }

  /** The age up to which a reading counts as current. A node responds to about four long polls in this time. */
  private long maxAge() {
    return 2 * self.timing().nodeTimeout();
  }

  private static boolean isCurrent(Moment earlier, Moment now, long maxAge) {
    return now.monotonic - earlier.monotonic <= maxAge && !now.hasJumpedSince(earlier);
  }

  private Moment now() {
    return new Moment(self.host().env().now(), self.host().wallClock());
  }
}
