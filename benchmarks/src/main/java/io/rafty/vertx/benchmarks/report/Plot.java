package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.servers.Etcd;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Curves as SVG, with colours for light and dark backgrounds.
 *
 * @param across the meaning of the horizontal axis
 */
record Plot(String file, String title, String across, List<Curve> curves) implements Chart {

  static final List<String> COLOURS = List.of("#6b3fd4", "#d9822b", "#3b82c4", "#2f9e5b");
  private static final String SECONDS = "seconds since the first request";
  private static final int WIDTH = 720;
  private static final int HEIGHT = 360;
  private static final int LEFT = 60;
  private static final int RIGHT = 550;
  private static final int TOP = 40;
  private static final int BOTTOM = 310;

  record Point(double x, double y) {
  }

  record Curve(String name, List<Point> points) {
  }

  Plot {
    curves = curves.stream().filter(curve -> !curve.points.isEmpty()).toList();
  }

  static List<Plot> all(Results results) {
    return List.of(
      new Plot("throughput.svg", "Durable commands per second, 1,024 callers", SECONDS,
        Contender.NAMES.stream().map(name -> new Curve(name, course(results, name, Names.durable(1_024)))).toList()),
      new Plot("puts.svg", "Puts to three processes per second, 256 callers", SECONDS,
        Stream.of(Contender.OURS, Etcd.NAME).flatMap(name -> Stream.of(
          new Curve(name + ", own client", course(results, name, Names.CLIENT)),
          new Curve(name + ", plain HTTP", course(results, name, Names.http(256))))).toList()));
  }

  /** For each second from cold to warm, the median of the rounds. */
  static List<Point> course(Results results, String subject, String name) {
    List<Point> points = new ArrayList<>();
    for (String phase : List.of(Names.COLD, Names.WARMING, "")) {
      List<List<Double>> rounds = results.samples(subject, name + phase).stream().map(Sample::seconds)
        .filter(seconds -> !seconds.isEmpty()).toList();
      if (rounds.isEmpty()) {
        break;
      }
      IntStream.range(0, rounds.get(0).size()).forEach(second -> points.add(new Point(points.size() + 1,
        new Spread(rounds.stream().map(round -> round.get(second)).toList()).median())));
    }
    return points;
  }

  @Override
  public boolean isEmpty() {
    return curves.isEmpty();
  }

  @Override
  public String svg() {
    List<Point> all = curves.stream().flatMap(curve -> curve.points.stream()).toList();
    Axis x = Axis.around(all.stream().mapToDouble(Point::x));
    Axis y = Axis.around(all.stream().mapToDouble(Point::y));
    StringBuilder svg = new StringBuilder("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + WIDTH + " "
      + HEIGHT + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#777\">\n<title>" + title + "</title>\n"
      + text((LEFT + RIGHT) / 2, 18, "middle", title) + text((LEFT + RIGHT) / 2, HEIGHT - 12, "middle", across));
    for (double tick : x.ticks()) {
      svg.append(grid("M" + column(x, tick) + " " + TOP + "V" + BOTTOM))
        .append(text(column(x, tick), BOTTOM + 18, "middle", Axis.label(tick)));
    }
    for (double tick : y.ticks()) {
      svg.append(grid("M" + LEFT + " " + row(y, tick) + "H" + RIGHT))
        .append(text(LEFT - 8, row(y, tick) + 4, "end", Axis.label(tick)));
    }
    for (int i = 0; i < curves.size(); i++) {
      String points = curves.get(i).points.stream().map(point -> column(x, point.x) + "," + row(y, point.y))
        .collect(Collectors.joining(" "));
      svg.append("<polyline fill=\"none\" stroke-width=\"2\" stroke=\"" + COLOURS.get(i) + "\" points=\"" + points
        + "\"/>\n<g fill=\"" + COLOURS.get(i) + "\">" + text(RIGHT + 12, TOP + 10 + 20 * i, "start", curves.get(i).name)
        + "</g>\n");
    }
    return svg + "</svg>\n";
  }

  private static long column(Axis x, double value) {
    return Math.round(LEFT + (RIGHT - LEFT) * x.position(value));
  }

  private static long row(Axis y, double value) {
    return Math.round(BOTTOM - (BOTTOM - TOP) * y.position(value));
  }

  static String text(long x, long y, String anchor, String what) {
    return "<text x=\"" + x + "\" y=\"" + y + "\" text-anchor=\"" + anchor + "\">" + what + "</text>\n";
  }

  static String grid(String path) {
    return "<path d=\"" + path + "\" stroke=\"#999\" stroke-width=\"0.5\"/>\n";
  }
}
