package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code roll}, with a stand-in for kubectl. */
@DisabledOnOs(OS.WINDOWS)
class RollScriptTest {

  /** The set has one pod, which is up to date, and has the label app=rafty. Another set has an old pod. */
  private static final String KUBECTL = """
    #!/bin/sh
    case "$*" in
      *.metadata.namespace*) echo default ;;
      *.metadata.generation*) echo 1 1 1 r2 ;;
      'get pods -l app=rafty '* | 'get pods -l statefulset.kubernetes.io/pod-name '*)
        echo "StatefulSet/$SET r2 -True $SET-0"; echo 'StatefulSet/other r1 -True other-0' ;;
    esac
    """;

  @ParameterizedTest
  @ValueSource(strings = {"rafty", "shop-rafty"})
  void itFindsThePodsOfItsSetWhateverTheirLabels(String set, @TempDir Path folder) throws IOException {
    Files.setPosixFilePermissions(Files.writeString(folder.resolve("kubectl"), KUBECTL),
      PosixFilePermissions.fromString("rwx------"));
    ProcessBuilder script = new ProcessBuilder("sh", "kubernetes/roll", set).redirectErrorStream(true);
    script.environment().put("SET", set);
    script.environment().merge("PATH", folder.toString(), (usual, own) -> own + ":" + usual);
    Process roll = script.start();
    try (BufferedReader said = roll.inputReader(StandardCharsets.UTF_8)) {
      assertEquals("all 1 pods have revision r2, and are ready", said.readLine());
    } finally {
      roll.destroy();
    }
  }
}
