package io.rafty.vertx.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.benchmarks.machine.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExitStatusTest {

  @TempDir
  private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"throughput", "compare parts=distant rounds=1", "cluster parts=costs"})
  void aCommandFailsIfItsServersCannotStart(String command) throws Exception {
    String output = assertExitStatus(1, "-XX:NoSuchOption", command + " contenders=rafty-vertx");
    assertTrue(output.contains("the results above are incomplete"), output);
  }

  @Test
  void aSkippedMeasurementIsNotAFailure() throws Exception {
    String output = assertExitStatus(0, "", "election contenders=Aeron");
    assertTrue(output.contains("skipped"), output);
  }

  private String assertExitStatus(int expected, String serverOptions, String arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(Child.JAVA, "-cp", System.getProperty("java.class.path"),
      "-Drafty.benchmarks.folder=" + folder, "-Drafty.benchmarks.jvm=" + serverOptions, Benchmarks.class.getName()));
    command.addAll(List.of(arguments.split(" ")));
    Path log = folder.resolve("output.txt");
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
      .redirectOutput(log.toFile()).start();
    try {
      int status = process.waitFor();
      String output = Files.readString(log);
      assertEquals(expected, status, output);
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
