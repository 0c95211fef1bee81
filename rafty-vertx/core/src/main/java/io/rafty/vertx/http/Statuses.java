package io.rafty.vertx.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeFailedException;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.RejectedException.Reason;
import io.rafty.vertx.UnknownOutcomeException;
import io.rafty.vertx.internal.transport.exchange.ErrorBodyOverride;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;

/**
 * Turns failures into HTTP statuses, for {@link RaftRouter} and for an application's own routes that call {@link
 * RaftNode#request} or {@link RaftNode#read}:
 *
 * <ul>
 * <li>400: the request is malformed
 * <li>401: a server or client has not sent a valid secret
 * <li>403: the request is for another cluster, or access is denied
 * <li>404: this server has no such group or state machine
 * <li>409: the change of members or leader is not valid
 * <li>410: the {@code Idempotency-Key} may have been used since {@code Idempotency-Since}, and forgotten; or the
 * changes that a reader needs are lost
 * <li>413: the request is too large
 * <li>421: the message is for another server, or for this one before it lost its data
 * <li>422: the state machine has refused the command, and named no other status; or the {@code Idempotency-Key} was
 * used for another command
 * <li>500: any other failure, which is an error of the server
 * <li>501: the state machine does not answer queries, or not this one
 * <li>503 with {@code Retry-After}, and with {@code X-Raft-Leader} if the leader is known: certainly not applied,
 * because there is no leader or too much load, for example
 * <li>504: the outcome is unknown: the command may have been applied, or may still be
 * </ul>
 *
 * <p>The body is JSON: {@code error} for programs, {@code reason} for people, and {@code code}, {@code leader} and
 * {@code leaderAddress} if they are known. If large requests are rejected as {@code OVERLOADED} faster than the server
 * can afford to receive them, the status is sent at once, and this body follows within 30 seconds.
 */
public final class Statuses {

  /** The header with the id of the leader. */
  public static final String LEADER_HEADER = "X-Raft-Leader";

  /** The value of {@code error} if the state machine has refused the command. */
  public static final String COMMAND_FAILED = "COMMAND_FAILED";

  /** The seconds for which a server that answers 503 asks not to be contacted. */
  public static final String RETRY_AFTER = "1";

  /** A failure of a library that is built on this one, with its own HTTP status. */
  public interface HttpFailure {

    /** The status; 503 if the caller should try again. */
    int httpStatus();

    /** The value of {@code error}. */
    String httpError();
  }

  private static final String FAILED = "FAILED";

  private Statuses() {
  }

  /** The status for a failure. */
  public static int of(Throwable failure) {
    return Answer.to(failure).status;
  }

  /** The body that {@link #fail} sends for a failure. It has the full reason, which may be meant for operators. */
  public static JsonObject bodyOf(Throwable failure) {
    return body(failure, Optional.empty()).toJsonObject();
  }

  /** The status and the value of {@code error} for a failure. */
  private record Answer(int status, String error) {

    static Answer to(Throwable failure) {
      if (failure instanceof RejectedException rejected) {
        return new Answer(of(rejected.reason()), rejected.reason().name());
      }
      if (failure instanceof HttpFailure own) {
        return new Answer(own.httpStatus(), own.httpError());
      }
      if (failure instanceof CommandFailedException failed) {
        return new Answer(failed.status(), COMMAND_FAILED);
      }
      if (failure instanceof ChangesLostException) {
        return new Answer(410, "CHANGES_LOST");
      }
      if (failure instanceof MalformedMessageException) {
        return new Answer(400, Reason.MALFORMED.name());
      }
      if (failure instanceof HttpException http) {
        return new Answer(http.getStatusCode(), nameOf(http.getStatusCode()));
      }
      if (failure instanceof UnsupportedOperationException) {
        return new Answer(501, FAILED);
      }
      if (failure instanceof RaftException) {
        return new Answer(504, failure instanceof NodeFailedException ? FAILED : "UNKNOWN_OUTCOME");
      }
      return new Answer(500, FAILED);
    }

    private static String nameOf(int status) {
      return switch (status) {
        case 400 -> "BAD_REQUEST";
        case 401 -> "UNAUTHORIZED";
        case 403 -> Reason.NOT_ALLOWED.name();
        case 404 -> "NOT_FOUND";
        case 405 -> "METHOD_NOT_ALLOWED";
        case 413 -> Reason.TOO_LARGE.name();
        case 415 -> "UNSUPPORTED_MEDIA_TYPE";
        case 503 -> "UNAVAILABLE";
        default -> "HTTP_" + status;
      };
    }

