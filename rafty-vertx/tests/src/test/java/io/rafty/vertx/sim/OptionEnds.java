package io.rafty.vertx.sim;

import io.rafty.vertx.RaftOptions;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A random choice of options, each at the minimum or maximum of its allowed range. The ranges come from the validation,
 * so new options are included without a change to this class.
 *
 * @param values the values, by the option names that the manual uses
 */
public record OptionEnds(SortedMap<String, Number> values) {

  static final OptionEnds NONE = new OptionEnds(new TreeMap<>());

  private static final String SNAPSHOTS = "snapshots";
  private static final Pattern RANGE = Pattern.compile("allowed: (\\d+) to ([\\d.]+)$");
  /** The timer options, whose allowed ranges depend on each other. */
  private static final Set<String> TIMERS = Set.of("heartbeatInterval", "minElectionTimeout", "maxElectionTimeout");
  /** These options use a separate random generator, so that recorded seeds keep their values for the other options. */
  private static final List<String> ADDED = List.of("removeUnreachableAfter", "snapshots.interval");
  /** The range of this option depends on sessionTimeout, so {@link SimRun} chooses it as a feature. */
  private static final String ERASURE = "eraseWithin";
  /**
   * Limits the file size, because files are allocated in full when they are created, and simulated files are in memory.
   */
  private static final long LARGEST_FILE = 1 << 18;
  private static final SortedMap<String, Range> RANGES = ranges();

  private record Range(Number min, Number max) {

    /** Returns the minimum. If the minimum is 0, sometimes returns 1, because 0 often switches a feature off. */
    Number low(RandomGenerator random) {
      return min.equals(0L) && max instanceof Long && random.nextBoolean() ? 1 : min;
    }
  }

  private static SortedMap<String, Range> ranges() {
    JsonObject defaults = new RaftOptions().toJson();
    SortedMap<String, Object> all = new TreeMap<>(defaults.getMap());
    defaults.getJsonObject(SNAPSHOTS).forEach(each -> all.put(SNAPSHOTS + "." + each.getKey(), each.getValue()));
    SortedMap<String, Range> ranges = new TreeMap<>();
    all.forEach((name, value) -> {
      if (value instanceof Number && !name.equals(ERASURE)) {
        ranges.put(name, rangeOf(name));
      }
    });
    ranges.put("segmentBytes", new Range(ranges.get("segmentBytes").min, LARGEST_FILE));
    return ranges;
  }

  private static Range rangeOf(String name) {
    try {
      new OptionEnds(new TreeMap<>(Map.of(name, -2))).applyTo(new RaftOptions().setNodeId("1")).validate();
    } catch (IllegalArgumentException refused) {
      Matcher range = RANGE.matcher(refused.getMessage());
      if (range.find()) {
        return new Range(number(range.group(1)), number(range.group(2)));
      }
    }
    throw new AssertionError("option '" + name + "' names no range");
  }

  private static Number number(String text) {
    return text.contains(".") ? (Number) Double.valueOf(text) : (Number) Long.valueOf(text);
  }

  /**
   * Sets about a third of the options to their minimum or maximum. The timer options and the options in {@code kept}
   * are left alone.
   */
  public static OptionEnds draw(RandomGenerator random, Set<String> kept) {
    SortedMap<String, Number> values = new TreeMap<>();
    RANGES.keySet().stream().filter(name -> !kept.contains(name) && !TIMERS.contains(name) && !ADDED.contains(name))
      .forEach(name -> draw(random, name, values));
    RandomGenerator apart = new SplittableRandom(values.hashCode());
    ADDED.stream().filter(name -> !kept.contains(name)).forEach(name -> draw(apart, name, values));
    return new OptionEnds(values);
  }

  private static void draw(RandomGenerator random, String name, Map<String, Number> values) {
    if (random.nextInt(3) == 0) {
      values.put(name, random.nextBoolean() ? RANGES.get(name).max : RANGES.get(name).low(random));
    }
  }

  /**
   * Adds timer options, with values up to the limits of their ranges. To keep the simulation fast, an election timeout
   * spans at most 300 heartbeats, and snapshots are not throttled if heartbeats are frequent.
   */
  public OptionEnds withTimers(RandomGenerator random) {
    Range range = RANGES.get("minElectionTimeout");
    long usual = RaftOptions.DEFAULT_MIN_ELECTION_TIMEOUT;
    long shortest = pick(random, range.min.longValue(), usual, usual, range.max.longValue());
    SortedMap<String, Number> more = new TreeMap<>(values);
    more.put("minElectionTimeout", shortest);
    more.put("maxElectionTimeout", pick(random, shortest * 3 / 2, shortest * 2, shortest * 6));
    more.put("heartbeatInterval", pick(random, Math.max(1, shortest / 50), shortest / 5, shortest / 2));
    if (more.get("heartbeatInterval").longValue() < RaftOptions.DEFAULT_HEARTBEAT_INTERVAL) {
      more.remove("snapshots.maxBytesPerSecond");
    }
    return new OptionEnds(more);
  }

  private static long pick(RandomGenerator random, long... choices) {
    return choices[random.nextInt(choices.length)];
  }

  public RaftOptions applyTo(RaftOptions options) {
    if (values.isEmpty()) {
      return options;
    }
    JsonObject json = options.toJson();
    values.forEach((name, value) -> (name.startsWith(SNAPSHOTS) ? json.getJsonObject(SNAPSHOTS) : json)
      .put(name.substring(name.indexOf('.') + 1), value));
    return new RaftOptions(json);
  }
}
