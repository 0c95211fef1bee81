package io.rafty.vertx.service;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Codec;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.Printable;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes the events of a service to a browser, no faster than it reads them (HTML standard, section 9.2). */
final class ServerSentEvents {

  /** Keeps proxies from closing a quiet stream, and shows when the browser is gone. */
  private static final long COMMENT_MILLIS = 15_000;
  private static final Codec<Buffer> BYTES = Codec.of(Function.identity(), Function.identity());

  private ServerSentEvents() {
  }

  static void serve(RoutingContext context, ReplicatedMachine machine, Supplier<Future<Long>> latest) {
    String given = Optional.ofNullable(context.request().getHeader("Last-Event-ID"))
      .orElseGet(() -> context.queryParams().get("after"));
    if (given != null && !given.matches("[0-9]{1,18}")) {
      Statuses.fail(context, new MalformedMessageException("Last-Event-ID and 'after' must be the number of an event"));
      return;
    }
    // An EventSource connects again after a stream has ended, but never after a status such as 503.
    HttpServerResponse response = context.response().setChunked(true).putHeader("Content-Type", "text/event-stream")
      .putHeader("Cache-Control", "no-store").putHeader("X-Accel-Buffering", "no");
    (given == null ? latest.get() : Future.succeededFuture(Long.valueOf(given))).onComplete(after -> {
      if (!response.closed()) {
        response.write("id: " + after + "\n\n");
        pump(context, machine.changes(after, BYTES));
      }
    }, failure -> end(response, failure));
  }

  private static void pump(RoutingContext context, ReadStream<NumberedChange<Buffer>> changes) {
    HttpServerResponse response = context.response();
    long timer = context.vertx().setPeriodic(COMMENT_MILLIS, due -> {
      if (!response.ended() && !response.closed() && !response.writeQueueFull()) {
        response.write(":\n\n");
      }
    });
    context.addEndHandler(over -> {
      context.vertx().cancelTimer(timer);
      changes.handler(null);
    });
    response.drainHandler(room -> changes.resume());
    changes.exceptionHandler(failure -> end(response, failure)).handler(change -> {
      response.write(Buffer.buffer("id: " + change.number() + "\ndata: ").appendBuffer(change.event())
        .appendString("\n\n"));
      if (response.writeQueueFull()) {
        changes.pause();
      }
    });
  }

  private static void end(HttpServerResponse response, Throwable failure) {
    if (!response.ended() && !response.closed()) {
      String why = Printable.of(String.valueOf(failure.getMessage()));
      response.end(failure instanceof ChangesLostException lost
        ? "id: " + lost.last() + "\nevent: lost\ndata: " + why + "\n\n" : ": " + why + "\n\n");
    }
  }
}
