package io.rafty.vertx.cluster.internal.group;

import io.rafty.vertx.internal.node.Env;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports nodes whose wall clocks are far from those of the others. */
public final class ClockWarning {

  private static final int MAX_NAMED_NODES = 5;

  /** The minimum time between two log lines, so that a clock at the edge of the tolerance cannot flood the log. */
  private static final long LOG_INTERVAL_MILLIS = 60_000;

  private static final String ADVICE = ". Check the clocks, and synchronize them, for example with NTP. If fencing"
    + " tokens were taken from a clock that is ahead, they can decrease after a full outage: see 'Wrong clocks' in the"
    + " manual";

  private final Self self;
  private Set<String> logged = Set.of();
  private long nextLog = Long.MIN_VALUE;

  public ClockWarning(Self self) {
    this.self = self;
  }

  /** Logs when the set of nodes with deviating clocks has changed. */
  public void tick() {
    long now = self.host().env().now();
    if (now < nextLog) {
      return;
    }
    ClockComparison clocks = self.clocks().compare();
    Set<String> deviating = deviations(clocks).keySet();
    if (!deviating.equals(logged)) {
      logged = deviating;
      nextLog = now + LOG_INTERVAL_MILLIS;
      self.host().log(deviating.isEmpty() ? Env.Level.INFO : Env.Level.WARNING,
        text(clocks).orElse("the clocks of the nodes that respond no longer disagree"));
    }
  }

  /** The warning with its advice; empty if the clocks agree. */
  public Optional<String> current() {
    return text(self.clocks().compare());
  }

  private Optional<String> text(ClockComparison clocks) {
    Map<String, Long> deviations = deviations(clocks);
    if (deviations.isEmpty()) {
      return Optional.empty();
    }
    if (!clocks.majorityAgreesWith(clocks.lowerMedian())) {
      Map<String, Long> all = byAddress(clocks);
      Map.Entry<String, Long> latest = Collections.max(all.entrySet(), Map.Entry.comparingByValue());
      Map.Entry<String, Long> earliest = Collections.min(all.entrySet(), Map.Entry.comparingByValue());
      return Optional.of(describe(latest.getKey(), latest.getValue() - earliest.getValue()) + " the clock of the node"
        + " at " + earliest.getKey() + ", and no majority of the nodes agrees on the time" + ADVICE);
    }
    int unnamed = deviations.size() - MAX_NAMED_NODES;
    return Optional.of(deviations.entrySet().stream().limit(MAX_NAMED_NODES)
      .map(node -> describe(node.getKey(), node.getValue()) + " the clocks of most nodes")
      .collect(Collectors.joining("; ")) + (unnamed > 0 ? "; and " + unnamed + " more" : "") + ADVICE);
  }

  /** Returns the clocks that disagree with the median, by address, each with the milliseconds by which it is ahead. */
  private Map<String, Long> deviations(ClockComparison clocks) {
    long median = clocks.lowerMedian();
    Map<String, Long> deviations = byAddress(clocks);
    deviations.values().removeIf(clock -> ClockComparison.agree(clock, median));
    deviations.replaceAll((address, clock) -> clock - median);
    return deviations;
  }

  private Map<String, Long> byAddress(ClockComparison clocks) {
    Map<String, Long> all = new TreeMap<>(clocks.others());
    all.put(self.address(), clocks.own());
    return all;
  }

  private static String describe(String address, long millisAhead) {
    Duration distance = Duration.ofMillis(Math.abs(millisAhead));
    String amount = distance.toDays() >= 2 ? distance.toDays() + " days"
      : distance.toHours() >= 2 ? distance.toHours() + " hours"
      : distance.toMinutes() >= 2 ? distance.toMinutes() + " minutes" : distance.toSeconds() + " seconds";
    return "the clock of the node at " + address + " is " + amount + (millisAhead > 0 ? " ahead of" : " behind");
  }
}
