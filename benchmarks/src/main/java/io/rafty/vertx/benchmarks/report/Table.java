package io.rafty.vertx.benchmarks.report;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table of text, whose first column has the labels. Without rows, it is empty in both formats. */
record Table(List<String> head, List<List<String>> rows) {

  String markdown() {
    String rule = "|---|" + "--:|".repeat(head.size() - 1) + "\n";
    return rows.isEmpty() ? "" : rows.stream().map(Table::markdownLine)
      .collect(Collectors.joining("", markdownLine(head) + rule, "\n"));
  }

  private static String markdownLine(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  /** Formats the table as a section of a Markdown page. */
  String markdown(String title) {
    return rows.isEmpty() ? "" : "### " + title + "\n\n" + markdown();
  }

  String asciidoc() {
    String columns = "[cols=\"5" + ",>2".repeat(head.size() - 1) + "\",options=\"header\"]\n";
    return rows.isEmpty() ? "" : Stream.concat(Stream.of(head), rows.stream())
      .map(cells -> "| " + String.join(" | ", cells))
      .collect(Collectors.joining("\n", columns + "|===\n", "\n|===\n\n"));
  }
}
