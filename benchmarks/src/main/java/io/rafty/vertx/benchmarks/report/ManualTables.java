package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Work;
import io.rafty.vertx.benchmarks.postgres.Postgres;
import io.rafty.vertx.benchmarks.report.Figure.Statistic;
import io.rafty.vertx.benchmarks.servers.Etcd;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses and labels the figures of the manual and README. Each figure is in one table of the manual. */
record ManualTables(Results results) {

  /** Returns the text of each generated block of the page "Performance", by the name in the block's markers. */
  Map<String, String> blocks() {
    Map<String, String> blocks = new LinkedHashMap<>();
    blocks.put("charts", CallersChart.all(results).stream().map(Chart::asciidoc).collect(Collectors.joining()));
    blocks.put("machine", results.machines());
    blocks.put("durable", durable().asciidoc() + coldOptions() + allServers());
    blocks.put("slow-syncs", byCallers(Contender.NAMES, Names.SLOW_SYNCS).asciidoc());
    blocks.put("service", byCallers(List.of(ShopService.SUBJECT), Names.SHOP).asciidoc() + transfers().asciidoc());
    blocks.put("distant", byCallers(List.of(Contender.OURS), Names.DISTANT).asciidoc());
    blocks.put("overload", overload().asciidoc());
    blocks.put("failover", failover().asciidoc());
    blocks.put("groups", groups().asciidoc());
    blocks.put("etcd", etcd().asciidoc());
    return blocks;
  }

  /** Returns the table for README. Its rows answer what readers ask most, regardless of which library wins. */
  String headlines() {
    return new FigureTable(results, Contender.NAMES)
      .row("Commands per second, 64 callers, " + Names.SLOW_SYNCS, Names.callers(Names.SLOW_SYNCS, 64),
        Metric.PER_SECOND)
      .row(throughput(1_024), Names.durable(1_024), Metric.PER_SECOND)
      .row(throughput(1_024) + ", first ten seconds", firstSeconds())
      .row(throughput(1_024) + ", on all servers", Names.callers(Names.ALL_SERVERS, 1_024), Metric.PER_SECOND)
      .row(throughput(1_024) + ", `Service.create`", Contender.NAMES.stream().map(library -> new Figure(
        library.equals(Contender.OURS) ? ShopService.SUBJECT : library, Names.callers(Names.SHOP, 1_024),
        Metric.PER_SECOND)).toList())
      .row("Median latency, 1 caller, ms", Names.durable(1), Metric.P50)
      .row("Failover after the leader is killed, ms", Names.KILLED, Metric.MILLIS).markdown();
  }

  /** Each library is measured with and without the option for a cold start, and gets the better result. */
  private List<Figure> firstSeconds() {
    return Contender.NAMES.stream().map(library -> new Figure(library,
      gainsFromColdOption(library) ? Names.TUNED_COLD : Names.durable(1_024) + Names.COLD, Metric.PER_SECOND)).toList();
  }

  private boolean gainsFromColdOption(String library) {
    return results.of(library, Names.TUNED_COLD, Metric.PER_SECOND).median()
      > results.of(library, Names.durable(1_024) + Names.COLD, Metric.PER_SECOND).median();
  }

  private String coldOptions() {
    List<String> gaining = Contender.NAMES.stream().filter(this::gainsFromColdOption).toList();
    return gaining.isEmpty() ? "" : "The row about the first ten seconds uses `" + Subject.COLD_OPTION + "` for "
      + (gaining.equals(Contender.NAMES) ? "all libraries" : String.join(", ", gaining)) + ".\n\n";
  }

  private static String throughput(int callers) {
    return "Commands per second, " + Names.callers(callers);
  }

  private FigureTable throughputs(List<String> subjects, String load) {
    FigureTable table = new FigureTable(results, subjects);
    for (int callers : List.of(1, 8, 64, 1_024)) {
      table.row(throughput(callers), Names.callers(load, callers), Metric.PER_SECOND);
    }
    return table;
  }

  private static FigureTable withLatencies(FigureTable table, String load) {
    return table.row("Median latency, 1 caller, ms", Names.callers(load, 1), Metric.P50)
      .row("p99 latency, 1 caller, ms", Names.callers(load, 1), Metric.P99)
      .row("Median latency, independent callers, ms", Names.independent(load), Metric.P50)
      .row("p99 latency, independent callers, ms", Names.independent(load), Metric.P99);
  }

  private FigureTable byCallers(List<String> subjects, String load) {
    return withLatencies(throughputs(subjects, load), load);
  }

