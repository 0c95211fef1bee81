package io.rafty.vertx.scenario.faults;

import io.rafty.vertx.sim.Coverage;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.SimRun;
import io.rafty.vertx.sim.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs many seeds on all cores: a fixed number, or until a condition holds. Prints progress and every failure, and
 * continues after a failure, up to a limit.
 */
public final class Batch {

  private static final int MAX_FAILURES = 100;
  private static final long PROGRESS_NANOS = 10_000_000_000L;

  private final List<Long> first;
  private final long from;
  private final long maxSeeds;
  private final Predicate<Batch> enough;
  private final Supplier<Plant> plants;
  private final ConcurrentSkipListMap<Long, Violation> failures = new ConcurrentSkipListMap<>();
  private final Map<Long, Set<String>> happened = new ConcurrentSkipListMap<>();
  private final AtomicLong started = new AtomicLong();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong reportedTurn = new AtomicLong();
  private long begin;

  /** Runs {@code count} seeds beginning with {@code from}, each with its own plant. */
  public Batch(long from, long count, Supplier<Plant> plants) {
    this(List.of(), from, count, batch -> false, plants);
  }

  /** Runs the given seeds first, and then others until {@code enough} holds. */
  Batch(List<Long> first, long from, Predicate<Batch> enough, Supplier<Plant> plants) {
    this(first, from, Long.MAX_VALUE, enough, plants);
  }

  private Batch(List<Long> first, long from, long maxSeeds, Predicate<Batch> enough, Supplier<Plant> plants) {
    this.first = first;
    this.from = from;
    this.maxSeeds = maxSeeds;
    this.enough = enough;
    this.plants = plants;
  }

  /** Runs the seeds, and returns the events of all runs. */
  public Coverage run() {
    begin = System.nanoTime();
    return IntStream.range(0, Runtime.getRuntime().availableProcessors()).parallel().mapToObj(core -> runOnOneCore())
      .reduce(new Coverage(), Coverage::plus);
  }

  /** Runs seeds on one core. */
  private Coverage runOnOneCore() {
    Coverage coverage = new Coverage();
    while (failures.size() < MAX_FAILURES && !enough.test(this)) {
      long number = started.getAndIncrement();
      if (number >= maxSeeds) {
        return coverage;
      }
      long seed = number < first.size() ? first.get((int) number) : from + number - first.size();
      SimRun run = new SimRun(seed, plants.get());
      SeedReport.violation(run).ifPresent(violation -> {
        failures.put(seed, violation);
        System.out.println(line(seed, violation));
      });
      happened.put(seed, Set.copyOf(run.cluster().coverage().names()));
      coverage = coverage.plus(run.cluster().coverage());
      progress(done.incrementAndGet());
    }
    return coverage;
  }

  private void progress(long finished) {
    long nanos = System.nanoTime() - begin;
    long turn = nanos / PROGRESS_NANOS;
    long before = reportedTurn.get();
    if (turn > before && reportedTurn.compareAndSet(before, turn)) {
      System.out.printf("%d seeds, %.1f a second, %d failed%n", finished, finished * 1e9 / nanos, failures.size());
    }
  }

  /** The given events that have not happened in any run so far. */
  Set<String> missed(Collection<String> events) {
    Set<String> missed = new TreeSet<>(events);
    happened.values().forEach(missed::removeAll);
    return missed;
  }

  /** A few seeds that together cover all of the given events that have happened. */
  List<Long> richest(Collection<String> events) {
    Set<String> uncovered = new TreeSet<>(events);
    uncovered.removeAll(missed(events));
    List<Long> chosen = new ArrayList<>();
    while (!uncovered.isEmpty()) {
      long best = Collections.max(happened.keySet(), Comparator.comparingLong(seed ->
        uncovered.stream().filter(happened.get(seed)::contains).count()));
      chosen.add(best);
      uncovered.removeAll(happened.get(best));
    }
    return chosen;
  }

  /** The violations, by seed. */
  public Map<Long, Violation> failures() {
    return new TreeMap<>(failures);
  }

  /** How many seeds were run: fewer than requested if too many failed. */
  public long done() {
    return done.get();
  }

  /** All failures, one line each. */
  public String list() {
    return failures.entrySet().stream().map(failed -> line(failed.getKey(), failed.getValue()))
      .collect(Collectors.joining("\n"));
  }

  private static String line(long seed, Violation violation) {
    return "seed " + seed + ": " + violation.getMessage().lines().findFirst().orElse("");
  }
}
