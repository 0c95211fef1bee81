package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.contenders.Baseline;
import io.rafty.vertx.benchmarks.contenders.Contender;
import io.rafty.vertx.benchmarks.contenders.Subject;
import io.rafty.vertx.benchmarks.machine.SlowSyncs;
import io.rafty.vertx.benchmarks.report.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The baseline runs only if it is named, and then on its own library. */
class SubjectParserTest {

  @TempDir
  Path checkout;

  private static List<Subject> chosen(String... args) throws IOException {
    return SubjectParser.chosen(new Choices(List.of(args)));
  }

  @Test
  void withoutAFolderThereIsNoBaseline() throws IOException {
    assertEquals(List.of(new Subject(Contender.OURS, List.of())), chosen());
  }

  @Test
  void aCheckoutThatWasNotBuiltIsRefused() {
    String said = assertThrows(UsageException.class, () -> chosen("baseline=" + checkout)).getMessage();
    assertTrue(said.contains(checkout.toString()) && said.contains("./mvnw"), said);
  }

  @Test
  void theJarsOfTheBaselineComeFirst() throws IOException {
    Path jars = Files.createDirectories(checkout.resolve("benchmarks/target/lib")).toRealPath();
    List<String> jvm = chosen("baseline=" + checkout).get(1).jvm();
    assertTrue(jvm.get(jvm.indexOf("-cp") + 1).startsWith(jars.toString()), jvm::toString);
  }

  @Test
  void theBaselineGetsOurOptionsForAColdStart() {
    List<String> ours = Subject.of(Contender.OURS).tunedForColdStart().jvm();
    Subject baseline = new Baseline(checkout).subject(Baseline.NAME);
    List<String> tuned = baseline.tunedForColdStart().jvm();
    assertTrue(tuned.containsAll(ours) && tuned.containsAll(baseline.jvm()), tuned::toString);
  }

  @Test
  void aSubjectOnASlowDiskKeepsItsOptionsAndIsChecked() {
    Subject aeron = Subject.of(Contender.AERON);
    Subject slow = aeron.on(new SlowSyncs(Path.of("slow.so")));
    assertEquals(List.of("env", "LD_PRELOAD=slow.so"), slow.launcher());
    assertTrue(slow.jvm().containsAll(aeron.jvm()) && slow.jvm().contains(SlowSyncs.JVM_OPTION), slow::toString);
  }

  @Test
  void ourLibraryIsNotMeasuredUnderTheNameOfTheBaseline() throws Exception {
    Baseline.checkLoaded(Contender.OURS);
    assertThrows(IllegalStateException.class, () -> Baseline.checkLoaded(Baseline.NAME));
    assertThrows(IllegalStateException.class, () -> Baseline.checkLoaded(Names.groupsOfBaseline(100)));
  }
}
