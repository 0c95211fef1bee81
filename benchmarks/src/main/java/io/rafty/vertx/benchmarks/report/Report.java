package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The raw tables and plots of a comparison, with ranges and ratios, and the publication of its results. */
public record Report(Results results) {

  private static final String LOAD = "% of a core beside us / them";
  private static final List<Metric> OF_OVERLOAD = List.of(Metric.OFFERED, Metric.PER_SECOND, Metric.REJECTED,
    Metric.UNKNOWN, Metric.FAILURES, Metric.ELECTIONS, Metric.GENERATOR);

  /** The rows that were measured, for the console. A row of the libraries has a line for each peer. */
  public String summary() {
    Rows rows = new Rows(results);
    List<Row> libraries = libraryRows().stream().flatMap(row -> row.rival().isEmpty() ? Stream.of(row)
      : row.rivals().stream().filter(row::tried).map(row::against)).toList();
    return Stream.of(libraries, rows.servers(), rows.transfers(), rows.baseline(), rows.withoutPeers())
      .flatMap(Report::attempted).map(row -> String.join(" | ", comparison(row)))
      .collect(Collectors.joining("\n", "\n", "\n"));
  }

  /** Writes the raw tables, with the baseline, beside the kept results. */
  public void write(Path folder) throws IOException {
    for (Plot plot : Plot.all(results)) {
      plot.write(folder);
    }
    System.out.println("wrote " + Files.writeString(folder.resolve("results.md"), page()));
  }

  /** Writes the generated blocks of the pages in the folder of a project. A part without results gets no text. */
  public void publish(Path project) throws IOException {
    Results published = results.forPublication();
    ManualTables tables = new ManualTables(published);
    Pages pages = new Pages(project, "publish");
    for (Map.Entry<String, String> block : tables.blocks().entrySet()) {
      pages.replace(Pages.PERFORMANCE, block.getKey(), block.getValue());
    }
    pages.replace(Pages.README, "benchmarks", tables.headlines());
    pages.replace(Pages.RAW_RESULTS, "compare", new Report(published).page());
    pages.write();
    for (Chart chart : CallersChart.all(published)) {
      chart.write(project.resolve(Pages.MANUAL));
    }
    for (Plot plot : Plot.all(published)) {
      plot.write(project.resolve(Pages.BENCHMARKS));
    }
  }

  String page() {
    return libraries() + comparisons("The key-value example and etcd", new Rows(results).servers())
      + Plot.all(results).stream().map(Plot::markdown).collect(Collectors.joining())
      + comparisons("Transfers and PostgreSQL", new Rows(results).transfers())
      + comparisons("Against the baseline", new Rows(results).baseline())
      + comparisons("Without a peer", new Rows(results).withoutPeers()) + overload() + notes();
  }

  String notes() {
    return results.notes().isEmpty() ? "" : results.notes().entrySet().stream().map(note -> "* `"
      + String.join("`, `", note.getValue()) + "`: " + note.getKey() + "\n")
      .collect(Collectors.joining("", "### Machine and commands\n\n", "\n"));
  }

  private static Stream<Row> attempted(List<Row> rows) {
    return rows.stream().filter(row -> !row.of(row.ours()).values().isEmpty());
  }

  private static String comparisons(String title, List<Row> rows) {
    return table(title, List.of("", Contender.OURS, "compared with", "ratio", LOAD),
      attempted(rows).map(Report::comparison).toList());
  }

  private static List<String> comparison(Row row) {
    String ours = row.figure(row.ours());
    if (row.ours().startsWith(Names.ON_JAVA)) {
      return List.of(row.label() + ", " + row.ours(), ours, row.rival(), row.ratio(), load(row));
    }
    return List.of(row.label(), row.ours().equals(Contender.OURS) ? ours : ours + ", " + row.ours(), row.rival(),
      row.ratio(), load(row));
  }

  private static String load(Row row) {
    return Stream.of(Metric.GENERATOR, Metric.OTHER_LOAD).filter(share -> !row.share(share).isEmpty())
      .map(share -> (share == Metric.GENERATOR ? "generator " : "others ") + row.share(share))
      .collect(Collectors.joining(", "));
  }

  private List<Row> libraryRows() {
    return new Rows(results).libraries().stream()
      .filter(row -> !row.rival().isEmpty() || !row.name().equals(Names.KILLED)).toList();
  }

  /** A library that was not measured has no column. */
  private String libraries() {
    List<Row> rows = libraryRows();
    List<String> names = Contender.NAMES.stream().filter(name -> attempted(rows).anyMatch(row -> row.tried(name)))
      .toList();
    return table("Java libraries", cells("", names.stream(), LOAD),
      attempted(rows).map(row -> cells(row.label(), names.stream().map(name -> library(row, name)),
        row.metric() == Metric.PER_SECOND ? load(row) : "")).toList());
  }

  /** Beside the figure of each peer is our ratio to it, unless one round is all that it rests on. */
  private static String library(Row row, String name) {
    if (name.equals(row.ours()) || !row.of(name).measured()) {
      return row.figure(name);
    }
    return row.figure(name) + (row.of(name).range().isEmpty() ? ""
      : "; ratio " + row.against(name).ratio());
  }

  private static List<String> cells(String first, Stream<String> middle, String... last) {
    return Stream.of(Stream.of(first), middle, Stream.of(last)).flatMap(each -> each).toList();
  }

  private String overload() {
    return table("Overload", cells("", OF_OVERLOAD.stream().map(Metric::unit)),
      results.names(DocumentService.SUBJECT).stream().map(name -> cells(name, OF_OVERLOAD.stream()
        .map(metric -> results.of(DocumentService.SUBJECT, name, metric))
        .map(rounds -> rounds.measured() ? rounds.text() : Figure.NOT_MEASURED))).toList());
  }

  static String table(String title, List<String> head, List<List<String>> rows) {
    return new Table(head, rows).markdown(title);
  }
}
