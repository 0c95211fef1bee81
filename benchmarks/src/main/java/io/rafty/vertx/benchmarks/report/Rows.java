package io.rafty.vertx.benchmarks.report;

import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.postgres.Postgres;
import io.rafty.vertx.benchmarks.servers.Etcd;
import java.util.List;
import java.util.stream.Stream;

/** The rows of the raw tables. Only those against the baseline repeat a figure of another table. */
record Rows(Results results) {

  private static final int GROUPS = 100;

  List<Row> servers() {
    return Stream.concat(starts(Etcd.NAME), Stream.of(
      etcd(Names.STEADY, Metric.P99),
      etcd(Names.STEADY, Metric.MAX),
      etcd(Names.http(256) + Names.COLD, Metric.PER_SECOND),
      etcd(Names.http(64), Metric.PER_SECOND),
      etcd(Names.http(256), Metric.PER_SECOND),
      etcd(Names.CLIENT + Names.COLD, Metric.PER_SECOND),
      etcd(Names.CLIENT, Metric.PER_SECOND),
      etcd(Names.IDLE, Metric.BUSY),
      etcd(Names.AT_REST, Metric.RESIDENT),
      etcd(Names.AFTER_LOAD, Metric.RESIDENT))).toList();
  }

  List<Row> transfers() {
    return Names.FEW_TO_MANY_CALLERS.stream().map(callers -> new Row(results, Names.callers(Names.TRANSFERS, callers),
      Metric.PER_SECOND, BankService.SUBJECT, List.of(Postgres.NAME))).toList();
  }

  /** On the JDK of the run, and on any other. */
  private Stream<Row> starts(String rival) {
    return Stream.concat(Stream.of(Contender.OURS), results.subjects().filter(name -> name.startsWith(Names.ON_JAVA)))
      .map(subject -> new Row(results, Names.START, Metric.MILLIS, subject, List.of(rival)));
  }

  /** A figure is in another table instead, once a peer or the baseline has been measured for it. */
  List<Row> withoutPeers() {
    List<Row> compared = Stream.concat(libraries().stream(), baseline().stream()).filter(row -> !row.rival().isEmpty())
      .toList();
    return Stream.of(
      Stream.of(
        alone(Names.KILLED, Metric.MILLIS),
        alone(Names.independent(Names.DURABLE), Metric.HEAP),
        groups(Metric.PER_SECOND, Names.groups(1)),
        groups(Metric.CPU, Names.groups(1))),
      byCallers(Names.SHOP, ShopService.SUBJECT, List.of()),
      byCallers(Names.DISTANT, Contender.OURS, List.of())).flatMap(rows -> rows)
      .filter(row -> !row.rival().isEmpty() || compared.stream()
        .noneMatch(other -> other.name().equals(row.name()) && other.metric() == row.metric()))
      .toList();
  }

  /** Only the rows for which the baseline was tried. */
  List<Row> baseline() {
    List<String> baseline = List.of(Baseline.NAME);
    return Stream.of(
      byCallers(Names.DURABLE, Contender.OURS, baseline),
      Stream.of(
        before(Names.durable(1_024) + Names.COLD, Metric.PER_SECOND),
        before(Names.TUNED_COLD, Metric.PER_SECOND),
        before(Names.durable(1_024), Metric.COMPILERS),
        before(Names.independent(Names.DURABLE), Metric.HEAP)),
      byCallers(Names.SLOW_SYNCS, Contender.OURS, baseline),
      allServers(baseline),
      byCallers(Names.DISTANT, Contender.OURS, baseline),
      byCallers(Names.SHOP, ShopService.SUBJECT, List.of(ShopService.SUBJECT_OF_BASELINE)),
      Stream.of(
        groups(Metric.START, Names.groupsOfBaseline(GROUPS)),
        groups(Metric.COMPILERS, Names.groupsOfBaseline(GROUPS)),
        groups(Metric.PER_SECOND, Names.groupsOfBaseline(GROUPS)),
        new Row(results, Names.GROUPS + Names.COLD, Metric.PER_SECOND, Names.groups(GROUPS),
          List.of(Names.groupsOfBaseline(GROUPS)))),
      starts(Baseline.NAME),
      Stream.of(
        before(Names.STEADY, Metric.P99),
        before(Names.KILLED, Metric.MILLIS))).flatMap(rows -> rows).filter(row -> !row.rival().isEmpty()).toList();
  }

  private Stream<Row> byCallers(String load, String ours, List<String> rivals) {
    return Stream.concat(
      Stream.of(1, 8, 64, 1_024)
        .map(callers -> new Row(results, Names.callers(load, callers), Metric.PER_SECOND, ours, rivals)),
      Stream.of(Names.callers(load, 1), Names.independent(load)).flatMap(name -> Stream.of(Metric.P50, Metric.P99)
        .map(metric -> new Row(results, name, metric, ours, rivals))));
  }

  List<Row> libraries() {
    return Stream.of(byCallers(Names.DURABLE, Contender.OURS, Contender.PEERS),
      byCallers(Names.SLOW_SYNCS, Contender.OURS, Contender.PEERS), otherLoads(), allServers(Contender.PEERS))
      .flatMap(rows -> rows).toList();
  }

  private Stream<Row> allServers(List<String> rivals) {
    return Names.LOADS_OF_ALL_SERVERS.stream().flatMap(load -> byCallers(load, Contender.OURS, rivals));
  }

  private Stream<Row> otherLoads() {
    return Stream.of(
      peers(Names.durable(1_024) + Names.COLD, Metric.PER_SECOND),
      peers(Names.TUNED_COLD, Metric.PER_SECOND),
      peers(Names.durable(1_024), Metric.P99),
      peers(Names.durable(1_024), Metric.CPU),
      peers(Names.durable(1_024), Metric.ALLOCATED),
      peers(Names.durable(1_024), Metric.COMPILERS),
      peers(Names.KILLED, Metric.MILLIS));
  }

  private Row peers(String name, Metric metric) {
    return new Row(results, name, metric, Contender.OURS, Contender.PEERS);
  }

  private Row etcd(String name, Metric metric) {
    return new Row(results, name, metric, Contender.OURS, List.of(Etcd.NAME));
  }

  private Row before(String name, Metric metric) {
    return new Row(results, name, metric, Contender.OURS, List.of(Baseline.NAME));
  }

  private Row groups(Metric metric, String rival) {
    return new Row(results, Names.GROUPS, metric, Names.groups(GROUPS), List.of(rival));
  }

  private Row alone(String name, Metric metric) {
    return new Row(results, name, metric, Contender.OURS, List.of());
  }
}
