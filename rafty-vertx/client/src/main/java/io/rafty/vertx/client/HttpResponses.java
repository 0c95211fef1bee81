package io.rafty.vertx.client;

import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.OverloadCause;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.client.AttemptResult.Answered;
import io.rafty.vertx.client.AttemptResult.Failed;
import io.rafty.vertx.client.AttemptResult.Refused;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.transport.wire.RouteAnswer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Turns HTTP responses into results: the counterpart of {@link io.rafty.vertx.http.Statuses}. A response may also come
 * from a proxy, an authentication handler or an unrelated server; such a response is never taken for the result of a
 * command or query.
 */
final class HttpResponses {

  /** A proxy may answer with these when it has forwarded the request and waited too long. */
  private static final Set<Integer> GIVEN_UP = Set.of(408, 499);

  private static final Set<Reason> PERMANENT =
    EnumSet.of(Reason.TOO_LARGE, Reason.MALFORMED, Reason.KEY_REUSED, Reason.NOT_ALLOWED, Reason.INVALID_CHANGE);

  /** Up to 11 days, which is longer than any client waits. */
  private static final String SECONDS = "[0-9]{1,6}";

  private static final String INDEX = "[0-9]{1,18}";

  private static final int MAX_TEXT = 500;

  private HttpResponses() {
  }

  /**
   * The head of a response. Missing headers are empty.
   *
   * @param type       the content type
   * @param retryAfter how many seconds the server asks not to be contacted
   * @param applied    an index that the server has applied
   */
  record Head(int status, String type, String retryAfter, String applied) {

    private long pause() {
      return retryAfter.matches(SECONDS) ? Long.parseLong(retryAfter) * 1000 : 0;
    }

    private long index() {
      return applied.matches(INDEX) ? Long.parseLong(applied) : 0;
    }
  }

  /** The result that a response means. */
  static AttemptResult of(ClientRequest message, Head head, Buffer body) {
    if (head.status() >= 400 && head.status() <= 500) {
      JsonObject json = parse(body);
      if (text(json, "error").equals(Statuses.COMMAND_FAILED)) {
        return new Refused(new CommandFailedException(head.status() == 500 ? 422 : head.status(), text(json, "code"),
          text(json, "reason")), head.index());
      }
    }
    if (head.status() != 200) {
      Failed failed = failed(message, head.status(), head.pause(), body);
      return new Failed(failed.failure(), failed.notApplied(), failed.permanent(), failed.leader(), failed.retryAfter(),
        head.index());
    }
    return head.type().startsWith(message.answerType()) ? new Answered(body, head.index())
      : unclear("responded with status 200 and content type '" + head.type() + "', not " + message.answerType()
        + ": is it a rafty-vertx server?");
  }

  /** The result that an answer in an exchange means. */
  static AttemptResult of(ClientRequest message, RouteAnswer answer) {
    // a server that is far behind may still answer queries, and its index would not prove that a command is new
    long applied = message.isCommand() ? answer.applied() : 0;
    return answer.status() == 200 ? new Answered(answer.body(), applied) : of(message, new Head(answer.status(), "",
      answer.status() == 503 ? Statuses.RETRY_AFTER : "", Long.toString(applied)), answer.body());
  }

  private static Failed failed(ClientRequest message, int status, long pause, Buffer body) {
    JsonObject json = parse(body);
    String error = text(json, "error");
    String what = "answered " + status + " " + error + ": " + text(json, "reason");
    Optional<Reason> reason = reason(status, error);
    if (reason.isPresent()) {
      Optional<String> leader = Optional.of(text(json, "leaderAddress")).filter(address -> !address.isEmpty());
      String cause = text(json, "cause");
      return new Failed(new RejectedException(reason.get(), what, text(json, "leader"), cause), true,
        PERMANENT.contains(reason.get()) || cause.equals(OverloadCause.QUOTA), leader, pause);
    }
    if (!message.isCommand() && error.equals("FAILED")) {
      return permanent(status == 501 ? new UnsupportedOperationException(what) : new QueryFailedException(what));
    }
    if (status >= 400 && status < 500 && !GIVEN_UP.contains(status)) {
      return refused("responded with status " + status + ", but not like a rafty-vertx server: check the path", pause);
    }
    String code = text(json, "code");
    return new Failed(new UnknownOutcomeException(code, error.isEmpty() ? "answered " + status : what), false,
      code.equals(UnknownOutcomeException.RESULT_TOO_LARGE), Optional.empty(), pause);
  }

  /** The outcome is unknown. */
  static Failed unclear(String what) {
    return new Failed(new UnknownOutcomeException(what), false, false, Optional.empty(), 0);
  }

  /** The request had no effect; another server, or a later attempt, may succeed. */
  static Failed refused(String what, long retryAfter) {
    return new Failed(new RejectedException(Reason.NO_LEADER, what), true, false, Optional.empty(), retryAfter);
  }

  /** The request had no effect, and no other attempt would have one. */
  static Failed permanent(RuntimeException failure) {
    return new Failed(failure, true, true, Optional.empty(), 0);
  }

  private static Optional<Reason> reason(int status, String error) {
    for (Reason reason : Reason.values()) {
      if (reason != Reason.NONE && reason.name().equals(error)) {
        return Optional.of(reason);
      }
    }
    return switch (status) {
      case 401, 403, 407 -> Optional.of(Reason.NOT_ALLOWED);
      case 413 -> Optional.of(Reason.TOO_LARGE);
      case 429 -> Optional.of(Reason.OVERLOADED);
      default -> Optional.empty();
    };
  }

  /** Empty unless the body is a JSON object. */
  static JsonObject parse(Buffer body) {
    try {
      return new JsonObject(body);
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  private static String text(JsonObject json, String field) {
    Object value = json.getValue(field);
    String text = value instanceof String string ? string : "";
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
  }
}
