package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftEnvironment;
import io.rafty.vertx.tool.internal.remote.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The variables and the JVM options with which the deployment files start a server. */
class ImageSettingsTest {

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Containerfile", "starter/Containerfile"})
  void inAnImageOnlyAnUnknownVariableCausesAWarning(String file) throws IOException {
    Map<String, String> variables = new HashMap<>();
    all("RAFTY_\\w+=\\S+", Files.readString(Path.of(file)))
      .forEach(pair -> variables.put(pair.split("=", 2)[0], pair.split("=", 2)[1]));
    variables.put("RAFTY_DATA_DIR", "/mnt/disk");
    assertEquals(List.of("unknown variable RAFTY_DATA_DIR is ignored: did you mean RAFTY_DATA?"),
      RaftEnvironment.of(variables).warnings());
  }

  @Test
  void aServerKnowsEveryVariableOfTheTool() throws IOException {
    List<String> names = all("RAFTY_[A-Z_]+", new CommandLine(new ServerOptions()).setUsageHelpWidth(1000)
      .getUsageMessage() + Files.readString(Path.of("../rafty-vertx/ops/bin/rafty")));
    assertTrue(names.containsAll(List.of("RAFTY_SERVERS", "RAFTY_CA", "RAFTY_JAVA_OPTIONS")), names::toString);
    assertEquals(List.of(),
      RaftEnvironment.of(names.stream().distinct().collect(Collectors.toMap(name -> name, name -> "1"))).warnings());
  }

  @ParameterizedTest
  @CsvSource({"JDK_JAVA_OPTIONS, -Dx=1, Serial", "JDK_JAVA_OPTIONS, -XX:+UseParallelGC -Dx=1, Parallel",
    "JAVA_TOOL_OPTIONS, -XX:+UseG1GC, G1", "RAFTY_JAVA_OPTIONS, -XX:+UseG1GC, G1"})
  @DisabledOnOs(OS.WINDOWS)
  @Tag("full")
  void theToolInAnImageYieldsToTheUsersCollector(String variable, String choice, String expected, @TempDir Path folder)
    throws IOException {
    Path launcher = Files.copy(Path.of("../rafty-vertx/ops/bin/rafty"), folder.resolve("rafty"));
    new JarOutputStream(Files.newOutputStream(folder.resolve("rafty-vertx-ops-1-cli.jar")), new Manifest()).close();
    Map<String, String> variables = new HashMap<>(Map.of("JAVA_HOME", System.getProperty("java.home"),
      "JDK_JAVA_OPTIONS", "", "JAVA_TOOL_OPTIONS", "", "RAFTY_JAVA_OPTIONS", ""));
    variables.put(variable, choice);
    // the JVM ends before it looks for a main class
    variables.merge("RAFTY_JAVA_OPTIONS", " -Xlog:gc -version", String::concat);
    Shell.End end = Shell.run(folder, variables, List.of("sh", launcher.toString()));
    assertTrue(end.printed().contains("Using " + expected), end::printed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Containerfile", "starter/Containerfile", "kubernetes/clustered.yaml",
    "systemd/rafty.service"})
  @DisabledOnOs(OS.WINDOWS)
  @Tag("full")
  void withOneCpuTheCollectorIsG1UnlessTheUserChoosesAnother(String file, @TempDir Path folder) throws IOException {
    List<String> command = javaWithTheOptionsIn(Files.readString(Path.of(file)));
    Map.of("", "Using G1", "-XX:+UseParallelGC", "Using Parallel").forEach((choice, expected) -> {
      String printed = assertDoesNotThrow(
        () -> Shell.run(folder, Map.of("JDK_JAVA_OPTIONS", choice, "JAVA_TOOL_OPTIONS", ""), command)).printed();
      assertTrue(printed.contains(expected), printed);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"Containerfile", "starter/Containerfile", "kubernetes/clustered.yaml",
    "systemd/rafty.service"})
  @DisabledOnOs(OS.WINDOWS)
  @Tag("full")
  void aJvmThatLacksTheDeprecatedFlagStarts(String file, @TempDir Path folder) throws IOException {
    List<String> command = javaWithTheOptionsIn(Files.readString(Path.of(file)));
    command.set(command.indexOf("-XX:+AlwaysActAsServerClassMachine"), "-XX:+AFlagThatNoJvmHas");

    Shell.End end = Shell.run(folder, Map.of("JDK_JAVA_OPTIONS", "", "JAVA_TOOL_OPTIONS", ""), command);

    assertEquals(0, end.code(), end::printed);
  }

  /** A command that starts a JVM with one CPU, prints its collector, and ends. */
  private static List<String> javaWithTheOptionsIn(String text) {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    command.addAll(all("(?<!=)-XX:[-+=\\w]+", text));
    command.addAll(List.of("-XX:ActiveProcessorCount=1", "-Xlog:gc", "-version"));
    return command;
  }
}
