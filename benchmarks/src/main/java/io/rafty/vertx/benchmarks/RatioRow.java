package io.rafty.vertx.benchmarks;

import static io.rafty.vertx.benchmarks.load.Work.Kind.HALF_READS;
import static io.rafty.vertx.benchmarks.load.Work.Kind.READ;
import static io.rafty.vertx.benchmarks.load.Work.Kind.READ_AT_FOLLOWER;
import static io.rafty.vertx.benchmarks.load.Work.Kind.WRITE;
import static io.rafty.vertx.benchmarks.load.Work.Kind.WRITE_AT_ALL;
import static io.rafty.vertx.benchmarks.load.Work.Kind.WRITE_AT_FOLLOWER;

import io.rafty.vertx.benchmarks.features.Clusters;
import io.rafty.vertx.benchmarks.load.Load;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.report.RatioTable;
import io.rafty.vertx.benchmarks.report.RatioTable.Measure;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A figure that {@link RatiosRun} compares with its yardstick, and with the baseline.
 *
 * @param name      the name of the row, on the command line and in the table
 * @param yardstick a figure from the same JVM, so that both are measured within seconds of each other
 */
record RatioRow(String name, Source source, Work work, Metric metric, Optional<Measure> yardstick) {

  /** Finds the load of a row, in the JVM that measures it. */
  interface Source {

    Load in(Clusters clusters) throws InterruptedException;
  }

  private static final Work MANY = Work.writes(1_024);
  private static final Work PACED = MANY.at(1_000);
  private static final int LARGE_BYTES = 64_000;

  private static final Source RAW = clusters -> clusters.raw().direct();
  private static final Source MAP = clusters -> clusters.sharedData().entries();
  private static final Source SHOP = clusters -> Load.closing(clusters.shop());
  private static final Source BARE = clusters -> clusters.web().bare();
  private static final Source SERVED = clusters -> clusters.web().served();
  private static final Source BANK = clusters -> Load.closing(clusters.bank());

  private static final List<RatioRow> OF_RAW_NODES = List.of(
    rate("raw-1024", RAW, MANY),
    rate("raw-64", RAW, Work.writes(64)),
    rate("raw-1", RAW, Work.writes(1)),
    rate("raw-follower-1024", RAW, Work.of(WRITE_AT_FOLLOWER, 1_024)).beside("raw-1024"),
    rate("raw-follower-64", RAW, Work.of(WRITE_AT_FOLLOWER, 64)).beside("raw-64"),
    rate("raw-follower-1", RAW, Work.of(WRITE_AT_FOLLOWER, 1)).beside("raw-1"),
    rate("raw-spread-1024", RAW, Work.of(WRITE_AT_ALL, 1_024)).beside("raw-1024"),
    rate("raw-client-1024", clusters -> clusters.raw().throughClient(), MANY).beside("raw-1024"),
    rate("virtual-threads-1024", clusters -> clusters.raw().fromVirtualThreads(), MANY).beside("raw-1024"),
    rate("read-1024", RAW, Work.of(READ, 1_024)),
    rate("read-follower-1024", RAW, Work.of(READ_AT_FOLLOWER, 1_024)).beside("read-1024"),
    rate("large-64", RAW, new Work(WRITE, LARGE_BYTES, 64, 0)),
    rate("large-follower-64", RAW, new Work(WRITE_AT_FOLLOWER, LARGE_BYTES, 64, 0)).beside("large-64"),
    rate("keys-1024", clusters -> clusters.rawForKeys().withKeys(), MANY).beside("raw-1024"),
    rate("map-put-1024", MAP, MANY).beside("raw-1024"),
    rate("map-get-1024", MAP, Work.of(READ, 1_024)).beside("read-1024"),
    row("watch-1", clusters -> clusters.sharedData().watched(), Work.writes(1), Metric.P99).beside("raw-1"),
    rate("lock-spread-64", clusters -> clusters.sharedData().contendedLock(), Work.of(WRITE_AT_ALL, 64))
      .beside("raw-1"));

