package io.rafty.vertx.service;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.vertx.core.json.JsonObject;

/**
 * Why a request to an application's route has failed: see {@link ServiceNode#withErrorBody} and
 * {@link ServiceNode#errorOf}. Everything but {@link #cause()} is safe to show to an untrusted caller.
 */
public final class RouteError {

  private final int status;
  private final JsonObject standardBody;
  private final Throwable cause;

  RouteError(int status, JsonObject standardBody, Throwable cause) {
    this.status = status;
    this.standardBody = standardBody;
    this.cause = cause;
  }

  /** The HTTP status that the library has chosen. */
  public int status() {
    return status;
  }

  /** The kind of error, such as {@code COMMAND_FAILED}, {@code MALFORMED} or {@code KEY_REUSED}. */
  public String error() {
    return standardBody.getString("error");
  }

  /** The {@link CommandFailedException#code()} of a rejection; otherwise empty. */
  public String code() {
    return standardBody.getString("code", "");
  }

  /** The message for the caller. */
  public String reason() {
    return standardBody.getString("reason");
  }

  /**
   * The JSON pointer of the field that has failed an input check, such as {@code /user/email}; otherwise empty. It is
   * cut off after 200 characters.
   */
  public String field() {
    return cause instanceof InvalidInputException invalid ? invalid.pointer() : "";
  }

  /** True if the input check has failed because a required value is missing or null. */
  public boolean isMissing() {
    return cause instanceof InvalidInputException invalid && invalid.kind() == InvalidInputException.Kind.MISSING;
  }

  /**
   * The failure as the route got it. Its message may be meant for operators only. An exception of a handler or of a
   * body's constructor arrives as the rejection to which {@link Service#rejectOn} has mapped it.
   */
  public Throwable cause() {
    return cause;
  }

  /** The standard body of the error response. */
  public JsonObject toJson() {
    return standardBody.copy();
  }

  @Override
  public String toString() {
    return status + " " + standardBody;
  }
}
