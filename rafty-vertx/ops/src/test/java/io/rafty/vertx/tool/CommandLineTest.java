package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What the program does without a server: mistakes, help, completion, and its launcher. */
class CommandLineTest {

  private static final Path PROJECT = Path.of("..", "..");

  @TempDir
  private Path temp;

  @Test
  void aMistakeGetsOneLineWithTheNextStep() {
    Program.run().fails(ExitCode.USAGE, "as in 'rafty status'");
    Program.run("stauts").fails(ExitCode.USAGE, "unknown command 'stauts'; try status");
    Program.run("status", "--sever=x").fails(ExitCode.USAGE, "unknown option '--sever'; try --servers");
    Program.run("status", "host:1").fails(ExitCode.USAGE, "write --servers host:1");
    Program.run("remove").fails(ExitCode.USAGE, "see 'rafty remove --help'");
    Program.run("backup", "localhost:1").fails(ExitCode.USAGE, "name one file");
    Program.onTerminal("backup", "-").fails(ExitCode.USAGE, "redirect the output");
    Program.run("status", "-s", "host").fails(ExitCode.USAGE, "write HOST:PORT");
    Program.run("status", "-g", "../x").fails(ExitCode.USAGE, "not a valid group name");
    Program.run("status", "--key", "key.pem").fails(ExitCode.USAGE, "both --key and --cert");
    Program.run("status", "--ca", "pom.xml").fails(ExitCode.NO_INPUT, "--ca: file 'pom.xml' cannot be used");
    Program.Shell.with(Map.of("RAFTY_TIMEOUT", "soon")).run("lead").fails(ExitCode.USAGE, "'soon' is not a time");
    assertFalse(Program.run("lead", "--header", "sesame").fails(ExitCode.USAGE, "NAME:VALUE").err().contains("sesame"));
    assertEquals("USAGE", Program.run("--json", "skip").json().getString("error"));
  }

  @Test
  void anUnusableSecretFileIsNamedButNotQuoted() throws IOException {
    Path file = temp.resolve("secret");
    for (byte[] content : List.of("sesame".getBytes(StandardCharsets.UTF_16),
      "sesame".getBytes(StandardCharsets.UTF_16LE), "sesame\033".getBytes(StandardCharsets.UTF_8))) {
      Files.write(file, content);
      Program refused = Program.run("status", "--secret-file", file).fails(ExitCode.NO_INPUT, file.toString());
      assertFalse(refused.err().contains("sesame"), refused::toString);
    }
  }

  @Test
  void theManualHasEveryExitCodeAndNamesOnlyRealVariables() throws IOException {
    String page = Files.readString(PROJECT.resolve("src-docs/operations.adoc"));
    List<String> names = Pattern.compile("RAFTY_\\w+").matcher(Program.run("completion", "fish").out())
      .results().map(found -> found.group()).toList();
    assertTrue(names.contains("RAFTY_SERVERS"), names::toString);
    Pattern.compile("RAFTY_(?!JAVA_OPTIONS)\\w+").matcher(page).results()
      .forEach(found -> assertTrue(names.contains(found.group()), found.group()));
    for (ExitCode code : ExitCode.values()) {
      assertTrue(page.contains("| " + code.number() + " | " + code.meaningIn("rafty")), code::name);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  @Tag("full")
  void theLauncherWorksThroughALinkAndBashCompletesItsCommands() throws Exception {
    Path home = Files.createDirectory(temp.resolve("my programs"));
    Files.copy(PROJECT.resolve("rafty-vertx/ops/bin/rafty"), home.resolve("rafty"));
    Files.createSymbolicLink(temp.resolve("rafty"), Path.of("my programs", "rafty"));
    assertTrue(bash("rafty; echo $?").matches("rafty: its jar is missing: .*\n127\n"));

    // tests run before the real jar is built
    Manifest manifest = new Manifest();
    Map.of("Manifest-Version", "1.0", "Main-Class", Rafty.class.getName(), "Class-Path",
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")))
      .forEach(manifest.getMainAttributes()::putValue);
    new JarOutputStream(Files.newOutputStream(home.resolve("rafty-vertx-ops-1-cli.jar")), manifest).close();
    assertEquals("rafty " + RaftyVersion.current() + "\nsnapshot\n", bash("""
      rafty --version
      eval "$(rafty completion bash)"
      COMP_LINE='rafty sn' COMP_WORDS=(rafty sn) COMP_CWORD=1
      _complete_rafty
      echo $COMPREPLY"""));
  }

  private String bash(String script) throws IOException {
    ProcessBuilder bash = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true);
    bash.environment().clear();
    bash.environment().put("PATH", temp + File.pathSeparator + System.getenv("PATH"));
    bash.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
