package io.rafty.vertx.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node stops in one shutdown hook, after another hook has shut down the JDK's logging. Its warnings must still
 * appear.
 */
@Tag("full")
class ExitWarningsTest {

  /** A process without log handlers, which logs before and during its exit. */
  static final class Exiting {

    private Exiting() {
    }

    public static void main(String[] arguments) {
      Env env = Env.of(Vertx.vertx());
      LogManager.getLogManager().reset();
      env.log(Env.Level.WARNING, "said while the log is switched off", Optional.empty());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        env.log(Env.Level.INFO, "said in passing", Optional.empty());
        env.log(Env.Level.WARNING, "said of a lost lock", Optional.empty());
      }));
      System.exit(0);
    }
  }

  @Test
  void warningsStillReachStandardError() throws Exception {
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-cp", System.getProperty("java.class.path"), Exiting.class.getName()).start();

    List<String> said = process.errorReader().lines().filter(line -> line.contains("said")).toList();

    assertEquals(List.of("WARNING: said of a lost lock"), said);
    assertEquals(0, process.waitFor());
  }
}