  private FigureTable durable() {
    FigureTable table = throughputs(Contender.NAMES, Names.DURABLE)
      .row(throughput(1_024) + ", first ten seconds", firstSeconds());
    return withLatencies(table, Names.DURABLE)
      .row("p99 latency, 1,024 callers, ms", Names.durable(1_024), Metric.P99)
      .row("CPU time per command, 1,024 callers, µs", Names.durable(1_024), Metric.CPU);
  }

  /** The table of commands and reads on all servers, with what a reader must know to compare its columns. */
  private String allServers() {
    FigureTable table = new FigureTable(results, Contender.NAMES);
    for (String load : Names.LOADS_OF_ALL_SERVERS) {
      for (int callers : Names.FEW_TO_MANY_CALLERS) {
        table.row(Character.toUpperCase(load.charAt(0)) + load.substring(1) + " per second, " + Names.callers(callers),
          Names.callers(load, callers), Metric.PER_SECOND);
      }
    }
    String figures = table.asciidoc();
    if (figures.isEmpty()) {
      return "";
    }
    boolean hasWeakerReads = results.notes().containsKey(Names.WEAKER_READS);
    return "In the next table, _all servers_ means that each request goes to the next of the three servers, as behind a"
      + " load balancer. The reads of rafty-vertx and SOFAJRaft are linearizable, and do not rely on clocks. SOFAJRaft"
      + " does not forward commands, so the benchmark forwards them in batches. Aeron has no reads outside its log,"
      + " and its clients connect to the leader.\n\n" + figures + (hasWeakerReads ? Names.WEAKER_READS + "\n\n" : "");
  }

  private FigureTable transfers() {
    FigureTable table = new FigureTable(results, List.of(ShopService.SUBJECT, Postgres.NAME));
    for (int callers : Names.FEW_TO_MANY_CALLERS) {
      String name = Names.callers(Names.TRANSFERS, callers);
      table.row("Transfers per second, " + Names.callers(callers), Stream.of(BankService.SUBJECT, Postgres.NAME)
        .map(subject -> new Figure(subject, name, Metric.PER_SECOND)).toList());
    }
    return table;
  }

  private FigureTable overload() {
    FigureTable table = new FigureTable(results,
      List.of("Offered per second", "Successful per second", "Rejected per second", "Unknown outcomes", "Elections"));
    for (String name : overloadNames()) {
      table.row(name, List.of(new Figure(DocumentService.SUBJECT, name, Metric.OFFERED),
        new Figure(DocumentService.SUBJECT, name, Metric.PER_SECOND),
        new Figure(DocumentService.SUBJECT, name, Metric.REJECTED),
        new Figure(DocumentService.SUBJECT, name, Metric.UNKNOWN, Statistic.TOTAL),
        new Figure(DocumentService.SUBJECT, name, Metric.ELECTIONS, Statistic.TOTAL)));
    }
    return table;
  }

  private static List<String> overloadNames() {
    return Stream.of(Work.PAYLOAD, Names.LARGE_DOCUMENT_BYTES).<String>mapMulti((bytes, names) -> {
      names.accept(Names.capacity(bytes));
      Names.OVERLOADS.forEach(times -> names.accept(Names.overload(bytes, times)));
    }).toList();
  }

  private FigureTable failover() {
    return new FigureTable(results, Contender.NAMES).row("Median, ms", Names.KILLED, Metric.MILLIS)
      .row("Maximum, ms", Names.KILLED, Metric.MILLIS, Statistic.MAXIMUM);
  }

  private FigureTable groups() {
    return new FigureTable(results, List.of(Names.groups(100), Names.groups(1)))
      .row("Commands per second, 1,024 callers in all", Names.GROUPS, Metric.PER_SECOND)
      .row("CPU time per command, µs", Names.GROUPS, Metric.CPU);
  }

  private FigureTable etcd() {
    return new FigureTable(results, List.of(Contender.OURS, Etcd.NAME))
      .row("Puts per second, own client, 256 callers", Names.CLIENT, Metric.PER_SECOND)
      .row("Puts per second, own client, 256 callers, first ten seconds", Names.CLIENT + Names.COLD, Metric.PER_SECOND)
      .row("Puts per second, plain HTTP, 64 callers", Names.http(64), Metric.PER_SECOND)
      .row("Puts per second, plain HTTP, 256 callers", Names.http(256), Metric.PER_SECOND)
      .row("Time from the start to the first write, ms", Names.START, Metric.MILLIS)
      .row("p99 latency at 2,000 puts per second, first ten seconds, ms", Names.STEADY, Metric.P99)
      .row("CPU use of three idle servers, % of a core", Names.IDLE, Metric.BUSY)
      .row("Resident memory of an idle server, MiB", Names.AT_REST, Metric.RESIDENT)
      .row("Resident memory of a server after the load, MiB", Names.AFTER_LOAD, Metric.RESIDENT);
  }
}
