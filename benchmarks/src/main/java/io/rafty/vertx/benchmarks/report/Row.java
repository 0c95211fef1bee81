package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.load.Metric;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One figure of ours beside that of the best rival.
 *
 * @param ours the subject that is compared with the rivals
 */
record Row(Results results, String name, Metric metric, String ours, List<String> rivals) {

  String label() {
    return name + ": " + metric.unit();
  }

  Spread of(String subject) {
    return results.of(subject, name, metric);
  }

  String figure(String subject) {
    Spread figure = of(subject);
    long failures = results.of(subject, name, Metric.FAILURES).values().stream().mapToLong(Double::longValue).sum();
    return figure.text() + (failures == 0 ? "" : ", " + failures + " requests failed");
  }

  private Optional<String> best() {
    return rivals.stream().filter(rival -> of(rival).measured())
      .max(Comparator.comparingDouble(rival -> metric.advantage(of(rival).median(), 1)));
  }

  String rival() {
    return best().or(() -> rivals.stream().filter(this::tried).findFirst())
      .map(rival -> figure(rival) + ", " + rival).orElse("");
  }

  /** The same figure beside one rival alone. */
  Row against(String rival) {
    return new Row(results, name, metric, ours, List.of(rival));
  }

  /** Whether this rival was tried, with or without success. */
  boolean tried(String rival) {
    return !of(rival).values().isEmpty();
  }

  private double ratioOfMedians() {
    return best().map(rival -> metric.advantage(of(ours).median(), of(rival).median())).orElse(Double.NaN);
  }

  /** How many times better our median is, and the range of the same ratio within each round. */
  String ratio() {
    if (Double.isNaN(ratioOfMedians())) {
      return "";
    }
    Spread rounds = of(ours).paired(of(best().orElseThrow()), metric::advantage);
    return Spread.number(ratioOfMedians()) + " x" + rounds.range();
  }

  /** A share of the processor during our measurement, and during the best rival's. */
  String share(Metric share) {
    return Stream.concat(Stream.of(ours), best().stream()).map(subject -> results.of(subject, name, share))
      .filter(Spread::measured).map(spread -> Long.toString(Math.round(spread.median())))
      .collect(Collectors.joining(" / "));
  }
}
