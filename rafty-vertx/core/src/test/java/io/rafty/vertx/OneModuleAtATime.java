package io.rafty.vertx;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Maven builds modules side by side, but trials measure time and use fixed ports. So their profile names a file in the
 * property {@code tests.lock}, which each JVM of tests locks before it begins. Found through {@code META-INF/services}.
 */
public final class OneModuleAtATime implements TestExecutionListener {

  /** Stays open until the JVM ends. */
  private static FileChannel locked;

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    String file = System.getProperty("tests.lock", "");
    if (!file.isEmpty() && locked == null) {
      try {
        locked = FileChannel.open(Path.of(file), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        locked.lock();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
