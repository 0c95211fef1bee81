package io.rafty.vertx.message;

import io.rafty.vertx.Member;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * The result of a {@link CommandRequest}: one of three outcomes.
 *
 * @param outcome  the outcome
 * @param result   the body: the answer for {@link Outcome#RESULT}, and otherwise empty or a JSON object with details
 * @param reason   the reason for a rejection; otherwise {@link RejectedException.Reason#NONE}
 * @param message  a description of the failure; empty if there is a result
 * @param leaderId the server to ask instead, or {@link Member#NO_ID}
 */
public record CommandResponse(Outcome outcome, Buffer result, RejectedException.Reason reason, String message,
                              String leaderId) {

  /** The three possible outcomes. */
  public enum Outcome {
    /** The request was carried out; a command was committed and applied. */
    RESULT,
    /** The request was certainly not carried out, and will not be. */
    REJECTED,
    /** The request may have been carried out, or may still be. */
    UNKNOWN
  }

  /** No value may be null. */
  public CommandResponse {
    Objects.requireNonNull(outcome, "outcome");
    Objects.requireNonNull(result, "result");
    Objects.requireNonNull(reason, "reason");
    Objects.requireNonNull(message, "message");
    Objects.requireNonNull(leaderId, "leaderId");
  }

  /** The response to a request that succeeded. */
  public static CommandResponse result(Buffer result) {
    return new CommandResponse(Outcome.RESULT, result, RejectedException.Reason.NONE, "", Member.NO_ID);
  }

  /** The response to a request that failed: rejected for a {@link RejectedException}, unknown for any other failure. */
  public static CommandResponse failure(Throwable failure) {
    if (failure instanceof RejectedException rejected) {
      Buffer details = rejected.overloadCause().isEmpty() || rejected.isCausedByLoad() ? Buffer.buffer()
        : JsonObject.of("cause", rejected.overloadCause()).toBuffer();
      return new CommandResponse(Outcome.REJECTED, details, rejected.reason(), rejected.getMessage(),
        rejected.leaderId());
    }
    return new CommandResponse(Outcome.UNKNOWN, Buffer.buffer(), RejectedException.Reason.NONE,
      Failures.message(failure), Member.NO_ID);
  }

  /** The response as a Future, which fails with {@link RejectedException} or {@link UnknownOutcomeException}. */
  public Future<Buffer> toFuture() {
    return switch (outcome) {
      case RESULT -> Future.succeededFuture(result);
      case REJECTED -> Future.failedFuture(new RejectedException(reason, message, leaderId, overloadCause()));
      case UNKNOWN -> Future.failedFuture(new UnknownOutcomeException(message));
    };
  }

  private String overloadCause() {
    try {
      return result.length() > 0 && new JsonObject(result).getValue("cause") instanceof String cause ? cause : "";
    } catch (DecodeException unreadable) {
      // the rejection itself is certain
      return "";
    }
  }
}
