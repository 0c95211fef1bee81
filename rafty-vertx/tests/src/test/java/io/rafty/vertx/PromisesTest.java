package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The judges and the planted bugs that {@code PROMISES.md} names must exist. */
class PromisesTest {

  private static final Path LIBRARY = SourceFile.root().resolve("rafty-vertx");

  /** One column of all tables in a file, without their heads. */
  private static List<String> column(Path file, int number) throws IOException {
    List<String> lines = Files.readAllLines(file);
    List<String> cells = new ArrayList<>();
    for (int i = 1; i < lines.size(); i++) {
      if (lines.get(i).startsWith("| ") && lines.get(i - 1).startsWith("|")) {
        cells.add(lines.get(i).split("\\|")[number].strip());
      }
    }
    return cells;
  }

  private static void assertKnown(int column, Set<String> known) throws IOException {
    List<String> named = column(LIBRARY.resolve("tests/PROMISES.md"), column);
    assertFalse(named.isEmpty());
    assertEquals(List.of(), named.stream().filter(name -> !known.contains(name)).toList(),
      "correct these names in PROMISES.md");
  }

  @Test
  void eachJudgeExists() throws IOException {
    Set<String> tests = new HashSet<>();
    for (String module : Stream.concat(SourceFile.MODULES.stream(), Stream.of("tests")).toList()) {
      try (Stream<Path> files = Files.walk(LIBRARY.resolve(module).resolve("src/test/java"))) {
        files.forEach(file -> tests.add("`" + file.getFileName().toString().replace(".java", "") + "`"));
      }
    }
    assertKnown(2, tests);
  }

  @Test
  void eachPlantedBugExists() throws IOException {
    Set<String> bugs = new HashSet<>();
    try (Stream<Path> tables = Files.list(LIBRARY.resolve("tests/src/test/resources/mutations"))) {
      for (Path table : tables.toList()) {
        bugs.addAll(column(table, 1));
      }
    }
    assertKnown(3, bugs);
  }
}
