package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import java.util.List;

/**
 * The throughput of the libraries as bars. Each number of callers has a panel with its own axis from zero, because the
 * throughputs of the panels differ by orders of magnitude.
 *
 * @param load one of the loads in {@link Names}
 */
record CallersChart(String file, String title, Results results, String load, List<Integer> callers) implements Chart {

  private static final int WIDTH = 720;
  private static final int HEIGHT = 290;
  private static final int TOP = 68;
  private static final int BOTTOM = 255;
  private static final int AXIS_WIDTH = 52;
  private static final int PANEL_GAP = 8;
  private static final int BAR_GAP = 4;
  private static final int LEGEND_TOP = 34;
  private static final int LEGEND_ENTRY_WIDTH = 120;

  static List<Chart> all(Results results) {
    return List.of(
      new CallersChart("callers.svg", "Commands per second on a fast local disk", results, Names.DURABLE,
        List.of(1, 8, 64, 1_024)),
      new CallersChart("slow-syncs.svg", "Commands per second with " + Names.SLOW_SYNCS, results, Names.SLOW_SYNCS,
        List.of(1, 8, 64)));
  }

  private Spread throughput(String library, int count) {
    return results.of(library, Names.callers(load, count), Metric.PER_SECOND);
  }

  private List<String> libraries() {
    return Contender.NAMES.stream()
      .filter(library -> callers.stream().anyMatch(count -> throughput(library, count).measured())).toList();
  }

  @Override
  public boolean isEmpty() {
    return libraries().isEmpty();
  }

  @Override
  public String svg() {
    StringBuilder svg = new StringBuilder("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + WIDTH + " "
      + HEIGHT + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#777\">\n<title>" + title + "</title>\n"
      + heading(WIDTH / 2, 18, title));
    int left = (WIDTH - LEGEND_ENTRY_WIDTH * libraries().size()) / 2;
    for (String library : libraries()) {
      svg.append(bar(library, left + 12, LEGEND_TOP, 12, 12))
        .append(Plot.text(left + 30, LEGEND_TOP + 10, "start", library));
      left += LEGEND_ENTRY_WIDTH;
    }
    int panelWidth = WIDTH / callers.size();
    for (int panel = 0; panel < callers.size(); panel++) {
      svg.append(panel(callers.get(panel), panel * panelWidth + AXIS_WIDTH, (panel + 1) * panelWidth - PANEL_GAP));
    }
    return svg + "</svg>\n";
  }

  private String panel(int count, int left, int right) {
    List<String> libraries = libraries();
    Axis axis = Axis.around(libraries.stream().map(library -> throughput(library, count)).filter(Spread::measured)
      .mapToDouble(Spread::median));
    StringBuilder svg = new StringBuilder(heading((left + right) / 2, BOTTOM + 22, Names.callers(count)));
    for (double tick : axis.ticks()) {
      svg.append(Plot.grid("M" + left + " " + row(axis, tick) + "H" + right))
        .append(Plot.text(left - 6, row(axis, tick) + 4, "end", Axis.label(tick)));
    }
    int step = (right - left - BAR_GAP) / libraries.size();
    for (int i = 0; i < libraries.size(); i++) {
      Spread throughput = throughput(libraries.get(i), count);
      if (throughput.measured()) {
        int top = row(axis, throughput.median());
        svg.append(bar(libraries.get(i), left + BAR_GAP + i * step, top, step - BAR_GAP, BOTTOM - top));
      }
    }
    return svg.toString();
  }

  private static int row(Axis axis, double value) {
    return (int) Math.round(BOTTOM - (BOTTOM - TOP) * axis.position(value));
  }

  private static String heading(int x, int y, String text) {
    return "<g font-size=\"14\" font-weight=\"bold\">" + Plot.text(x, y, "middle", text) + "</g>\n";
  }

  private static String bar(String library, int x, int y, int width, int height) {
    return "<rect x=\"" + x + "\" y=\"" + y + "\" width=\"" + width + "\" height=\"" + height + "\" fill=\""
      + Plot.COLOURS.get(Contender.NAMES.indexOf(library)) + "\"/>\n";
  }
}
