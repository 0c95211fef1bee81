package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.load.Work.Kind;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Results;
import io.rafty.vertx.benchmarks.report.Spread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The part of the comparison in which all three servers get commands and linearizable reads. */
record AllServersPart(Timing timing, Results results) {

  /** Measures one round of a library, unless it lacks these requests. */
  void measure(Subject library) throws IOException, InterruptedException {
    if (!Contender.does(library.name(), Kind.READ_AT_ALL)) {
      return;
    }
    if (library.name().equals(Contender.JGROUPS)) {
      results.note(Names.WEAKER_READS);
    }
    List<Step> steps = Stream.of(byCallers(Names.ALL_SERVERS, Kind.WRITE_AT_ALL, timing.warmUp()),
      byCallers(Names.READS_ON_ALL_SERVERS, Kind.READ_AT_ALL, timing.cold()),
      byCallers(Names.READS_ON_THE_LEADER, Kind.READ, 1)).flatMap(List::stream).toList();
    List<List<Sample>> bySettings = new ArrayList<>();
    for (Subject settings : library.settingsForForwarding()) {
      bySettings.add(samples(settings, steps));
    }
    for (int step = 0; step < steps.size(); step++) {
      results.add(library.name(), steps.get(step).name(), best(bySettings, step));
    }
  }

  /** The load with the most callers comes first, and warms up for that many seconds. */
  private List<Step> byCallers(String load, Kind kind, int warmUp) {
    List<Step> steps = new ArrayList<>();
    for (int callers : Names.FEW_TO_MANY_CALLERS.reversed()) {
      steps.add(new Step(Names.callers(load, callers), Work.of(kind, callers), steps.isEmpty() ? warmUp : 1,
        timing.seconds(), 0));
    }
    return steps;
  }

  private static List<Sample> samples(Subject subject, List<Step> steps) throws IOException, InterruptedException {
    List<Sample> samples = new ArrayList<>();
    try (Scratch scratch = Scratch.create();
      LoadSession session = new LoadSession(subject, LibraryParts.onDisk(scratch.path()), List.of())) {
      for (Step step : steps) {
        Sample sample = session.measure(step, false);
        System.out.println("    " + subject.name() + " | " + step.name() + " | "
          + Spread.number(sample.get(Metric.PER_SECOND)) + " per second with the JVM options " + subject.jvm());
        samples.add(sample);
      }
    }
    return samples;
  }

  /**
   * Returns the sample of a step with the highest throughput. If any settings have failed, the step fails, because the
   * library might have done better.
   */
  static Sample best(List<List<Sample>> bySettings, int step) {
    List<Sample> samples = bySettings.stream().map(all -> all.get(step)).toList();
    return samples.contains(Sample.FAILED) ? Sample.FAILED
      : samples.stream().max(Comparator.comparingDouble(sample -> sample.get(Metric.PER_SECOND))).orElseThrow();
  }
}