    private static int of(Reason reason) {
      return switch (reason) {
        case FOREIGN_CLUSTER, NOT_ALLOWED -> 403;
        case NO_SUCH_GROUP, NO_SUCH_MACHINE -> 404;
        case INVALID_CHANGE -> 409;
        case WRONG_SERVER -> 421;
        case KEY_EXPIRED -> 410;
        case KEY_REUSED -> 422;
        case MALFORMED -> 400;
        case TOO_LARGE -> 413;
        case NONE, NO_LEADER, NOT_LEADER, TOO_MANY_HOPS, OVERLOADED, STOPPED, CHANGE_IN_PROGRESS, CHANGE_NOT_MADE,
          NOT_CONFIRMED, TRANSFERRING, TRANSFER_FAILED -> 503;
      };
    }
  }

  /**
   * Answers with the status of a failure. If the response has begun, it is aborted instead. The status is 504 in place
   * of 503 if a command that the route has sent with {@code ServiceNode.request(context, command)} may have taken
   * effect.
   *
   * <p>This sends the full reason, which may name the data folder or other servers, so use it only for trusted callers.
   * In the public routes of a service, use {@code ServiceNode.serveFailure}.
   */
  public static void fail(RoutingContext context, Throwable failure) {
    fail(context, failure, Optional.empty());
  }

  /** As {@link #fail(RoutingContext, Throwable)}, and adds the leader's address, which it takes from {@code state}. */
  public static void fail(RoutingContext context, Throwable failure, NodeState state) {
    fail(context, failure, Optional.of(state));
  }

  private static void fail(RoutingContext context, Throwable failure, Optional<NodeState> state) {
    HttpServerResponse response = context.response();
    if (response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      response.reset();
      return;
    }
    Answer answer = Answer.to(failure);
    if (answer.status == 503 && RouteCommands.mayHaveTakenEffect(context)) {
      fail(context, RouteCommands.unknownOutcome(), state);
      return;
    }
    if (answer.status == 503) {
      response.putHeader(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER);
    }
    leader(failure, state).filter(Statuses::isHeaderValue).ifPresent(id -> response.putHeader(LEADER_HEADER, id));
    response.setStatusCode(answer.status).putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
    boolean overloaded = failure instanceof RejectedException rejected && rejected.isCausedByLoad();
    end(context, ErrorBodyOverride.bodyFor(context, body(failure, state), failure),
      overloaded ? BodyRejectionThrottle.ALL.delay(context.request()) : 0);
  }

  /** Sends the status at once, and the body after so many milliseconds. */
  private static void end(RoutingContext context, Buffer body, long delay) {
    HttpServerResponse response = context.response();
    if (delay == 0) {
      response.end(body);
      return;
    }
    response.putHeader(HttpHeaderNames.CONTENT_LENGTH, Integer.toString(body.length())).writeHead();
    long timer = context.vertx().setTimer(delay, due -> response.end(body));
    context.addEndHandler(closed -> context.vertx().cancelTimer(timer));
  }

  static Buffer body(Throwable failure, Optional<NodeState> state) {
    JsonObject body = new JsonObject().put("error", Answer.to(failure).error).put("reason", reason(failure));
    if (failure instanceof CommandFailedException refusal && !refusal.code().isEmpty()) {
      body.put("code", refusal.code());
    } else if (failure instanceof UnknownOutcomeException unknown && !unknown.code().isEmpty()) {
      body.put("code", unknown.code());
    } else if (failure instanceof RejectedException rejected && !rejected.overloadCause().isEmpty()) {
      body.put("cause", rejected.overloadCause());
    }
    leader(failure, state).ifPresent(leader -> {
      body.put("leader", leader);
      state.flatMap(now -> now.configuration().member(leader)).map(Member::address)
        .ifPresent(address -> body.put("leaderAddress", address));
    });
    return body.toBuffer();
  }

  private static Optional<String> leader(Throwable failure, Optional<NodeState> state) {
    if (!(failure instanceof RejectedException rejected)) {
      return Optional.empty();
    }
    return rejected.leaderId().isEmpty() ? state.flatMap(NodeState::leaderId) : Optional.of(rejected.leaderId());
  }

  /** An id may contain characters that a header cannot. */
  private static boolean isHeaderValue(String id) {
    return id.chars().allMatch(letter -> letter > ' ' && letter < 0x7f);
  }

  private static String reason(Throwable failure) {
    return failure instanceof HttpException http && http.getPayload() != null ? Failures.shorten(http.getPayload())
      : Failures.message(failure);
  }
}
