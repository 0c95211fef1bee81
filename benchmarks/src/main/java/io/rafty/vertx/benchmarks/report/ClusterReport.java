package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Contender;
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

/** The tables and the plots of cluster managers. */
public record ClusterReport(Results results, List<String> managers) {

  private static final List<Metric> COUNTS = List.of(Metric.SENT, Metric.FAILURES, Metric.LOST, Metric.LATE);

  /** Writes the raw tables beside the kept results. */
  public void write(Path folder) throws IOException {
    writePlots(folder);
    System.out.println("wrote " + Files.writeString(folder.resolve("results.md"), page()));
  }

  private void writePlots(Path folder) throws IOException {
    for (Plot plot : plots()) {
      plot.write(folder);
    }
  }

  /**
   * Writes the generated blocks of the pages in the folder of a project. The peer's figures for a frozen process are
   * left out: with few cores, its healthy members may miss each other's heartbeats.
   */
  public void publish(Path project) throws IOException {
    ClusterReport published = new ClusterReport(results.without(
      (manager, name) -> !manager.equals(Contender.OURS) && name.startsWith(Names.FREEZE),
      note -> !note.startsWith(Contender.OURS) && note.contains(", " + Names.FREEZE + ":")), managers);
    Pages pages = new Pages(project, "publish-cluster");
    pages.replace(Pages.PERFORMANCE, "cluster", published.forManual());
    pages.replace(Pages.RAW_RESULTS, "cluster", published.page());
    pages.write();
    published.writePlots(project.resolve(Pages.BENCHMARKS));
  }

  private String forManual() {
    return new FigureTable(results, managers)
      .row("Time for a new JVM to join, ms", "no shared data: joining, cold JVM", Metric.MILLIS)
      .row("Time to leave, ms", "no shared data: `Vertx.close()`", Metric.MILLIS)
      .row("Time to register 100,000 consumers, ms", "100,000 registrations: making them on one node", Metric.MILLIS)
      .row("Time until no message goes to killed nodes, ms", Names.KILL + Names.ASTRAY, Metric.MILLIS)
      .row("Time until no message goes to partitioned nodes, ms", Names.CUT + Names.ASTRAY, Metric.MILLIS)
      .row("Time to recover after a partition ends, ms", Names.CUT + Names.WHOLE, Metric.MILLIS)
      .row("Heap of an idle node, MiB", "memory of each of three idle nodes", Metric.HEAP).asciidoc()
      + results.machines();
  }

  String page() {
    return table("Messages under faults", "sent / failed / lost / late", names().filter(this::isCount))
      + plots().stream().map(Plot::markdown).collect(Collectors.joining())
      + table("Times and memory", "", names().filter(name -> !isCount(name))
        .sorted(Comparator.comparing(name -> has(name, Metric.HEAP)))) + new Report(results).notes();
  }

  private List<Plot> plots() {
    return List.of(plot("cluster-kill.svg", Names.KILL), plot("cluster-freeze.svg", Names.FREEZE));
  }

  private Plot plot(String file, String fault) {
    return new Plot(file, "Percent of messages that failed, were lost or late: " + fault,
      "seconds since the fault began; it ends at 12", managers.stream().map(manager -> {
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
    return Report.table(title, Stream.concat(Stream.of(corner), managers.stream()).toList(), names.map(name ->
      Stream.concat(Stream.of(name), managers.stream().map(manager -> cell(manager, name))).toList()).toList());
  }

  private String cell(String manager, String name) {
    List<Sample> samples = results.samples(manager, name);
    if (samples.isEmpty()) {
      return Figure.NOT_MEASURED;
    }
    return isCount(name) ? COUNTS.stream().map(count -> Long.toString(Math.round(samples.get(0).get(count))))
      .collect(Collectors.joining(" / ")) : Results.text(samples).replaceFirst("^([\\d.]+) k ms$", "$1 s");
  }
}
