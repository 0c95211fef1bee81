package io.rafty.vertx.examples;

import static io.rafty.vertx.Waiting.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.Duration;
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
  private static final Duration WAIT_FOR_REQUESTS = Duration.ofSeconds(5);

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
  void theGuestBookClosesVertx(@TempDir Path folder) throws IOException, InterruptedException {
    stopsInOrder(folder, MinimalApplication.class.getName(), 2);
  }

  @Test
  void theCounterOfReadmeCountsAndEndsIfItsPortIsTaken(@TempDir Path folder) throws IOException, InterruptedException {
    ProcessBuilder server = server(folder, CounterApplication.class.getName(), FreePorts.take(1));
    Process first = server.start();
    try (BufferedReader log = first.inputReader()) {
      assertTrue(log.lines().anyMatch("visit 2 is from a"::equals));
      server.start().waitFor();
    } finally {
      first.destroyForcibly().waitFor();
    }
  }

  /** The starter's hook waits for the requests in progress, and a stream of events would use all of that time. */
  @Test
  void anOpenStreamDoesNotDelayTheStarter(@TempDir Path folder) throws IOException, InterruptedException {
    List<Integer> ports = FreePorts.take(2);
    Process server = server(folder, "example.Inventory", ports).redirectOutput(Redirect.DISCARD).start();
    URL changes = URI.create("http://127.0.0.1:" + ports.get(0) + "/changes").toURL();
    try {
      until("the starter streams its changes", () -> isServed(changes));
      try (InputStream stream = changes.openStream()) {
        long stopped = System.nanoTime();
        server.toHandle().destroy();
        assertThrows(IOException.class, stream::readAllBytes);
        Duration open = Duration.ofNanos(System.nanoTime() - stopped);
        assertTrue(open.compareTo(WAIT_FOR_REQUESTS) < 0, () -> "the stream was still open after " + open);
      }
      assertEquals(AFTER_SIGTERM, server.waitFor());
    } finally {
      server.destroyForcibly();
    }
  }

  /** A server that has no leader yet ends a stream at once, without a position. */
  private static boolean isServed(URL url) {
    try (BufferedReader stream = new BufferedReader(new InputStreamReader(url.openStream(), UTF_8))) {
      return stream.lines().anyMatch(line -> line.startsWith("id:"));
    } catch (IOException notYet) {
      return false;
    }
  }

  private static ProcessBuilder server(Path folder, String main, List<Integer> ports) {
    ProcessBuilder server = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.util.logging.manager=" + KeepsLogging.class.getName(),
      "-cp", System.getProperty("java.class.path"), main, "a")
      .directory(folder.toFile()).redirectErrorStream(true);
    ports.forEach(port -> server.command().add(port.toString()));
    return server;
  }

  private static void stopsInOrder(Path folder, String main, int ports) throws IOException, InterruptedException {
    ProcessBuilder server = server(folder, main, FreePorts.take(ports));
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
