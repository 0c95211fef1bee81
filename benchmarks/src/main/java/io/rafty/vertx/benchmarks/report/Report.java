package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables and plots of a comparison. All of them show the same results. */
public record Report(Results results) {

  public static final Path MANUAL = Path.of("src-docs");

  private static final Path README = Path.of("README.md");
  private static final String BEGIN = "<!-- benchmarks: written by `publish` -->\n";
  private static final String LOAD = "% of a core beside us / them";
  private static final String END = "<!-- end of benchmarks -->\n";

  /** The rows that were measured, for the console. A row of the libraries has a line for each peer. */
  public String summary() {
    Rows rows = new Rows(results);
    List<Row> libraries = libraryRows().stream().flatMap(row -> row.rival().isEmpty() ? Stream.of(row)
      : row.rivals().stream().filter(row::tried).map(row::against)).toList();
    return Stream.of(libraries, rows.servers(), rows.baseline(), rows.withoutPeers()).flatMap(Report::attempted)
      .map(row -> String.join(" | ", comparison(row))).collect(Collectors.joining("\n", "\n", "\n"));
  }

  public void write(Path folder) throws IOException {
    Path images = Files.createDirectories(folder.resolve("images"));
    for (Plot plot : Plot.all(results)) {
      if (plot.curves().isEmpty()) {
        Files.deleteIfExists(images.resolve(plot.file()));
      } else {
        Files.writeString(images.resolve(plot.file()), plot.svg());
      }
    }
    System.out.println("wrote " + Files.writeString(folder.resolve("_benchmarks.adoc"), page()));
  }

  /** The manual describes this release, so it does not compare it with another. */
  public void publish() throws IOException {
    new Report(results.withoutBaseline()).write(MANUAL);
    System.out.println("wrote " + Files.writeString(README, between(Files.readString(README), headlines())));
  }

  String page() {
    return "// written by: java -jar benchmarks/target/benchmarks.jar publish\n\n"
      + libraries() + comparisons("The key-value example and etcd", new Rows(results).servers())
      + plots().map(Report::image).collect(Collectors.joining())
      + comparisons("Against the baseline", new Rows(results).baseline())
      + comparisons("Without a peer", new Rows(results).withoutPeers()) + alone() + notes();
  }

  static String image(Plot plot) {
    return "image::images/" + plot.file() + "[\"" + plot.title() + "\"]\n\n";
  }

  String notes() {
    return results.notes().entrySet().stream().map(note -> "* `" + String.join("`, `", note.getValue()) + "`: "
      + note.getKey() + "\n").collect(Collectors.joining("", "=== Machine and commands\n\n", ""));
  }

  private Stream<Plot> plots() {
    return Plot.all(results).stream().filter(plot -> !plot.curves().isEmpty());
  }

  private static Stream<Row> attempted(List<Row> rows) {
    return rows.stream().filter(row -> !row.of(row.ours()).values().isEmpty());
  }

  private static String comparisons(String title, List<Row> rows) {
    return table(title, "5,3,3,2,2", List.of("", Contender.OURS, "compared with", "ratio", LOAD),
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
    return table("Java libraries", "3" + ",2".repeat(names.size() + 1), cells("", names.stream(), LOAD),
      attempted(rows).map(row -> cells(row.label(), names.stream().map(name -> library(row, name)),
        row.metric() == Metric.PER_SECOND ? load(row) : "")).toList());
  }

  /** Beside the figure of each peer is our ratio to it, unless one round is all that it rests on. */
  private static String library(Row row, String name) {
    if (name.equals(row.ours()) || !row.of(name).measured()) {
      return row.figure(name);
    }
    if (!row.rivals().contains(name)) {
      return row.figure(name) + ", not comparable";
    }
    return row.figure(name) + (row.of(name).range().isEmpty() ? ""
      : "; ours is *" + row.against(name).ratio() + "* as good");
  }

  private static List<String> cells(String first, Stream<String> middle, String... last) {
    return Stream.of(Stream.of(first), middle, Stream.of(last)).flatMap(each -> each).toList();
  }

  private String alone() {
    return table(Names.ALONE, "1,1", List.of("durable, three servers unless stated", "figures"),
      results.names(Names.ALONE).stream().map(name -> List.of(name,
        Stream.of(Metric.PER_SECOND, Metric.P50, Metric.P99, Metric.MILLIS, Metric.PERCENT)
          .filter(metric -> results.of(Names.ALONE, name, metric).measured())
          .map(metric -> metric.unit() + ": " + results.of(Names.ALONE, name, metric).text())
          .reduce((one, other) -> one + "; " + other).orElse("failed"))).toList());
  }

  static String table(String title, String widths, List<String> head, List<List<String>> rows) {
    return rows.isEmpty() ? "" : Stream.concat(Stream.of(head), rows.stream())
      .map(cells -> ("| " + String.join(" | ", cells)).strip()).collect(Collectors.joining("\n",
        "=== " + title + "\n\n[cols=\"" + widths + "\",options=\"header\"]\n|===\n", "\n|===\n\n"));
  }

  String headlines() {
    return "| | rafty-vertx | best of the others | ratio |\n|---|---|---|---|\n"
      + new Rows(results).headlines().stream().map(row -> "| " + String.join(" | ", row.label(),
        row.figure(row.ours()), row.rival(), row.ratio()) + " |\n").collect(Collectors.joining()) + "\n";
  }

  /**
   * Puts the text between the marks.
   *
   * @throws IllegalArgumentException if they are not there
   */
  static String between(String page, String text) {
    int begin = page.indexOf(BEGIN);
    int end = page.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new IllegalArgumentException("no '" + BEGIN.strip() + "' before '" + END.strip() + "'");
    }
    return page.substring(0, begin + BEGIN.length()) + text + page.substring(end);
  }
}
