package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** No new file can become exempt from the linter and the type checker. */
class LintExemptionsTest {

  private static final String LIST = ".mvn/lint/exempt.properties";
  private static final int MAX_FILES = 1109;

  @Test
  void theListDoesNotGrow() throws IOException {
    assertTrue(patterns().size() <= MAX_FILES, LIST + " has grown: remove the new lines, and fix the findings");
  }

  @Test
  void eachLineNamesAFileThatExists() throws IOException {
    Set<String> files = SourceFile.ofProject().stream().map(file -> file.path().replaceFirst(".*/java/", "**/"))
      .collect(Collectors.toSet());

    assertEquals(List.of(), patterns().stream().filter(pattern -> !files.contains(pattern)).toList(),
      "correct or delete these lines of " + LIST);
  }

  private static List<String> patterns() throws IOException {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(SourceFile.root().resolve(LIST))) {
      properties.load(reader);
    }
    return List.of(properties.getProperty("lint.exempt").split(","));
  }
}
