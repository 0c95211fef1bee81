package io.rafty.vertx.examples;

import java.util.logging.LogManager;

/**
 * Keeps logging until the process ends. The JDK's own manager drops its handlers as soon as the shutdown begins, so the
 * log would not show a leader handing over. Public only because the JDK creates it.
 */
public final class LastingLogManager extends LogManager {

  /** Called by the JDK. */
  public LastingLogManager() {
  }

  @Override
  public void reset() {
    // the console handler flushes each line, so there is nothing to close
  }
}
