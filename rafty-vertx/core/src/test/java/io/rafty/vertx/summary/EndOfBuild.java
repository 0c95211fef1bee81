package io.rafty.vertx.summary;

import java.nio.file.Path;
import java.time.Instant;

/**
 * Makes Maven end with a summary of the tests that failed or were skipped. Modules are built side by side, so what a
 * test prints is soon buried. The build of the core runs this program in Maven's own JVM, before the first test.
 */
public final class EndOfBuild {

  private EndOfBuild() {
  }

  /** Takes the folder of the project. */
  public static void main(String[] args) {
    // Maven closes this class loader, and may destroy this thread's group, long before the hook runs.
    TestReports reports = new TestReports(Path.of(args[0]), Instant.now());
    Runtime.getRuntime().addShutdownHook(new Thread(Thread.currentThread().getThreadGroup().getParent(),
      () -> System.out.print(reports.summary())));
  }
}
