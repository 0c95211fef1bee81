package io.rafty.vertx.service.json;

/** A request is invalid. The message contains the path of the field. */
public final class InvalidInputException extends IllegalArgumentException {

  /** What is wrong with the request. */
  public enum Kind {
    /** It is not JSON, or a value has the wrong type. */
    MALFORMED,
    /** A required field is missing or null. */
    MISSING,
    /** It could be read, but has a duplicate field, or a number that is not finite or beyond the limits. */
    UNSAFE,
    /** It is nested too deeply, or would need too much memory. */
    TOO_LARGE
  }

  private final Kind kind;
  private final String fact;

  InvalidInputException(Kind kind, String message) {
    this(kind, message, "");
  }

  /** Creates an exception with advice that only the developer of the application can follow. */
  InvalidInputException(Kind kind, String fact, String advice) {
    super(advice.isEmpty() ? fact : fact + ": " + advice);
    this.kind = kind;
    this.fact = fact;
  }

  public Kind kind() {
    return kind;
  }

  /** The message without any advice for developers. */
  public String forCallers() {
    return fact;
  }

  /** The HTTP status for the caller. */
  public int status() {
    return kind == Kind.TOO_LARGE ? 413 : 400;
  }
}
