package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.load.Step;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.machine.Machine;
import io.rafty.vertx.benchmarks.machine.Scratch;
import io.rafty.vertx.benchmarks.report.Names;
import io.rafty.vertx.benchmarks.report.Report;
import io.rafty.vertx.benchmarks.report.Results;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the services and the raw node with the baseline. Unlike in {@link Compare}, both JVMs warm up only once, and
 * then take turns every few seconds. That is quicker, and a drift in the machine's speed hits both alike.
 */
final class RatiosRun {

  private record Side(String name, LoadSession session) {
  }

  private final Results results = new Results();
  private final List<RatioRow> rows;
  private final int rounds;
  private final int warmUp;
  private final int seconds;
  private final Baseline baseline;
  private boolean failed;

  RatiosRun(Choices choices) throws IOException {
    rows = RatioRow.chosen(choices);
    rounds = choices.number("rounds", 5, 1);
    warmUp = choices.number("warm-up", 30, 1);
    seconds = choices.number("seconds", 2, 1);
    baseline = SubjectParser.baseline(choices).orElseThrow(() ->
      new UsageException("there is nothing to compare with; name a built checkout of another commit with baseline="));
    choices.check();
  }

  /** Prints each measurement, and then the table. Returns false if a measurement has failed. */
  boolean run(List<String> arguments) throws IOException, InterruptedException {
    results.note(Machine.look(arguments).text());
    results.note(baseline.note());
    for (RatioRow.Servers servers : rows.stream().map(RatioRow::servers).distinct().toList()) {
      try (Scratch ourFolder = Scratch.create();
        Scratch oldFolder = Scratch.create();
        LoadSession ours = warmed(Subject.of(servers.subject()), servers, ourFolder);
        LoadSession old = warmed(baseline.subject(servers.subject() + Baseline.SUFFIX), servers, oldFolder)) {
        measure(rows.stream().filter(row -> row.servers().equals(servers)).toList(),
          List.of(new Side(Contender.OURS, ours), new Side(Baseline.NAME, old)));
      }
    }
    Map<String, Metric> metrics = new LinkedHashMap<>();
    rows.forEach(row -> metrics.put(row.name(), row.metric()));
    System.out.print("\n" + new Report(results).againstBaseline(metrics));
    return !failed;
  }

  private LoadSession warmed(Subject subject, RatioRow.Servers servers, Scratch folder)
    throws IOException, InterruptedException {
    LoadSession session = new LoadSession(subject.tunedForShortRounds(),
      LibraryParts.onDisk(folder.path()).withRoundTrip(servers.roundTripMillis()), List.of());
    Step step = new Step("warm-up", Work.writes(1_024), 0, warmUp, 0);
    results.add(subject.name(), step.name(), session.measure(step, false));
    return session;
  }

  /**
   * Measures the rows of one cluster. Round 0 is only a warm-up, because a JVM compiles again when it sees a load for
   * the first time.
   */
  private void measure(List<RatioRow> ofCluster, List<Side> sides) throws InterruptedException {
    for (int round = 0; round <= rounds; round++) {
      for (RatioRow row : ofCluster) {
        Step step = new Step(row.name() + (round == 0 ? Names.WARMING : ""), row.work(), 1, seconds, 0);
        for (Side side : Compare.inTurn(sides, round)) {
          Sample sample = side.session().measure(step, row.metric() == Metric.HEAP);
          failed |= sample.equals(Sample.FAILED);
          results.add(side.name(), step.name(), sample);
        }
      }
    }
  }
}
