package io.rafty.vertx.benchmarks.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.load.Metric;
import io.rafty.vertx.benchmarks.load.Sample;
import io.rafty.vertx.benchmarks.machine.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From kept results to the pages. */
class ReportTest {

  private static final String BEGIN = "<!-- benchmarks: written by `publish` -->\n";
  private static final String END = "<!-- end of benchmarks -->\n";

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
    for (String said : List.of("first write: ms | 900 |", "next commit: ms | 40.0 |  |  | -; 7",
      "* `start`: On Monday.", "* `failover`: On Tuesday.")) {
      assertTrue(page.contains(said), () -> said + " is not in " + page);
    }
  }

  @Test
  void withoutResultsThereIsNoTableAndNothingIsPlotted() {
    String page = new Report(new Results()).page();
    assertFalse(page.contains("|===") || page.contains("image::"), page);
  }

  @Test
  void eachFigureStandsOnceAndOnlyMeasuredLibrariesHaveAColumn() {
    Results results = new Results();
    results.add(Contender.OURS, Names.durable(256), Sample.of(Metric.PER_SECOND, 333));
    results.add(Contender.OURS, Names.KILLED, Sample.of(Metric.MILLIS, 444));
    for (int round = 0; round < 2; round++) {
      String page = new Report(results).page();
      assertEquals(List.of(2, 2), List.of(page.split("333").length, page.split("444").length), page);
      assertEquals(round == 1, page.contains("Ratis"), page);
      results.add("Ratis", Names.KILLED, Sample.of(Metric.MILLIS, 900));
    }
  }

  @Test
  void readmeHasTheRowsThatPublishWrites() throws IOException {
    String readme = Files.readString(Path.of("..", "README.md"));
    String manual = Files.readString(Path.of("..", "src-docs", "_benchmarks.adoc"));
    for (Row row : new Rows(new Results()).headlines()) {
      String start = "| " + row.label() + " | ";
      String line = readme.lines().filter(each -> each.startsWith(start)).findFirst().orElseThrow();
      assertTrue(manual.contains(line.substring(0, line.indexOf(" |", start.length()))), line);
    }
  }

  @Test
  void onlyTheTextBetweenTheMarksIsReplaced() {
    assertEquals("before\n" + BEGIN + "new\n" + END + "after",
      Report.between("before\n" + BEGIN + "old\n" + END + "after", "new\n"));
  }

  @Test
  void aPageWithoutMarksIsNotTouched() {
    assertThrows(IllegalArgumentException.class, () -> Report.between("no marks", "new"));
  }

  @Test
  void filesInMemoryCauseAWarning() {
    assertTrue(Scratch.warning("tmpfs").contains("memory"));
    assertEquals("", Scratch.warning("ext4"));
  }
}
