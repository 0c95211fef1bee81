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
  private static final String END = "<!-- end of benchmarks -->\n";

  /** The goals that were measured, for the console. */
  public String summary() {
    return new Rows(results).goals().stream().filter(row -> !row.of(row.ours()).values().isEmpty())
      .map(row -> String.join(" | ", goal(row))).collect(Collectors.joining("\n", "\n", "\n"));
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

  public void publish() throws IOException {
    write(MANUAL);
    System.out.println("wrote " + Files.writeString(README, between(Files.readString(README), headlines())));
  }

  String page() {
    return "// written by: java -jar benchmarks/target/benchmarks.jar publish\n\n"
      + table("Goals", "5,3,3,2,2,2,2,2", List.of("", Contender.OURS, "compared with", "ratio", "goal", "",
        "load generator, %", "other load, %"), new Rows(results).goals().stream().map(Report::goal).toList())
      + plots().map(Report::image).collect(Collectors.joining()) + libraries() + alone() + notes();
  }

  static String image(Plot plot) {
    return "image::images/" + plot.file() + "[\"" + plot.title() + "\"]\n\n";
  }

  String notes() {
    return results.notes().entrySet().stream().map(note -> "* `" + String.join("`, `", note.getValue()) + "`: "
      + note.getKey() + "\n").collect(Collectors.joining("", "=== The runs behind these figures\n\n", ""));
  }

  private Stream<Plot> plots() {
    return Plot.all(results).stream().filter(plot -> !plot.curves().isEmpty());
  }

  private static List<String> goal(Row row) {
    String ours = row.figure(row.ours());
    return List.of(row.label(), ours.isEmpty() || row.ours().equals(Contender.OURS) ? ours : ours + ", " + row.ours(),
      row.rival(), row.ratio(), row.goal().text(), row.verdict(), row.share(Metric.GENERATOR),
      row.share(Metric.OTHER_LOAD));
  }

  private String libraries() {
    return table("Each library", "4,2,2,2,2,2,2", cells("", Contender.NAMES.stream(), "ratio"),
      new Rows(results).libraries().stream().filter(row -> !row.rival().isEmpty())
        .map(row -> cells(row.label(), Contender.NAMES.stream().map(name -> library(row, name)), row.ratio()))
        .toList());
  }

  private static String library(Row row, String name) {
    boolean counts = name.equals(row.ours()) || row.rivals().contains(name);
    return row.figure(name) + (counts || !row.of(name).measured() ? "" : ", not comparable");
  }

  private static List<String> cells(String first, Stream<String> middle, String last) {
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
        row.figure(row.ours()), row.rival(), row.ratio()) + " |\n").collect(Collectors.joining())
      + plots().limit(1).map(plot -> "\n![" + plot.title() + "](" + MANUAL + "/images/" + plot.file() + ")\n")
        .collect(Collectors.joining()) + "\n";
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
