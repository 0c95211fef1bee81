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
    for (String said : List.of("first write: ms | 900 |", "next commit: ms | 40.0 |  |  | at most 50 | met |  | 7",
      "* `start`: On Monday.", "* `failover`: On Tuesday.")) {
      assertTrue(page.contains(said), () -> said + " is not in " + page);
    }
  }

  @Test
  void withoutResultsNoGoalIsMetAndNothingIsPlotted() {
    String page = new Report(new Results()).page();
    assertTrue(page.contains("not measured"));
    assertFalse(page.contains("| met") || page.contains("image::"), page);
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
