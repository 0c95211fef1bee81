package io.rafty.vertx.examples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** Runs programs, with scripts that stand in for some of the programs that they call. */
final class Shell {

  /** An exit code, and both output streams. */
  record End(int code, String printed) {
  }

  private Shell() {
  }

  /** Puts a program into a folder that {@link #run} then searches first. */
  static void standIn(Path bin, String name, String script) throws IOException {
    Files.setPosixFilePermissions(Files.writeString(bin.resolve(name), "#!/bin/sh\n" + script),
      PosixFilePermissions.fromString("rwx------"));
  }

  static End run(Path bin, Map<String, String> variables, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(variables);
    builder.environment().merge("PATH", bin.toString(), (usual, own) -> own + ":" + usual);
    Process process = builder.start();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new End(process.onExit().join().exitValue(), printed);
  }
}
