package io.rafty.vertx.service;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftException;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.http.Bodies;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.internal.transport.exchange.RouteCommands;
import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import io.rafty.vertx.service.internal.json.InvalidInputException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Writes the responses of an application's routes, whose callers may be untrusted. */
final class HttpResponseWriter {

  private static final Buffer NULL = Buffer.buffer("null");
  private static final String FAILED = "the server has failed";
  private static final String UNCHANGED = ", and nothing was changed";

  /** It has the status of an unknown outcome, because all other error statuses say that nothing was changed. */
  private static final class UnshownResultException extends RuntimeException implements Statuses.HttpFailure {

    private static final long serialVersionUID = 1L;

    UnshownResultException() {
      super("the command was applied, but its result cannot be shown. Retry only with the same Idempotency-Key");
    }

    @Override
    public int httpStatus() {
      return 504;
    }

    @Override
    public String httpError() {
      return "UNKNOWN_OUTCOME";
    }
  }

  private final Service<?, ?> service;
  private final Optional<CustomErrorBody> errorBody;

  HttpResponseWriter(Service<?, ?> service, Optional<CustomErrorBody> errorBody) {
    this.service = service;
    this.errorBody = errorBody;
  }

  /**
   * Installs the custom error body. Call this before any method of {@link Bodies}, which responds to some failures
   * itself.
   */
  void prepare(RoutingContext context) {
    errorBody.ifPresent(custom -> custom.applyTo(context));
  }

  /** Responds with a result that is already encoded as HTTP JSON. */
  void respond(RoutingContext context, Future<Buffer> result, OutputType output) {
    prepare(context);
    result.onComplete(json -> {
      if (output.isVoid()) {
        Bodies.answerNoContent(context);
      } else if (json.equals(NULL)) {
        Statuses.fail(context, new HttpException(404, "not found"));
      } else {
        Bodies.answerJson(context, json);
      }
    }, failure -> fail(context, failure));
  }

  /** Converts the result of a command that has been applied. No failure of that may pass for a rejection. */
  static Buffer showResult(RoutingContext context, OutputType output, Buffer stored) {
    try {
      return output.forHttp(stored);
    } catch (Throwable thrown) {
      logUnshown(context, thrown);
      throw new UnshownResultException();
    }
  }

  private static void logUnshown(RoutingContext context, Throwable cause) {
    Env.of(context.vertx()).log(Env.Level.WARNING, "the request " + describe(context) + " gets status 504, because its"
      + " result cannot be shown", Optional.of(cause));
  }

  /** Responds with a value that the route has computed. */
  void respond(RoutingContext context, Future<?> result) {
    result.onComplete(value -> ExceptionSafeCalls.run(() -> send(context, value))
      .ifPresent(failure -> fail(context, failure)), failure -> fail(context, failure));
  }

  private void send(RoutingContext context, @Nullable Object value) {
    HttpServerResponse response = context.response();
    if (response.headWritten() || response.closed()) {
      // the route has responded itself, with a redirect for example
      return;
    }
    if ((value instanceof Optional<?> optional && optional.isEmpty()) || (value == null && isRead(context))) {
      fail(context, new HttpException(404, "not found"));
    } else if (value != null && !value.getClass().getName().equals("kotlin.Unit")) {
      prepare(context);
      Bodies.answerJson(context, encode(context, value));
    } else if (response.getStatusCode() == 200) {
      Bodies.answerNoContent(context);
    } else {
      response.end();
    }
  }

  /**
   * Encodes a route's result. If it does not fit into memory, or an accessor throws, the outcome is reported as
   * unknown, because the route may have sent a command. Only a GET or HEAD request without a tracked command gets the
   * original failure.
   */
  private Buffer encode(RoutingContext context, Object value) {
    try {
      return service.routeSerializers().encodeResponse(value, service.newAnswer(null), context.vertx());
    } catch (Throwable thrown) {
      if (isRead(context) && !RouteCommands.mayHaveTakenEffect(context)) {
        throw thrown;
      }
      logUnshown(context, thrown);
      throw RouteCommands.unknownOutcome();
    }
  }

