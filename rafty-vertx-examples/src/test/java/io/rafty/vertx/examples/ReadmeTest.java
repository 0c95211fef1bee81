package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** README and that of the examples agree with the sources, and with running servers. */
class ReadmeTest {

  private static final Path ROOT = Path.of("..");

  /** Stands in for Maven, which has built everything already. In {@link ReadmeTrial}, nothing stands in. */
  private static final String EXEC_JAVA = """
    #!/usr/bin/env bash
    for each; do
      case $each in -Dexec.mainClass=*) main=${each#*=} ;; -Dexec.args=*) args=${each#*=} ;; esac
    done
    exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m ${main:-%s} $args
    """;

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void freshServersAnswerEveryCommandAsPrinted(@TempDir Path folder) throws IOException {
    follow(Readme.MAIN, 3, folder);
  }

  @Test
  @Tag("trials")
  @DisabledOnOs(OS.WINDOWS)
  void freshServersAnswerEveryCommandOfTheExamplesAsPrinted(@TempDir Path folder) throws IOException {
    follow(Readme.EXAMPLES, 20, folder);
  }

  private static void follow(String readme, int moreStepsThan, Path folder) throws IOException {
    String example = FreePorts.prefix(6);
    String others = FreePorts.prefix(6);
    String guests = FreePorts.prefix(6);
    Path maven = Files.writeString(folder.resolve("mvnw"), EXEC_JAVA.formatted(Pom.root().first("exec.mainClass")));
    assertTrue(maven.toFile().setExecutable(true));
    Launcher.install(folder);
    // in two passes, since a free port may itself contain 800, 808 or 900
    List<Step> steps = Readme.steps(readme).stream().filter(step -> !step.build())
      .map(step -> step.with("exec:java >", "exec:java -Dexec.args=--base-port=8081 >")
        .with("900", "OTHERS").with("800", "GUESTS").with("808", example).with("OTHERS", others)
        .with("GUESTS", guests)).toList();
    assertTrue(steps.size() > moreStepsThan, steps::toString);
    Typist.in(folder, Map.of("CLASSPATH", System.getProperty("java.class.path"))).run(steps, Duration.ofMinutes(4));
  }

  @Test
  void noCommandHidesInTheProseWhereNoTestRunsIt() throws IOException {
    assertEquals(List.of(), Pattern.compile("`(\\./mvnw|curl|java) [^`]+`")
      .matcher(Readme.text(Readme.MAIN) + Readme.text(Readme.EXAMPLES)).results().map(MatchResult::group).toList());
  }

  @Test
  void theVersionsAreThoseOfTheBuild() throws IOException {
    String top = Readme.text(Readme.MAIN).split("\n## ")[0];
    Pom pom = Pom.root();
    assertTrue(Readme.text(Readme.MAIN).contains("<version>" + pom.first("version") + "<"));
    assertTrue(top.contains("Java " + pom.first("maven.compiler.release") + " "), top);
    assertTrue(top.contains("Vert.x 5.1 or " + pom.first("vertx.version").replaceFirst("\\.\\d+$", ",")), top);
  }

  @Test
  void theTablesListAsManyPlantedBugsAsClaimed() throws IOException {
    long planted = 0;
    try (Stream<Path> tables = Files.list(ROOT.resolve("rafty-vertx/tests/src/test/resources/mutations"))) {
      for (Path table : tables.toList()) {
        planted += Files.readAllLines(table).stream().filter(line -> line.startsWith("| ")).skip(1).count();
      }
    }
    int claimed = Integer.parseInt(Pattern.compile("More than (\\d+) \\[known bugs]").matcher(Readme.text(Readme.MAIN))
      .results().findFirst().orElseThrow().group(1));
    assertTrue(planted > claimed, "the tables list only " + planted + " bugs");
  }

  @ParameterizedTest
  @CsvSource({"CounterApplication, static final class, private Counter",
    "MinimalApplication, record Book, public static void main"})
  void aListingIsAPartOfAnExample(String example, String first, String after) throws IOException {
    String name = "rafty-vertx-examples/src/main/java/io/rafty/vertx/examples/" + example + ".java";
    assertTrue(Readme.text(Readme.MAIN).contains(name), name);
    String source = Files.readString(ROOT.resolve(name));
    String part = source.substring(source.indexOf("  " + first), source.indexOf("\n  " + after));
    assertTrue(Readme.text(Readme.MAIN).contains("```java\n" + part.replaceAll("(?m)^  ", "") + "```"), part);
  }

  @Test
  void quickStartClonesAndRunsThenTestsInOneLine() throws IOException {
    String quickStart = Readme.text(Readme.MAIN).split("\n## ")[1];
    assertTrue(quickStart.startsWith("Quick start\n"), quickStart);
    List<String> commands = Pattern.compile("(?s)```shell\n(.*?)\n```").matcher(quickStart).results()
      .map(result -> result.group(1)).toList();
    assertEquals(2, commands.size());
    assertTrue(commands.get(0).matches("git clone .+\n\\./mvnw .+"), commands::toString);
    assertTrue(commands.get(1).matches("\\./mvnw .+"), commands::toString);
    assertTrue(Files.readString(ROOT.resolve(".ci/run")).contains("exec " + commands.get(1) + " "), ".ci/run differs");
  }
}
