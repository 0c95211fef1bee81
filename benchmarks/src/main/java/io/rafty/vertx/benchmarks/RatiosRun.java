package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.features.Clusters;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.machine.Machine;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.machine.Usage;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.RatioTable;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Compares the features with their yardsticks, and with the baseline if there is one. Unlike in {@link Compare}, the
 * JVMs of a run warm up only once, and then rows and JVMs take turns every few seconds. That is quicker, and a drift in
 * the machine's speed hits all alike.
 */
final class RatiosRun {

  /** The subject of a JVM that measures rows. */
  static final String SUBJECT = "ratios";

  /** In percent of a core. A compiler that has work gets at least a quarter of a core, even beside a full load. */
  private static final double NEARLY_IDLE = 10;

  private record Side(String name, LoadSession session) implements AutoCloseable {

    @Override
    public void close() {
      session.close();
    }
  }

  /** About one second of a warm-up. */
  interface Slice {

    Sample measure() throws InterruptedException;
  }

  private final List<RatioRow> rows;
  private final int runs;
  private final int rounds;
  private final int warmUp;
  private final int seconds;
  private final Optional<Baseline> baseline;

  RatiosRun(Choices choices) throws IOException {
    rows = RatioRow.chosen(choices);
    runs = choices.number("runs", 1, 1);
    rounds = choices.number("rounds", 3, 1);
    warmUp = choices.number("warm-up", 60, 0);
    seconds = choices.number("seconds", 2, 1);
    baseline = SubjectParser.baseline(choices);
    choices.check();
  }

  /** Called in the JVM of {@link #SUBJECT}: measures the row that a step names. */
  static Load rowsIn(Path folder) {
    Clusters clusters = new Clusters(folder);
    return step -> {
      Load load = RatioRow.named(step.name()).source().in(clusters);
      double compiled = Usage.compilerSeconds();
      long begin = System.nanoTime();
      Sample sample = load.measure(step);
      double elapsed = (System.nanoTime() - begin) / 1e9;
      return sample.with(Metric.COMPILING, 100 * (Usage.compilerSeconds() - compiled) / elapsed);
    };
  }

  /** Prints each measurement, and after each run the table of all runs so far. Returns false after any failure. */
  boolean run(List<String> arguments) throws IOException, InterruptedException {
    System.out.println(Machine.look(arguments).text());
    baseline.map(Baseline::note).ifPresent(System.out::println);
    List<Results> finished = new ArrayList<>();
    for (int run = 0; run < runs; run++) {
      Results results = new Results();
      for (List<RatioRow> ofJvm : RatioRow.BY_JVM) {
        if (ofJvm.stream().anyMatch(rows::contains)) {
          measureInNewJvms(ofJvm, run, results);
        }
      }
      finished.add(results);
      System.out.print("\n" + new RatioTable(finished).markdown(rows.stream().map(RatioRow::line).toList()));
    }
    return finished.stream().allMatch(Results::isComplete);
  }

  private void measureInNewJvms(List<RatioRow> ofJvm, int run, Results results)
    throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.create(); Side ours = start(Contender.OURS, Subject.of(SUBJECT), scratch)) {
      if (baseline.isEmpty()) {
        measure(ofJvm, List.of(ours), results);
        return;
      }
      try (Side old = start(Baseline.NAME, baseline.get().subject(SUBJECT + Baseline.SUFFIX), scratch)) {
        measure(ofJvm, Compare.inTurn(List.of(ours, old), run), results);
      }
    }
  }

  private static Side start(String name, Subject subject, Scratch scratch) throws IOException {
    return new Side(name, new LoadSession(subject, LibraryParts.onDisk(scratch.path().resolve(name)), List.of()));
  }

  private void measure(List<RatioRow> ofJvm, List<Side> sides, Results results) throws InterruptedException {
    List<RatioRow> chosen = ofJvm.stream().filter(rows::contains).toList();
    // Each row warms up twice, because the later rows make the JVM discard code that it has compiled for earlier rows.
    List<RatioRow> warming = Stream.concat(Stream.concat(Stream.of(ofJvm.getFirst()), chosen.stream()).distinct(),
      chosen.stream()).toList();
    for (Side side : sides) {
      for (RatioRow row : warming) {
        warm(warmUp, () -> {
          Sample sample = side.session().measure(new Step(row.name(), row.work(), 0, 1, 0), false);
          results.add(side.name(), row.name() + Names.WARMING, sample);
          return sample;
        });
      }
    }
    for (int round = 0; round < rounds; round++) {
      for (RatioRow row : chosen) {
        Step step = new Step(row.name(), row.work(), 0, seconds, 0);
        for (Side side : Compare.inTurn(sides, round)) {
          results.add(side.name(), row.name(), side.session().measure(step, row.metric() == Metric.HEAP));
        }
      }
    }
  }

  /**
   * Repeats a slice until the JIT compilers are nearly idle during it, or until it fails. Where the system does not
   * show the time of the compilers, only the limit ends the warm-up.
   */
  static void warm(int limitSeconds, Slice slice) throws InterruptedException {
    long begin = System.nanoTime();
    while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(limitSeconds)) {
      Sample sample = slice.measure();
      if (sample.equals(Sample.FAILED) || sample.get(Metric.COMPILING) < NEARLY_IDLE) {
        return;
      }
    }
  }
}
