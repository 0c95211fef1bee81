package io.rafty.vertx;

/**
 * The request may have been carried out, or may still be: it timed out, the leader changed, or the connection broke. If
 * it is sent again, it may be applied twice.
 */
public final class UnknownOutcomeException extends RaftException {

  /** The code of a command that was applied, but whose result exceeds a limit. Retrying does not get the result. */
  public static final String RESULT_TOO_LARGE = "RAFTY_RESULT_TOO_LARGE";

  private final String code;

  /** The message says what the request was waiting for. */
  public UnknownOutcomeException(String message) {
    this("", message);
  }

  /** An exception with a {@link #code}. */
  public UnknownOutcomeException(String code, String message) {
    super(message);
    this.code = code;
  }

  /** {@link #RESULT_TOO_LARGE}, or empty. Later releases may add codes. */
  public String code() {
    return code;
  }
}
