package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonStreamContext;
import io.rafty.vertx.Printable;

/** A request is invalid. The message contains the path of the field. */
public final class InvalidInputException extends IllegalArgumentException {

  /** What is wrong with the request. */
  public enum Kind {
    /** The request is not JSON, or a value has the wrong type. */
    MALFORMED,
    /** A required field is missing or null. */
    MISSING,
    /** The request could be parsed, but has a duplicate field, or a number that is not finite or exceeds the limits. */
    UNSAFE,
    /** The request is nested too deeply, or would need too much memory. */
    TOO_LARGE
  }

  private static final int MAX_POINTER_CHARS = 200;

  private final Kind kind;
  private final String fact;
  private final String pointer;

  InvalidInputException(Kind kind, String message) {
    this(kind, message, "");
  }

  /** Creates an exception with advice that only the developer of the application can follow. */
  InvalidInputException(Kind kind, String fact, String advice) {
    this(kind, fact, advice, "");
  }

  private InvalidInputException(Kind kind, String fact, String advice, String pointer) {
    super(advice.isEmpty() ? fact : fact + ": " + advice);
    this.kind = kind;
    this.fact = fact;
    this.pointer = pointer;
  }

  /**
   * Creates an exception for one field.
   *
   * @param pointer the JSON pointer of the field; empty for the whole value
   * @param fault   completes the sentence that begins with the field
   */
  static InvalidInputException at(String pointer, Kind kind, String fault, String advice) {
    String shown = Printable.prefix(pointer, MAX_POINTER_CHARS);
    return new InvalidInputException(kind, quoted(pointer) + " " + fault, advice, shown);
  }

  static InvalidInputException at(JsonStreamContext position, Kind kind, String fault) {
    return at(position.pathAsPointer().toString(), kind, fault, "");
  }

  static String quoted(String pointer) {
    return pointer.isEmpty() ? "the value" : "'" + Printable.prefix(pointer, MAX_POINTER_CHARS) + "'";
  }

  /** The JSON pointer of the invalid field, made printable and shortened; empty if no single field is at fault. */
  public String pointer() {
    return pointer;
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
