package io.rafty.vertx.cost;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * What all servers together spend on one command, or in one second: a row of a table.
 *
 * @param counts in the order of {@link #NAMES}
 */
record Cost(String of, List<Double> counts) {

  static final List<String> NAMES = List.of("bytes", "turns", "messages", "writes", "syncs");

  static Cost parse(String row) {
    List<String> cells = Arrays.stream(row.split("\\|")).map(String::strip).skip(1).toList();
    return new Cost(cells.get(0), cells.stream().skip(1).map(Double::valueOf).toList());
  }

  static boolean isRow(String line) {
    return line.matches("\\|[^|]+(\\| [\\d.]+ )+\\|");
  }

  /** Four significant digits at least, so that rounding is far below any margin. */
  String toRow() {
    return counts.stream()
      .map(count -> String.format(Locale.ROOT, count == 0 || count >= 1000 ? "%.0f" : "%.4g", count))
      .collect(Collectors.joining(" | ", "| " + of + " | ", " |"));
  }
}
