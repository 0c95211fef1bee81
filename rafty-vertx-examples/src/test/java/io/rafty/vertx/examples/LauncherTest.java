package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Neither the launcher nor the build depends on the class-data archive. */
@DisabledOnOs(OS.WINDOWS)
@Tag("full")
class LauncherTest {

  private Path root;

  @BeforeEach
  void install(@TempDir Path folder) throws IOException {
    root = folder.resolve("my project");
    Launcher.install(root);
  }

  @Test
  void aMissingOrUnusableArchiveIsNotMentioned() throws IOException {
    assertEquals(ExampleOptions.USAGE.repeat(2), shell("""
      "$example" --help
      head -c 100000 /dev/zero > "${jar%.jar}.jsa"
      "$example" --help"""));
  }

  @Test
  void theUserMayChooseAnotherCollector() throws IOException {
    assertTrue(shell("JAVA_OPTS='-XX:+UseG1GC -Xlog:gc' \"$example\" --help").contains("Using G1"));
  }

  @Test
  void withoutAJarItSaysHowToBuildOne() throws IOException {
    assertTrue(shell("rm \"$jar\"; \"$example\"; echo $?").matches(".*mvnw .* package'\n127\n"));
  }

  @Test
  void aFailedTrainingRemovesTheOldArchiveAndLetsTheBuildGoOn() throws IOException {
    String printed = shell("""
      touch "${jar%.jar}.jsa"
      sh ../rafty-vertx/ops/src/build/class-data "$JAVA_HOME/bin/java" "$jar" NoSuchClass &&
        [ ! -e "${jar%.jar}.jsa" ] && echo goes on""");
    assertTrue(printed.matches(".* has no class-data archive.*/log\ngoes on\n"), printed);
  }

  private String shell(String script) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true);
    shell.environment().keySet().removeIf(name -> !name.equals("PATH"));
    shell.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"),
      "example", root.resolve(Launcher.SCRIPT).toString(), "jar", root.resolve(Launcher.JAR).toString()));
    return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
