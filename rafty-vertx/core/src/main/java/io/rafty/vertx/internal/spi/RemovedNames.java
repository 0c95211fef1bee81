package io.rafty.vertx.internal.spi;

/**
 * Advice for code that has removed a name too early. Code must be able to read the history in the log and in the last
 * snapshot, and not only the current state.
 */
public final class RemovedNames {

  /** What to do if old data has a name, type or key that the code no longer accepts. */
  public static final String ADVICE = "If only this server's older data has it, because it has been deleted since,"
    + " start this server with the previous code, run 'rafty snapshot', and then deploy again";

  private RemovedNames() {
  }
}
