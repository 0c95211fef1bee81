package io.rafty.vertx.summary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportsTest {

  private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
  private static final String NO_BROWSER = """
    <skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: install chromium
    \tat Browser.program]]></skipped>""";

  @TempDir
  private Path project;

  @Test
  void eachReasonForSkippingIsToldOnceWithItsTests() throws IOException {
    report("library/ops", "BrowserTest", START, NO_BROWSER);
    report("examples", "PageTest", START, NO_BROWSER);

    assertEquals("\nSKIPPED in BrowserTest, PageTest:\n  install chromium\n", summary());
  }

  @Test
  void aFailureIsToldWithItsCommandAndItsReport() throws IOException {
    Path report = report("library/core", "VoteTest", START, """
      <failure><![CDATA[AssertionError: two leaders
      \tat VoteTest.works
      repeat it with: ./mvnw test]]></failure>""");

    assertEquals("\nFAILED VoteTest#works:\n  AssertionError: two leaders\n  repeat it with: ./mvnw test\n  all of it: "
      + project.relativize(report.resolveSibling("raft.VoteTest.txt")) + "\n", summary());
  }

  @Test
  void nothingIsToldOfOlderBuildsOrOfTestsThatPassOrAreForAnotherSystem() throws IOException {
    report("examples", "PageTest", START.minusSeconds(1), NO_BROWSER);
    report("examples", "VoteTest", START, "");
    report("examples", "WindowsTest", START, "<skipped message=\"Disabled on operating system: Linux\"/>");

    assertEquals("", summary());
  }

  private String summary() {
    return new TestReports(project, START).summary();
  }

  private Path report(String module, String test, Instant written, String outcome) throws IOException {
    Path folder = Files.createDirectories(project.resolve(module).resolve("target/surefire-reports"));
    for (Path each = project.resolve(module); !each.equals(project); each = each.getParent()) {
      Files.writeString(each.resolve("pom.xml"), "");
    }
    return Files.setLastModifiedTime(Files.writeString(folder.resolve("TEST-raft." + test + ".xml"),
      "<testsuite><testcase name=\"works\" classname=\"raft." + test + "\">" + outcome + "</testcase></testsuite>"),
      FileTime.from(written));
  }
}
