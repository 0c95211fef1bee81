package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.bus.Manager;
import io.rafty.vertx.benchmarks.contenders.BankService;
import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.DocumentService;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.postgres.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes results into copies of the real pages. */
class PublishTest {

  private static final List<Path> PAGES = List.of(Pages.README, Pages.PERFORMANCE, Pages.RAW_RESULTS);

  @TempDir
  Path project;

  private final Results results = new Results();

  @BeforeEach
  void copyThePagesWithoutTheirFigures() throws IOException {
    for (Path page : PAGES) {
      Files.createDirectories(project.resolve(page).getParent());
      Files.copy(Path.of("..").resolve(page), project.resolve(page));
    }
    new Report(new Results()).publish(project);
    new ClusterReport(new Results(), Manager.NAMES).publish(project);
  }

  private void measured(String subject, String name, Metric metric, double... rounds) {
    DoubleStream.of(rounds).forEach(value -> results.add(subject, name, Sample.of(metric, value)));
  }

  private String read(Path page) throws IOException {
    return Files.readString(project.resolve(page));
  }

  private void assertHas(Path page, String text) throws IOException {
    String all = read(page);
    assertTrue(all.contains(text), () -> text + " is not in " + all);
  }

  @Test
  void aCellHasTheMedianAndTheRawTableHasTheRange() throws IOException {
    measured(Contender.OURS, Names.durable(1_024), Metric.PER_SECOND, 150_000, 204_321, 211_000);
    measured(Contender.AERON, Names.durable(1_024), Metric.PER_SECOND, 231_000);
    measured(ShopService.SUBJECT, Names.callers(Names.SHOP, 1_024), Metric.PER_SECOND, 55_555);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "|  | rafty-vertx | Aeron\n| Commands per second, 1,024 callers | 204,000 | 231,000");
    assertEquals(2, read(Pages.PERFORMANCE).split("204,000", -1).length);
    assertHas(Pages.README, "| Commands per second, 1,024 callers | 204,000 | 231,000 |");
    assertHas(Pages.README, "`Service.create` | 55,600 | – |");
    assertHas(Pages.RAW_RESULTS, "204 k (150 k-211 k)");
  }

  @Test
  void transfersHaveAColumnForPostgresOnlyIfItWasMeasured() throws IOException {
    String name = Names.callers(Names.TRANSFERS, 64);
    measured(BankService.SUBJECT, name, Metric.PER_SECOND, 900);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "|  | Service.create\n| Transfers per second, 64 callers | 900\n");

    measured(Postgres.NAME, name, Metric.PER_SECOND, 300);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "| PostgreSQL\n| Transfers per second, 64 callers | 900 | 300\n");
    assertHas(Pages.RAW_RESULTS, "| 300, PostgreSQL | 3.00 x |");
  }

  @Test
  void theReadsOfJgroupsArePublishedWithTheirWeakness() throws IOException {
    String reads = Names.callers(Names.READS_ON_ALL_SERVERS, 64);
    measured(Contender.OURS, Names.callers(Names.ALL_SERVERS, 1_024), Metric.PER_SECOND, 700);
    measured(Contender.OURS, reads, Metric.PER_SECOND, 800);
    new Report(results).publish(project);
    assertHas(Pages.README, "1,024 callers, on all servers | 700 |");
    assertFalse(read(Pages.PERFORMANCE).contains(Names.WEAKER_READS));

    results.note(Names.WEAKER_READS);
    measured(Contender.JGROUPS, reads, Metric.PER_SECOND, 900);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE,
      "| Reads on all servers per second, 64 callers | 800 | 900\n|===\n\n" + Names.WEAKER_READS);
    assertHas(Pages.RAW_RESULTS, "| reads on all servers, 64 callers: per second | 800 | 900 |");
    assertHas(Pages.RAW_RESULTS, Names.WEAKER_READS);
  }

  @Test
  void aPartWithoutResultsLosesItsTableAndItsChart() throws IOException {
    String empty = read(Pages.PERFORMANCE);
    Path chart = project.resolve("src-docs/images/slow-syncs.svg");
    measured(Contender.OURS, Names.callers(Names.SLOW_SYNCS, 8), Metric.PER_SECOND, 2_000);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "image::images/slow-syncs.svg");
    assertFalse(read(Pages.PERFORMANCE).contains("callers.svg"));
    assertTrue(Files.readString(chart).contains("simulated"));

    new Report(new Results()).publish(project);
    assertEquals(empty, read(Pages.PERFORMANCE));
    assertFalse(Files.exists(chart));
  }

  @Test
  void theBaselineAndDistrustedFiguresAreNotPublished() throws IOException {
    measured(Contender.OURS, Names.durable(1_024), Metric.PER_SECOND, 100);
    measured(Baseline.NAME, Names.durable(1_024), Metric.PER_SECOND, 777);
    new Report(results).publish(project);
    Results cluster = new Results();
    for (String manager : Manager.NAMES) {
      cluster.add(manager, Names.KILL + Names.ASTRAY, Sample.of(Metric.MILLIS, 262));
      cluster.add(manager, Names.FREEZE + Names.ASTRAY,
        Sample.of(Metric.MILLIS, manager.equals(Contender.OURS) ? 555 : 777));
    }
    new ClusterReport(cluster, Manager.NAMES).publish(project);
    assertHas(Pages.PERFORMANCE, "killed nodes, ms | 262 | 262");
    assertHas(Pages.RAW_RESULTS, "555");
    for (Path page : PAGES) {
      assertFalse(read(page).contains("777"), page::toString);
    }
  }

  @Test
  void aLibraryGetsTheOptionForAColdStartOnlyIfItHelps() throws IOException {
    for (String library : List.of(Contender.OURS, Contender.AERON)) {
      measured(library, Names.durable(1_024) + Names.COLD, Metric.PER_SECOND, 500);
    }
    measured(Contender.OURS, Names.TUNED_COLD, Metric.PER_SECOND, 400);
    measured(Contender.AERON, Names.TUNED_COLD, Metric.PER_SECOND, 600);
    new Report(results).publish(project);
    assertHas(Pages.README, "first ten seconds | 500 | 600 |");
    assertHas(Pages.PERFORMANCE, "uses `-XX:FreqInlineSize=50` for Aeron.");
  }

  @Test
  void aSingleElectionIsNotHiddenByTheMedian() throws IOException {
    measured(DocumentService.SUBJECT, Names.overload(100, 10), Metric.ELECTIONS, 0, 1, 0);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "| 100 bytes, 10 × capacity | – | – | – | – | 1\n");
  }

  @Test
  void aFailedRoundIsNamedAfterTheTable() throws IOException {
    measured(Contender.OURS, Names.KILLED, Metric.MILLIS, 40, 60, 200);
    results.add(Contender.OURS, Names.KILLED, Sample.FAILED);
    results.add("SOFAJRaft", Names.KILLED, Sample.FAILED);
    new Report(results).publish(project);
    assertHas(Pages.PERFORMANCE, "| Median, ms | 60.0 | failed\n| Maximum, ms | 200 | failed\n|===\n\n"
      + "Some rounds or requests failed for rafty-vertx, SOFAJRaft.");
  }

  @Test
  void noPageChangesIfAMarkerIsMissing() throws IOException {
    String before = read(Pages.PERFORMANCE);
    Files.writeString(project.resolve(Pages.README), "no markers");
    measured(Contender.OURS, Names.KILLED, Metric.MILLIS, 40);
    assertThrows(IllegalArgumentException.class, () -> new Report(results).publish(project));
    assertEquals(before, read(Pages.PERFORMANCE));
  }

  @Test
  void numbersHaveThreeDigits() {
    assertEquals(List.of("0", "0.65", "4.01", "10.0", "211", "1,000", "9,660"),
      DoubleStream.of(0, 0.6512, 4.011, 9.999, 211.4, 999.7, 9_655).mapToObj(Figure::number).toList());
  }

  @Test
  void theManualAndTheReportRoundLatenciesAlike() {
    for (int step = 1_000; step < 20_000; step++) {
      double millis = step / 10_000.0;
      assertEquals(Spread.number(millis), Figure.number(millis), millis + " ms");
    }
  }
}
