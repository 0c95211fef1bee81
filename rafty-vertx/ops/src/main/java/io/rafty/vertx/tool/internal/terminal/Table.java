package io.rafty.vertx.tool.internal.terminal;

import io.rafty.vertx.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Aligned columns. Only the last may be empty or contain spaces of its own, so that {@code awk} can split a line. */
public final class Table {

  /** The cell for a value that is not known. */
  public static final String UNKNOWN = "-";

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... headings) {
    rows.add(List.of(headings));
  }

  public static String size(long bytes) {
    return Sizes.of(bytes).replace(" ", "");
  }

  public void add(Object... cells) {
    rows.add(Stream.of(cells).map(cell -> Printable.of(cell.toString())).toList());
  }

  public void print(PrintWriter out) {
    int[] widths = IntStream.range(0, rows.get(0).size())
      .map(column -> rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow()).toArray();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        String cell = row.get(column).isEmpty() && column < widths.length - 1 ? UNKNOWN : row.get(column);
        line.append(cell).append(" ".repeat(widths[column] - cell.length() + 2));
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
