package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One figure of ours beside that of the best rival.
 *
 * @param ours the subject that is judged
 */
record Row(Results results, String name, Metric metric, String ours, List<String> rivals, Goal goal) {

  /** What a row must reach. */
  record Goal(Kind kind, double bound) {

    enum Kind { NONE, RATIO, MEDIAN, WORST }

    String text() {
      String number = BigDecimal.valueOf(bound).stripTrailingZeros().toPlainString();
      return switch (kind) {
        case NONE -> "";
        case RATIO -> number + " x";
        case MEDIAN, WORST -> "at most " + number;
      };
    }
  }

  Row(Results results, String name, Metric metric, String ours, List<String> rivals) {
    this(results, name, metric, ours, rivals, new Goal(Goal.Kind.NONE, 0));
  }

  Row times(double ratio) {
    return new Row(results, name, metric, ours, rivals, new Goal(Goal.Kind.RATIO, ratio));
  }

  Row atMost(double median) {
    return new Row(results, name, metric, ours, rivals, new Goal(Goal.Kind.MEDIAN, median));
  }

  Row worstAtMost(double worst) {
    return new Row(results, name, metric, ours, rivals, new Goal(Goal.Kind.WORST, worst));
  }

  String label() {
    return name + (goal.kind == Goal.Kind.WORST ? ", the worst" : "") + ": " + metric.unit();
  }

  Spread of(String subject) {
    return results.of(subject, name, metric);
  }

  String figure(String subject) {
    Spread figure = of(subject);
    long failures = results.of(subject, name, Metric.FAILURES).values().stream().mapToLong(Double::longValue).sum();
    if (goal.kind == Goal.Kind.WORST && figure.measured() && figure.failed() == 0) {
      return Spread.number(figure.most()) + " of " + figure.values().size() + " attempts";
    }
    return figure.text() + (failures == 0 ? "" : ", " + failures + " requests failed");
  }

  private double advantage(double our, double their) {
    return metric == Metric.PER_SECOND ? our / their : their / our;
  }

  private Optional<String> best() {
    return rivals.stream().filter(rival -> of(rival).measured())
      .max(Comparator.comparingDouble(rival -> advantage(of(rival).median(), 1)));
  }

  String rival() {
    return best().map(rival -> figure(rival) + ", " + rival).orElse("");
  }

  private double ratioOfMedians() {
    return best().map(rival -> advantage(of(ours).median(), of(rival).median())).orElse(Double.NaN);
  }

  /** How many times better our median is, and the range of the same ratio within each round. */
  String ratio() {
    if (Double.isNaN(ratioOfMedians())) {
      return "";
    }
    List<Double> our = of(ours).values();
    List<Double> their = of(best().orElseThrow()).values();
    Spread rounds = new Spread(IntStream.range(0, our.size() == their.size() ? our.size() : 0)
      .mapToObj(round -> advantage(our.get(round), their.get(round))).toList());
    return Spread.number(ratioOfMedians()) + " x" + rounds.range();
  }

  /** An attempt of ours that has failed misses the goal, however good the others were. */
  String verdict() {
    return switch (goal.kind) {
      case NONE -> "";
      case RATIO -> verdict(ratioOfMedians() - goal.bound);
      case MEDIAN -> verdict(goal.bound - of(ours).median());
      case WORST -> verdict(goal.bound - of(ours).most());
    };
  }

  private String verdict(double margin) {
    if (margin < 0 || results.samples(ours, name).contains(Sample.FAILED)) {
      return "*missed*";
    }
    return Double.isNaN(margin) ? "not measured" : "met";
  }

  /** A share of the processor during our measurement, and during the best rival's. */
  String share(Metric share) {
    return Stream.concat(Stream.of(ours), best().stream()).map(subject -> results.of(subject, name, share))
      .filter(Spread::measured).map(spread -> Long.toString(Math.round(spread.median())))
      .collect(Collectors.joining(" / "));
  }
}
