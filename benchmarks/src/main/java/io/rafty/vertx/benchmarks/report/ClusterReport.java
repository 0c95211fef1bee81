package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables and the plots of cluster managers, as a fragment of the manual. */
public record ClusterReport(Results results, List<String> managers) {

  private static final List<Metric> COUNTS = List.of(Metric.SENT, Metric.FAILURES, Metric.LOST, Metric.LATE);

  private static final String HEAD =
    "// written by: java -jar benchmarks/target/benchmarks.jar publish-cluster\n\n";

  public void write(Path folder) throws IOException {
    Path images = Files.createDirectories(folder.resolve("images"));
    for (Plot plot : plots()) {
      Files.writeString(images.resolve(plot.file()), plot.svg());
    }
    System.out.println("wrote " + Files.writeString(folder.resolve("_cluster-benchmarks.adoc"), page()));
  }

  String page() {
    return HEAD + table("Messages under faults", "sent / failed / lost / late", names().filter(this::isCount))
      + plots().stream().map(Report::image).collect(Collectors.joining())
      + table("Times and memory", "", names().filter(name -> !isCount(name))
        .sorted(Comparator.comparing(name -> has(name, Metric.HEAP)))) + new Report(results).notes();
  }

  private List<Plot> plots() {
    return Stream.of(plot("cluster-kill.svg", Names.KILL), plot("cluster-freeze.svg", Names.FREEZE))
      .filter(plot -> !plot.curves().isEmpty()).toList();
  }

  private Plot plot(String file, String fault) {
    return new Plot(file, "Percent of messages that failed, were lost or late: " + fault,
      "seconds since the fault began; it ends at 12", false, managers.stream().map(manager -> {
        List<Double> seconds = results.samples(manager, fault + Names.ASTRAY).stream()
          .flatMap(sample -> sample.seconds().stream()).toList();
        return new Plot.Curve(manager, IntStream.range(0, seconds.size()).boxed().flatMap(second -> Stream.of(
          new Plot.Point(second, seconds.get(second)), new Plot.Point(second + 1, seconds.get(second)))).toList());
      }).toList());
  }

  private Stream<String> names() {
    return managers.stream().flatMap(manager -> results.names(manager).stream()).distinct();
  }

  private boolean isCount(String name) {
    return has(name, Metric.SENT);
  }

  private boolean has(String name, Metric metric) {
    return managers.stream().anyMatch(manager -> results.of(manager, name, metric).measured());
  }

  private String table(String title, String corner, Stream<String> names) {
    return Report.table(title, "3" + ",2".repeat(managers.size()),
      Stream.concat(Stream.of(corner), managers.stream()).toList(), names.map(name ->
        Stream.concat(Stream.of(name), managers.stream().map(manager -> cell(manager, name))).toList()).toList());
  }

  private String cell(String manager, String name) {
    List<Sample> samples = results.samples(manager, name);
    if (samples.isEmpty()) {
      return "not measured";
    }
    return isCount(name) ? COUNTS.stream().map(count -> Long.toString(Math.round(samples.get(0).get(count))))
      .collect(Collectors.joining(" / ")) : Results.text(samples).replaceFirst("^([\\d.]+) k ms$", "$1 s");
  }
}
