package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The applications that users copy stop their node on SIGTERM, and exit if it cannot start. */
@DisabledOnOs(OS.WINDOWS)
@Tag("full")
class ShutdownTest {

  private static final int AFTER_SIGTERM = 143;

  /** The JDK's own manager ends all logging as soon as the shutdown begins. */
  public static final class KeepsLogging extends LogManager {

    @Override
    public void reset() {
      // do nothing, so that the log handlers are kept
    }
  }

  @Test
  void theStarterClosesVertx(@TempDir Path folder) throws IOException, InterruptedException {
    stopsInOrder(folder, "example.Inventory", 2);
  }

  @Test
  void theApplicationOfReadmeClosesVertx(@TempDir Path folder) throws IOException, InterruptedException {
    stopsInOrder(folder, MinimalApplication.class.getName(), 2);
  }

  private static void stopsInOrder(Path folder, String main, int ports) throws IOException, InterruptedException {
    ProcessBuilder server = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.util.logging.manager=" + KeepsLogging.class.getName(),
      "-cp", System.getProperty("java.class.path"), main, "a")
      .directory(folder.toFile()).redirectErrorStream(true);
    FreePorts.take(ports).forEach(port -> server.command().add(port.toString()));
    Process first = server.start();
    try (BufferedReader log = first.inputReader()) {
      assertTrue(log.lines().anyMatch(line -> line.contains("event=LeaderChanged")));
      assertEquals(1, server.start().waitFor(), "a second server on the same port");
      first.toHandle().destroy();
      List<String> rest = log.lines().toList();
      assertTrue(rest.stream().anyMatch(line -> line.contains("event=Stopped")), rest::toString);
      assertEquals(AFTER_SIGTERM, first.waitFor());
    } finally {
      first.destroyForcibly();
    }
  }
}
