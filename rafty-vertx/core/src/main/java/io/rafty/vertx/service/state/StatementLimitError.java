package io.rafty.vertx.service.state;

/** Stops a handler or query. It is an error, so that a loop which catches all exceptions ends too. */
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
