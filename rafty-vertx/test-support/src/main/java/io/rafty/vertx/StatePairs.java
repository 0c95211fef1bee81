package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Records which states of one layer have held at the same time. A bug that needs two conditions at once survives a
 * judge that produces them only separately, and line coverage does not show that gap.
 *
 * <p>Declare the states and the impossible pairs first. After that, any thread may call {@link #observe}.
 *
 * @param <T> the object in which the states are read, such as a node, or a step of a test
 */
public final class StatePairs<T> {

  /** A quick search records nothing, so that it stays fast. */
  private static final boolean IS_RECORDING = Depth.of(0, 1, 1) == 1;
  private static final boolean IS_LONG_SEARCH = Depth.of(0, 0, 1) == 1;

  private final String layer;
  private final List<String> names = new ArrayList<>();
  private final List<Predicate<T>> probes = new ArrayList<>();
  /** The reasons why pairs cannot occur, by the name of the pair. */
  private final Map<String, String> impossible = new TreeMap<>();
  /** The reasons why no seed can provoke pairs that are not known to be impossible, by the name of the pair. */
  private final Map<String, String> unprovoked = new TreeMap<>();
  /** For each state, the bit set of the states that have held together with it. */
  private final AtomicLongArray partners = new AtomicLongArray(Long.SIZE);

  public StatePairs(String layer) {
    this.layer = layer;
  }

  /** Declares a state. The probe should read a flag, phase or threshold of the library, and must change nothing. */
  public StatePairs<T> state(String name, Predicate<T> probe) {
    if (names.contains(name) || names.size() == Long.SIZE) {
      throw new IllegalArgumentException("state '" + name + "' is declared twice, or exceeds the limit of 64 states");
    }
    names.add(name);
    probes.add(probe);
    return this;
  }

  /** Declares that no state of the first list can hold together with a different state of the second list. */
  public StatePairs<T> impossible(String reason, List<String> states, List<String> others) {
    return declare(impossible, reason, states, others);
  }

  /** Like {@link #impossible}, for pairs that a rare race may cause. They are reported as missing, but not required. */
  public StatePairs<T> unprovoked(String reason, List<String> states, List<String> others) {
    return declare(unprovoked, reason, states, others);
  }

  private StatePairs<T> declare(Map<String, String> reasons, String reason, List<String> states, List<String> others) {
    states.forEach(state -> others.stream().filter(other -> !other.equals(state))
      .forEach(other -> reasons.put(pair(indexOf(state), indexOf(other)), reason)));
    return this;
  }

  /** Declares that at most one of these states can hold. */
  public StatePairs<T> exclusive(String reason, String... states) {
    return impossible(reason, List.of(states), List.of(states));
  }

  private int indexOf(String state) {
    if (!names.contains(state)) {
      throw new IllegalArgumentException("state '" + state + "' is not declared: choose from " + names);
    }
    return names.indexOf(state);
  }

  private String pair(int first, int second) {
    return names.get(Math.min(first, second)) + " + " + names.get(Math.max(first, second));
  }

  /** Records the states that hold now. */
  public void observe(T subject) {
    if (!IS_RECORDING) {
      return;
    }
    long holding = 0;
    for (int state = 0; state < probes.size(); state++) {
      holding |= probes.get(state).test(subject) ? 1L << state : 0;
    }
    for (long rest = holding; rest != 0; rest &= rest - 1) {
      int state = Long.numberOfTrailingZeros(rest);
      if ((holding & ~partners.get(state)) != 0) {
        partners.accumulateAndGet(state, holding, (known, seen) -> known | seen);
      }
    }
  }

  /** Selects pairs by whether they have occurred, and by whether they are declared impossible. */
  private List<String> pairs(BiPredicate<Boolean, Boolean> filter) {
    List<String> pairs = new ArrayList<>();
    for (int first = 0; first < names.size(); first++) {
      for (int second = first + 1; second < names.size(); second++) {
        if (filter.test((partners.get(first) >>> second & 1) == 1, impossible.containsKey(pair(first, second)))) {
          pairs.add(pair(first, second));
        }
      }
    }
    return pairs;
  }

  /** The possible pairs that have not occurred. */
  public List<String> missing() {
    return pairs((hasOccurred, isImpossible) -> !hasOccurred && !isImpossible);
  }

  private List<String> required() {
    return missing().stream().filter(pair -> !unprovoked.containsKey(pair)).toList();
  }

  /** True if these two states are a pair that must occur, and has not occurred yet. */
  public boolean isMissing(String state, String other) {
    return required().contains(pair(indexOf(state), indexOf(other)));
  }

  /** The pairs that are declared impossible, but have occurred, each with the reason that was given. */
  public List<String> contradictions() {
    return pairs((hasOccurred, isImpossible) -> hasOccurred && isImpossible).stream()
      .map(pair -> pair + " (" + impossible.get(pair) + ")").toList();
  }

  /**
   * Prints the report, and fails if an impossible pair has occurred. The long search also fails if a pair is missing.
   * Its seeds are random, so it first runs additional seeds while pairs are missing.
   *
   * @param judge runs one seed
   */
  public void check(int maxAdditionalSeeds, LongConsumer judge) {
    if (!IS_RECORDING) {
      return;
    }
    // these seeds lie below the first seed, so that they repeat none of the judge's own seeds
    for (int run = 1; IS_LONG_SEARCH && run <= maxAdditionalSeeds && !required().isEmpty(); run++) {
      judge.accept(Depth.firstSeed() - run);
    }
    System.out.println(this);
    assertEquals(List.of(), contradictions(), "impossible pairs of states have occurred in " + layer);
    if (IS_LONG_SEARCH) {
      assertEquals(List.of(), required(), "pairs of states never occurred in " + layer
        + ": extend the workload or the faults, or declare why a pair is impossible");
    }
  }

  /** The numbers of pairs, and a line for each missing pair. */
  @Override
  public String toString() {
    int possible = pairs((hasOccurred, isImpossible) -> !isImpossible).size();
    List<String> missing = missing();
    StringBuilder report = new StringBuilder("Pairs of states in " + layer + ": " + (possible - missing.size()) + " of "
      + possible + " reached (" + names.size() + " states, " + impossible.size() + " impossible pairs)");
    missing.forEach(pair -> report.append("\n  missing: ").append(pair)
      .append(unprovoked.containsKey(pair) ? " (not required: " + unprovoked.get(pair) + ")" : ""));
    return report.toString();
  }
}