  private static boolean isRead(RoutingContext context) {
    HttpMethod method = context.request().method();
    return HttpMethod.GET.equals(method) || HttpMethod.HEAD.equals(method);
  }

  /**
   * Responds with a failure. The status and the error code are kept, but any reason that is meant for operators is
   * hidden.
   */
  void fail(RoutingContext context, Throwable cause) {
    errorBody.ifPresent(custom -> custom.applyTo(context, cause));
    Throwable failure = service.rejections().apply(cause);
    Optional<Throwable> replacement = replacement(failure, RouteCommands.mayHaveTakenEffect(context));
    if (replacement.isPresent()) {
      log(context, failure);
    }
    Statuses.fail(context, replacement.orElse(failure));
  }

  /** Returns the status and the body with which {@link #fail} would respond. */
  RouteError errorOf(Throwable wrapped, boolean afterCommand) {
    // a CompletionStage wraps the failures of its steps
    Throwable cause = Failures.causes(wrapped)
      .filter(each -> !(each instanceof CompletionException || each instanceof ExecutionException)).findFirst()
      .orElse(wrapped);
    Throwable failure = service.rejections().apply(cause);
    Throwable shown = replacement(failure, afterCommand).orElse(failure);
    return new RouteError(Statuses.of(shown), Statuses.bodyOf(shown), cause);
  }

  /**
   * Logs a reason that is hidden from the caller. Failures of the library get the debug level, because they are
   * routine, or the node has already logged them.
   */
  static void log(RoutingContext context, Throwable failure) {
    boolean routine = failure instanceof RaftException || failure instanceof InvalidInputException;
    Env.of(context.vertx()).log(routine ? Env.Level.DEBUG : Env.Level.WARNING, "the request " + describe(context)
      + " has failed", Optional.of(failure));
  }

  private static String describe(RoutingContext context) {
    return Printable.of(context.request().method() + " " + context.request().path());
  }

  private static Optional<Throwable> replacement(Throwable failure, boolean afterCommand) {
    String effect = afterCommand ? "" : UNCHANGED;
    if (afterCommand && Statuses.of(failure) == 503) {
      return Optional.of(RouteCommands.unknownOutcome());
    } else if (failure instanceof CommandFailedException refusal) {
      return switch (refusal.code()) {
        case CommandFailedException.HANDLER_FAILED ->
          Optional.of(new CommandFailedException(refusal.code(), FAILED + effect));
        case Service.UNKNOWN_COMMAND -> Optional.of(new CommandFailedException(refusal.code(), "the request uses a"
          + " feature that is not available yet" + effect));
        case CommandFailedException.ANSWER_TOO_LARGE ->
          afterCommand ? Optional.of(RouteCommands.unknownOutcome()) : Optional.empty();
        default -> Optional.empty();
      };
    } else if (failure instanceof RejectedException rejected) {
      return reason(rejected, effect).map(why -> new RejectedException(rejected.reason(), why, rejected.leaderId(),
        rejected.overloadCause()));
    } else if (failure instanceof InvalidInputException invalid) {
      return Optional.of(invalid.status() == 400 ? new MalformedMessageException(invalid.forCallers())
        : new HttpException(invalid.status(), invalid.forCallers()));
    } else if (failure instanceof MalformedMessageException || failure instanceof HttpException
      || failure instanceof ChangesLostException || failure instanceof Statuses.HttpFailure) {
      return Optional.empty();
    } else if (failure instanceof RaftException) {
      return Optional.of(RouteCommands.unknownOutcome());
    }
    return Optional.of(failure instanceof UnsupportedOperationException ? new UnsupportedOperationException(FAILED)
      : new IllegalStateException(FAILED));
  }

  private static Optional<String> reason(RejectedException rejected, String effect) {
    return switch (rejected.reason()) {
      case KEY_REUSED, KEY_EXPIRED, TOO_LARGE -> Optional.empty();
      default -> Optional.of(Statuses.of(rejected) == 503 ? "the service is unavailable" + effect + ": retry later"
        : FAILED + effect);
    };
  }
}
