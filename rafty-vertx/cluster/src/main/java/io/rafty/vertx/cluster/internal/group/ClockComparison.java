package io.rafty.vertx.cluster.internal.group;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The wall clocks of this node and others at one moment, in milliseconds since 1970.
 *
 * @param others the clocks of the other nodes, by address
 */
record ClockComparison(long own, Map<String, Long> others) {

  /** Two clocks agree if they differ by no more than this. */
  static final long TOLERANCE_MILLIS = 60_000;

  static boolean agree(long one, long other) {
    return Math.abs(one - other) <= TOLERANCE_MILLIS;
  }

  long earliest() {
    return sorted().get(0);
  }

  /** The median of all clocks. If their number is even, this is the earlier of the two middle clocks. */
  long lowerMedian() {
    return sorted().get(others.size() / 2);
  }

  /** The median of all clocks. If their number is even, this is the later of the two middle clocks. */
  long upperMedian() {
    return sorted().get((others.size() + 1) / 2);
  }

  /** True if more than half of the clocks, and at least two, agree with this time. */
  boolean majorityAgreesWith(long time) {
    long agreeing = sorted().stream().filter(clock -> agree(clock, time)).count();
    return agreeing >= 2 && 2 * agreeing > others.size() + 1;
  }

  private List<Long> sorted() {
    return Stream.concat(Stream.of(own), others.values().stream()).sorted().toList();
  }
}
