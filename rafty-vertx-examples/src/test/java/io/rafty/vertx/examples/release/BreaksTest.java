package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each allowed break has its upgrade step, and belongs to a check, which fails once the break is stale. */
class BreaksTest {

  private final Breaks planted = Breaks.parse("routes.txt | GET /old: | use `/new`");

  @Test
  void everyBreakHasItsStepInTheChangelog() throws IOException {
    assertEquals(List.of(), Breaks.ofProject().withoutStepIn(Files.readString(Path.of("../CHANGELOG.md"))),
      "Write the upgrade step of each break in CHANGELOG.md");
  }

  @Test
  void everyBreakNamesACheck() throws IOException {
    Set<String> checks = new HashSet<>(Set.of(ReleasedProgramsTest.CHECK));
    try (Stream<Path> files = Files.walk(Checksums.OF_PROJECT.releases())) {
      files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".txt")).forEach(checks::add);
    }
    assertEquals(List.of(), Breaks.ofProject().all().stream().filter(each -> !checks.contains(each.check())).toList(),
      () -> "Begin each break with one of " + checks);
  }

  @Test
  void aBreakWithoutItsStepIsFound() {
    assertEquals(planted.all(), planted.withoutStepIn("- `/old` is gone."));
    assertEquals(List.of(), planted.withoutStepIn("- `/old` is gone, so use\n  `/new`."));
    assertThrows(IllegalArgumentException.class, () -> Breaks.parse("routes.txt | GET /old: | "));
  }

  @Test
  void aLostFactFailsUnlessItIsListedAndAStaleBreakFails() {
    Listing now = new Listing();
    now.add("GET /kept", "status 200");
    List<String> lost = now.lostOf(List.of("GET /kept: status 200", "GET /old: status 200"));

    planted.assertExactly("routes.txt", lost);
    assertThrows(AssertionError.class, () -> planted.assertExactly("group-routes.txt", lost));
    assertThrows(AssertionError.class, () -> planted.assertExactly("routes.txt",
      now.lostOf(List.of("GET /kept: status 204", "GET /old: status 200"))));
    assertThrows(AssertionError.class, () -> planted.assertExactly("routes.txt", List.of()));
  }
}
