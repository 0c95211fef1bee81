package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The table of the command {@code ratios}. The figure of a run is the median of its rounds.
 *
 * @param runs the results of each run, which had its own JVMs
 */
public record RatioTable(List<Results> runs) {

  /** The rounds of a run share the code that their JVM has compiled, so fewer runs prove no difference. */
  private static final int RUNS_FOR_A_VERDICT = 3;

  /** A smaller difference counts as none, even if it shows in each run. */
  private static final double MARGIN = 0.05;

  /** One figure of the samples with that name. */
  public record Measure(String name, Metric metric) {

    private double in(Results run, String subject) {
      return run.of(subject, name, metric).median();
    }
  }

  public record Line(Measure figure, Optional<Measure> yardstick) {
  }

  public String markdown(List<Line> lines) {
    boolean hasBaseline = runs.stream().flatMap(Results::subjects).anyMatch(Baseline.NAME::equals);
    List<String> head = new ArrayList<>(List.of("", "yardstick", Contender.OURS, "to its yardstick"));
    if (hasBaseline) {
      head.addAll(List.of(Baseline.NAME, "to its yardstick", "to the baseline, by run", "verdict"));
    }
    head.add("JIT, % of a core");
    return new Table(head, lines.stream().map(line -> cells(line, hasBaseline)).toList()).markdown(
      "After " + runs.size() + (runs.size() == 1 ? " run" : " runs") + ": a higher ratio is better, also for times");
  }

  private List<String> cells(Line line, boolean hasBaseline) {
    Measure figure = line.figure();
    List<String> cells = new ArrayList<>(List.of(figure.name() + ": " + figure.metric().unit(),
      line.yardstick().map(other -> other.name().equals(figure.name()) ? other.metric().unit() : other.name())
        .orElse(""), text(figure, Contender.OURS), toYardstick(line, Contender.OURS)));
    String compiling = compiling(figure, Contender.OURS);
    if (hasBaseline) {
      Spread ratios =
        byRun(run -> figure.metric().advantage(figure.in(run, Contender.OURS), figure.in(run, Baseline.NAME)));
      cells.addAll(List.of(text(figure, Baseline.NAME), toYardstick(line, Baseline.NAME), ratios.values().stream()
        .map(ratio -> ratio.isNaN() ? "failed" : Spread.number(ratio)).collect(Collectors.joining(", ")),
        verdict(ratios)));
      compiling += " / " + compiling(figure, Baseline.NAME);
    }
    cells.add(compiling);
    return cells;
  }

  private Spread byRun(ToDoubleFunction<Results> figure) {
    return new Spread(runs.stream().map(figure::applyAsDouble).toList());
  }

  private String text(Measure figure, String subject) {
    long failures = (long) byRun(run -> run.of(subject, figure.name(), Metric.FAILURES).total()).total();
    return byRun(run -> figure.in(run, subject)).text() + (failures == 0 ? "" : ", " + failures + " requests failed");
  }

  /** Each round is divided by the same round of the yardstick. */
  private String toYardstick(Line line, String subject) {
    return line.yardstick().map(yardstick -> byRun(run -> run.of(subject, line.figure().name(), line.figure().metric())
      .paired(run.of(subject, yardstick.name(), yardstick.metric()), line.figure().metric()::advantage).median())
      .text()).orElse("");
  }

  private String compiling(Measure figure, String subject) {
    Spread share = byRun(run -> run.of(subject, figure.name(), Metric.COMPILING).median());
    return share.measured() ? Long.toString(Math.round(share.most())) : Figure.NOT_MEASURED;
  }

  private static String verdict(Spread ratios) {
    if (ratios.values().size() < RUNS_FOR_A_VERDICT || ratios.failed() > 0) {
      return "";
    }
    if (ratios.least() > 1 + MARGIN) {
      return "gain";
    }
    return ratios.most() < 1 - MARGIN ? "loss" : "neither";
  }
}
