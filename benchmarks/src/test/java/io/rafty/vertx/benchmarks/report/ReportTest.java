package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.ShopService;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From kept results to the raw tables. */
class ReportTest {

  @TempDir
  Path folder;

  private void keep(String part, String name, double millis, String note) throws IOException {
    Results results = new Results();
    results.note(note);
    results.add(Contender.OURS, name, Sample.of(Metric.MILLIS, millis).with(Metric.OTHER_LOAD, 7));
    results.write(folder, part);
  }

  @Test
  void aPartThatRunsAgainReplacesOnlyItsOwnResults() throws IOException {
    keep("start", Names.START, 900, "On Monday.");
    keep("failover", Names.KILLED, 70, "On Monday.");
    keep("failover", Names.KILLED, 40, "On Tuesday.");
    String page = new Report(Results.read(folder)).page();
    for (String said : List.of("first write: ms | 900 |", "next commit: ms | 40.0 |  |  | others 7",
      "* `start`: On Monday.", "* `failover`: On Tuesday.")) {
      assertTrue(page.contains(said), () -> said + " is not in " + page);
    }
  }

  @Test
  void withoutResultsThereIsNoTableAndNothingIsPlotted() {
    String page = new Report(new Results()).page();
    assertEquals("", page);
  }

  @Test
  void eachFigureStandsOnceAndOnlyMeasuredLibrariesHaveAColumn() {
    Results results = new Results();
    results.add(Contender.OURS, Names.durable(64), Sample.of(Metric.PER_SECOND, 333));
    results.add(Contender.OURS, Names.KILLED, Sample.of(Metric.MILLIS, 444));
    for (int round = 0; round < 2; round++) {
      String page = new Report(results).page();
      assertEquals(List.of(2, 2), List.of(page.split("333").length, page.split("444").length), page);
      assertEquals(round == 1, page.contains("SOFAJRaft"), page);
      results.add("SOFAJRaft", Names.KILLED, Sample.of(Metric.MILLIS, 900));
    }
  }

  private static Results throughputs(Map<String, Integer> bySubject) {
    Results results = new Results();
    bySubject.forEach((subject, rate) ->
      results.add(subject, Names.durable(1_024), Sample.of(Metric.PER_SECOND, rate)));
    return results;
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> part + " is not in " + text);
    }
  }

  @Test
  void eachPeerWithSeveralRoundsHasItsOwnRatio() {
    Results results = throughputs(Map.of(Contender.OURS, 600, "jgroups-raft", 300, "Aeron", 100));
    results.add("jgroups-raft", Names.durable(1_024), Sample.of(Metric.PER_SECOND, 300));
    Report report = new Report(results);
    assertHas(report.page(), "| 300 (300-300); ratio 2.00 x |", "| 100 |");
    assertHas(report.summary(), "300 (300-300), jgroups-raft | 2.00 x", "100, Aeron | 6.00 x");
  }

  @Test
  void theBaselineHasItsOwnRowsAndIsNeverTheBestOfTheOthers() {
    Report report = new Report(throughputs(Map.of(Contender.OURS, 600, "jgroups-raft", 300, Baseline.NAME, 400)));
    assertHas(report.summary(), "| 600 | 300, jgroups-raft | 2.00 x |");
    assertHas(report.page(), "### Against the baseline", "| 600 | 400, baseline | 1.50 x |");
  }

  @Test
  void withoutABaselineItsTableIsLeftOut() {
    assertFalse(new Report(throughputs(Map.of(Contender.OURS, 600))).page().contains("baseline"));
  }

  @Test
  void aBaselineThatFailedIsShown() {
    Results results = throughputs(Map.of(Contender.OURS, 600));
    results.add(Baseline.NAME, Names.durable(1_024), Sample.FAILED);
    assertHas(new Report(results).page(), "| 600 | 1 of 1 failed, baseline |  |");
  }

  @Test
  void groupsFailoverAndEachJdkStandOnceBesideTheBaseline() {
    Results results = new Results();
    results.add(Names.groups(100), Names.GROUPS, Sample.of(Metric.PER_SECOND, 777));
    results.add(Names.groupsOfBaseline(100), Names.GROUPS, Sample.of(Metric.PER_SECOND, 111));
    results.add(Contender.OURS, Names.KILLED, Sample.of(Metric.MILLIS, 444));
    results.add(Baseline.NAME, Names.KILLED, Sample.of(Metric.MILLIS, 888));
    results.add(Names.ON_JAVA + 25, Names.START, Sample.of(Metric.MILLIS, 500));
    results.add(Baseline.NAME, Names.START, Sample.of(Metric.MILLIS, 2_500));
    String page = new Report(results).page();
    assertHas(page, "777, 100 groups | 111, 100 groups of the baseline | 7.00 x", "444 | 888, baseline | 2.00 x",
      "ms, rafty-vertx on Java 25 | 500 | 2500, baseline | 5.00 x");
    assertEquals(List.of(2, 2), List.of(page.split("777").length, page.split("444").length), page);

    String published = new Report(results.forPublication()).page();
    assertHas(published, "| 777, 100 groups |", "| 444 |");
    assertFalse(published.contains("baseline"), published);
  }

  @Test
  void theServiceIsComparedWithTheServiceOfTheBaseline() {
    Results results = new Results();
    Map.of(ShopService.SUBJECT, 300, ShopService.SUBJECT_OF_BASELINE, 200).forEach((subject, rate) ->
      results.add(subject, Names.callers(Names.SHOP, 1_024), Sample.of(Metric.PER_SECOND, rate)));
    assertHas(new Report(results).summary(), "300, Service.create | 200, Service.create of the baseline | 1.50 x");
  }

  @Test
  void aPublishedCommandNeedsNoBaseline() throws IOException {
    keep("start", Names.START, 900, "`compare parts=start baseline=FOLDER` on Monday.");
    assertHas(new Report(Results.read(folder).forPublication()).page(), "`start`: `compare parts=start` on Monday.");
  }

  @Test
  void filesInMemoryCauseAWarning() {
    assertTrue(Scratch.warning("tmpfs").contains("memory"));
    assertEquals("", Scratch.warning("ext4"));
  }
}
