package io.rafty.vertx.cost;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * What all servers together spend on one command, or in one second: a row of a table.
 *
 * @param names  the columns of the table
 * @param counts in the order of the names
 */
record Cost(String of, List<String> names, List<Double> counts) {

  private static final String HEADER = "| cost of | ";

  /** Reads the rows of all tables in a text. */
  static List<Cost> parse(String text) {
    List<Cost> costs = new ArrayList<>();
    List<String> names = List.of();
    for (String line : text.lines().toList()) {
      List<String> cells = Arrays.stream(line.split("\\|")).map(String::strip).skip(1).toList();
      if (line.startsWith(HEADER)) {
        names = cells.subList(1, cells.size());
      } else if (isRow(line)) {
        costs.add(new Cost(cells.get(0), names, cells.stream().skip(1).map(Double::valueOf).toList()));
      }
    }
    return costs;
  }

  static String header(List<String> names) {
    return HEADER + String.join(" | ", names) + " |";
  }

  private static boolean isRow(String line) {
    return line.matches("\\|[^|]+(\\| [\\d.]+ )+\\|");
  }

  /** Four significant digits at least, so that rounding is far below any margin. */
  String toRow() {
    return counts.stream()
      .map(count -> String.format(Locale.ROOT, count == 0 || count >= 1000 ? "%.0f" : "%.4g", count))
      .collect(Collectors.joining(" | ", "| " + of + " | ", " |"));
  }
}
