package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A shell whose {@code kubectl} and {@code helm} use one namespace of the cluster that {@code kubectl} points to. */
final class TrialNamespace {

  /**
   * A wrapper for kubectl. It limits a drain to the trial's own pods, and records the node, so that the node can be
   * uncordoned after a failure.
   */
  private static final String KUBECTL = """
    #!/bin/sh
    if [ "$1" = drain ]; then
      echo "$2" >> "$FOLDER/drained"
      set -- "$@" --pod-selector "app=$NAME"
    fi
    PATH=${PATH#*:} exec kubectl --namespace "$NAME" "$@"
    """;
  private static final long COMMAND_MINUTES = 25;

  private final Path folder;
  private final Map<String, String> variables;

  /** The commands see the name of the namespace as {@code NAME}, and run in {@code folder}. */
  TrialNamespace(String name, String image, Path folder) throws IOException {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    Files.setPosixFilePermissions(Files.writeString(bin.resolve("kubectl"), KUBECTL),
      PosixFilePermissions.fromString("rwx------"));
    this.folder = folder;
    this.variables = Map.of("NAME", name, "HELM_NAMESPACE", name, "IMAGE", image, "FOLDER", folder.toString(),
      "HOOK_IMAGE", System.getProperty(KubernetesTrial.HOOK_IMAGE, ""),
      "PROJECT", Path.of("..").toAbsolutePath().toString(),
      "CHART", Path.of("kubernetes", "chart").toAbsolutePath().toString(), "PATH", bin + ":" + System.getenv("PATH"));
  }

  /** Runs commands that must all succeed, and returns their standard output. */
  String run(String commands) throws IOException, InterruptedException {
    Path out = folder.resolve("command.out");
    Path err = folder.resolve("command.err");
    // "set -e" alone overlooks a failure within "a && b"
    ProcessBuilder builder = new ProcessBuilder("bash", "-eo", "pipefail", "-c", commands.replace(" &&\n", "\n"))
      .directory(folder.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().putAll(variables);
    Process shell = builder.start();
    try {
      boolean ended = shell.waitFor(COMMAND_MINUTES, TimeUnit.MINUTES);
      String report = commands + "\nprinted:\n" + Files.readString(out) + Files.readString(err);
      assertTrue(ended, () -> "no end in time: " + report);
      assertEquals(0, shell.exitValue(), report);
      return Files.readString(out);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }

  /** The namespace enforces the strictest Pod Security Standard, so the trial shows that the chart meets it. */
  void create() throws IOException, InterruptedException {
    run("""
      kubectl create namespace "$NAME"
      kubectl label namespace "$NAME" pod-security.kubernetes.io/enforce=restricted
      kubectl wait --for=create serviceaccount/default --timeout=5m""");
  }

  void delete() throws IOException, InterruptedException {
    run("""
      [ ! -f drained ] || xargs kubectl uncordon < drained
      kubectl delete namespace "$NAME" --ignore-not-found --wait=false""");
  }
}
