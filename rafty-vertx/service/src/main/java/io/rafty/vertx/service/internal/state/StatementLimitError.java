package io.rafty.vertx.service.internal.state;

/**
 * Thrown to abort a handler or query that exceeds a limit. It is an {@code Error}, so that it also ends a loop that
 * catches all exceptions.
 */
public final class StatementLimitError extends Error {

  private final boolean timeout;

  /** The message says what the handler has done, and what to do about it. */
  public StatementLimitError(String message, boolean timeout) {
    super(message);
    this.timeout = timeout;
  }

  /** True if the handler took too long, rather than writing too much. */
  public boolean isTimeout() {
    return timeout;
  }
}
