package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.Member;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.util.Failures;
import java.util.List;

/**
 * The answer of a server whose request has failed.
 *
 * @param reason   the reason for a rejection; {@link RejectedException.Reason#NONE} for any other failure
 * @param leaderId the server to ask instead, or {@link Member#NO_ID}
 * @param text     a description of the failure
 */
public record WireFailure(RejectedException.Reason reason, String leaderId, String text) {

  static final List<RejectedException.Reason> REASONS = List.of(RejectedException.Reason.values());

  private static final int MAX_TEXT = 1000;

  public static WireFailure of(Throwable failure) {
    if (failure instanceof RejectedException rejected) {
      return new WireFailure(rejected.reason(), rejected.leaderId(), text(failure));
    }
    return new WireFailure(RejectedException.Reason.NONE, Member.NO_ID, text(failure));
  }

  /** The text, shortened because a failure may quote its input, which can be large. */
  private static String text(Throwable failure) {
    String text = Failures.message(failure);
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
  }

  RaftException toException() {
    return reason == RejectedException.Reason.NONE
      ? new UnknownOutcomeException(text)
      : new RejectedException(reason, text, leaderId);
  }

  static void write(WireWriter out, WireFailure message) {
    out.choice(message.reason);
    out.text(message.leaderId);
    out.text(message.text);
  }

  static WireFailure read(WireReader in) {
    return new WireFailure(in.choice("reason", REASONS), in.text("leaderId"), in.text("text"));
  }
}
