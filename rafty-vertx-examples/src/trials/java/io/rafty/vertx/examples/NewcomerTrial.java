package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * All commands of "Getting started", from {@code git clone} of the last commit on, take less than five minutes, on
 * each JDK of {@code -Drafty.jdks=FOLDER,FOLDER} or else on this one. The ports of the page must be free.
 */
class NewcomerTrial {

  private static final Path MANUAL = Newcomer.ROOT.resolve("src-docs");
  private static final Duration AT_MOST = Duration.ofMinutes(5);
  private static final String TOGETHER = "together";

  /** Of the JVM, about code that a later version will refuse. */
  private static final Pattern WARNING = Pattern.compile("WARNING: .*(deprecated|restricted|reflective)");

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void fromGitCloneToYourOwnClusterTakesLessThanFiveMinutes(@TempDir Path folder) throws IOException {
    StringBuilder head = new StringBuilder("| seconds on " + LocalDate.now() + ", with "
      + Runtime.getRuntime().availableProcessors() + " processors");
    Map<String, String> rows = new LinkedHashMap<>();
    for (String jdk : System.getProperty("rafty.jdks", System.getProperty("java.home")).split(",")) {
      head.append(" | Java ")
        .append(Files.readString(Path.of(jdk, "release")).replaceFirst("(?s).*JAVA_VERSION=\"(\\d+).*", "$1"));
      follow(new Newcomer(Files.createTempDirectory(folder, "home"), Path.of(jdk)))
        .forEach((part, duration) -> rows.merge(part, " | " + duration.toSeconds(), String::concat));
    }
    String table = rows.entrySet().stream().map(row -> "| " + row.getKey() + row.getValue() + "\n")
      .collect(Collectors.joining("", "|===\n" + head + "\n\n", "|===\n"));
    System.out.println(table);
  }

  /** Follows the page, and returns the time under each heading. */
  private static Map<String, Duration> follow(Newcomer newcomer) throws IOException {
    List<Step> steps = Typist.steps(MANUAL.resolve("getting-started.adoc"));
    Typist typist = newcomer.typist();
    List<Duration> durations = typist.run(steps, AT_MOST.multipliedBy(2));
    Map<String, Duration> parts = new LinkedHashMap<>();
    for (int step = 0; step < steps.size(); step++) {
      parts.merge(steps.get(step).heading(), durations.get(step), Duration::plus);
    }
    parts.put(TOGETHER, durations.stream().reduce(Duration.ZERO, Duration::plus));
    assertFalse(WARNING.matcher(typist.logs()).find(), typist::logs);
    assertTrue(parts.get(TOGETHER).compareTo(AT_MOST) < 0, () -> newcomer.jdk() + ": " + parts);
    return parts;
  }
}