  private static final List<RatioRow> OF_THE_SHOP = List.of(
    rate("shop-1024", SHOP, MANY),
    rate("shop-64", SHOP, Work.writes(64)),
    rate("shop-1", SHOP, Work.writes(1)),
    rate("shop-spread-1024", SHOP, Work.of(WRITE_AT_ALL, 1_024)).beside("shop-1024"),
    rate("consumer-1024", clusters -> clusters.consumer().completingAtOnce(), MANY).besideOffered(),
    rate("consumer-async-1024", clusters -> clusters.consumer().completingLater(), MANY).besideOffered(),
    rate("bare-post-64", BARE, Work.writes(64)),
    rate("serve-post-64", SERVED, Work.writes(64)).beside("bare-post-64"),
    rate("bare-get-64", BARE, Work.of(READ, 64)),
    rate("serve-get-64", SERVED, Work.of(READ, 64)).beside("bare-get-64"),
    rate("feed-1-reader", clusters -> clusters.web().feed(1), Work.writes(64)).beside("shop-64"),
    rate("feed-100-readers", clusters -> clusters.web().feed(100), Work.writes(64)).beside("shop-64"),
    row("zones", clusters -> clusters.zones().alone(), PACED, Metric.P50),
    row("zones-gets", clusters -> clusters.zones().besideGets(), PACED, Metric.P50).beside("zones"),
    row("zones-lists", clusters -> clusters.zones().besideLists(), PACED, Metric.P50).beside("zones"),
    row("distant", clusters -> Load.closing(clusters.distantBank()), PACED, Metric.P50));

  private static final List<RatioRow> OF_THE_BANK = List.of(
    rate("transfers-1024", BANK, MANY),
    rate("transfers-64", BANK, Work.writes(64)),
    rate("transfers-1", BANK, Work.writes(1)),
    rate("half-reads", BANK, Work.of(HALF_READS, 1_024)).beside("transfers-1024"),
    rate("half-reads-64", BANK, Work.of(HALF_READS, 64)).beside("transfers-64"),
    row("heap", BANK, MANY, Metric.HEAP));

  private static final List<RatioRow> OF_GROUPS = List.of(
    rate("one-group-1024", RAW, MANY),
    rate("groups-1024", clusters -> Load.of(work -> clusters.groups(), List.of()), MANY).beside("one-group-1024"));

  private static final List<RatioRow> OF_RECOVERY = List.of(
    row("restart", clusters -> clusters.recovery().restart(), MANY, Metric.MILLIS),
    row("empty-follower", clusters -> clusters.recovery().emptyFollower(), MANY, Metric.MILLIS).beside("restart"));

  /**
   * The rows that share a JVM, and thus most of their warm-up. The heap of the bank, the timers of 100 idle groups and
   * the large state of a recovery need JVMs of their own. The first row of each list always warms up its JVM, because a
   * row with few callers would leave much of the code uncompiled.
   */
  static final List<List<RatioRow>> BY_JVM = List.of(OF_RAW_NODES, OF_THE_SHOP, OF_THE_BANK, OF_GROUPS, OF_RECOVERY);

  static final List<RatioRow> ALL = BY_JVM.stream().flatMap(List::stream).toList();

  private static RatioRow rate(String name, Source source, Work work) {
    return row(name, source, work, Metric.PER_SECOND);
  }

  private static RatioRow row(String name, Source source, Work work, Metric metric) {
    return new RatioRow(name, source, work, metric, Optional.empty());
  }

  private RatioRow beside(String other) {
    return new RatioRow(name, source, work, metric, Optional.of(new Measure(other, metric)));
  }

  /** A consumer is judged by the events that were written while it was measured. */
  private RatioRow besideOffered() {
    return new RatioRow(name, source, work, metric, Optional.of(new Measure(name, Metric.OFFERED)));
  }

  static RatioRow named(String name) {
    return ALL.stream().filter(row -> row.name.equals(name)).findFirst().orElseThrow();
  }

  RatioTable.Line line() {
    return new RatioTable.Line(new Measure(name, metric), yardstick);
  }

  /** Returns the rows that the argument {@code rows=} names, with their yardsticks, or all rows by default. */
  static List<RatioRow> chosen(Choices choices) {
    List<String> all = ALL.stream().map(RatioRow::name).toList();
    List<String> names = choices.texts("rows", String.join(",", all), all).stream()
      .flatMap(name -> Stream.concat(Stream.of(name), named(name).yardstick.map(Measure::name).stream())).toList();
    return ALL.stream().filter(row -> names.contains(row.name())).toList();
  }
}
