package io.rafty.vertx.benchmarks;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.report.Names;
import java.util.List;

/**
 * A figure that {@link RatiosRun} compares with the baseline.
 *
 * @param name the name of the row, on the command line and in the table
 */
record RatioRow(String name, Servers servers, Work work, Metric metric) {

  /** A cluster. Rows with equal clusters share their JVMs, and thus their warm-up. */
  record Servers(String subject, int roundTripMillis) {
  }

  private static final Servers BANK = new Servers(BankService.SUBJECT, 0);
  private static final Servers DISTANT_BANK = new Servers(BankService.SUBJECT, Names.ROUND_TRIP_MILLIS);
  private static final Servers SHOP = new Servers(ShopService.SUBJECT, 0);
  private static final Servers RAW = new Servers(Contender.OURS, 0);

  static final List<RatioRow> ALL = List.of(
    throughput("transfers", BANK, 1_024),
    throughput("transfers", BANK, 64),
    throughput("transfers", BANK, 1),
    new RatioRow("half-reads", BANK, Work.of(Work.Kind.HALF_READS, 1_024), Metric.PER_SECOND),
    new RatioRow("heap", BANK, Work.writes(1_024), Metric.HEAP),
    throughput("shop", SHOP, 1_024),
    throughput("shop", SHOP, 64),
    throughput("shop", SHOP, 1),
    new RatioRow("distant", DISTANT_BANK, Work.writes(1_024).at(1_000), Metric.P50),
    throughput("raw", RAW, 1_024),
    throughput("raw", RAW, 1));

  private static RatioRow throughput(String workload, Servers servers, int callers) {
    return new RatioRow(workload + "-" + callers, servers, Work.writes(callers), Metric.PER_SECOND);
  }

  /** Returns the rows that the argument {@code rows=} names, or all rows by default. */
  static List<RatioRow> chosen(Choices choices) {
    List<String> all = ALL.stream().map(RatioRow::name).toList();
    List<String> names = choices.texts("rows", String.join(",", all), all);
    return ALL.stream().filter(row -> names.contains(row.name())).toList();
  }
}
