package io.rafty.vertx.service;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Codec;
import io.rafty.vertx.Configuration;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes the events of a service to a browser, no faster than it reads them (HTML standard, section 9.2). */
final class ServerSentEvents {

  /** Keeps proxies from closing a quiet stream, and shows when the browser is gone. */
  private static final long COMMENT_MILLIS = 15_000;
  /** The number of an event and, unless an application has given it, the history to which it belongs. */
  private static final Pattern ID = Pattern.compile("([0-9]{1,18})(-[0-9a-f]{1,8})?");
  private static final Codec<Buffer> BYTES = Codec.of(Function.identity(), Function.identity());

  private ServerSentEvents() {
  }

  static void serve(RoutingContext context, ReplicatedMachine machine, Supplier<Future<Long>> latest) {
    String given = Optional.ofNullable(context.request().getHeader("Last-Event-ID"))
      .orElseGet(() -> context.queryParams().get("after"));
    Matcher id = ID.matcher(given == null ? "0" : given);
    if (!id.matches()) {
      Statuses.fail(context, new MalformedMessageException("Last-Event-ID and 'after' must be the id of an event"));
      return;
    }
    // An EventSource connects again after a stream has ended, but never after a status such as 503.
    HttpServerResponse response = context.response().setChunked(true).putHeader("Content-Type", "text/event-stream")
      .putHeader("Cache-Control", "no-store").putHeader("X-Accel-Buffering", "no");
    String cluster = machine.node().state().configuration().clusterId();
    // a restored backup has another cluster id, and uses numbers again; the id itself is not for the public
    String history = "-" + Integer.toHexString(cluster.hashCode());
    if (cluster.equals(Configuration.NO_CLUSTER)) {
      end(response, history, new IllegalStateException("this server belongs to no cluster yet"));
    } else if (id.group(2) != null && !id.group(2).equals(history)) {
      latest.get().onComplete(last -> lost(response, last + history, "the changes are those of another cluster, perhaps"
        + " since a backup was restored: read the state again"), failure -> end(response, history, failure));
    } else {
      (given == null ? latest.get() : Future.succeededFuture(Long.valueOf(id.group(1)))).onComplete(after -> {
        if (!response.closed()) {
          response.write("id: " + after + history + "\n\n");
          pump(context, machine.changes(after, BYTES), history);
        }
      }, failure -> end(response, history, failure));
    }
  }

  private static void pump(RoutingContext context, ReadStream<NumberedChange<Buffer>> changes, String history) {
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
    changes.exceptionHandler(failure -> end(response, history, failure)).handler(change -> {
      response.write(Buffer.buffer("id: " + change.number() + history + "\ndata: ").appendBuffer(change.event())
        .appendString("\n\n"));
      if (response.writeQueueFull()) {
        changes.pause();
      }
    });
  }

  private static void end(HttpServerResponse response, String history, Throwable failure) {
    String why = Printable.of(String.valueOf(failure.getMessage()));
    if (failure instanceof ChangesLostException lost) {
      lost(response, lost.last() + history, why);
    } else {
      finish(response, ": " + why);
    }
  }

  private static void lost(HttpServerResponse response, String latestId, String why) {
    finish(response, "id: " + latestId + "\nevent: lost\ndata: " + why);
  }

  private static void finish(HttpServerResponse response, String lines) {
    if (!response.ended() && !response.closed()) {
      response.end(lines + "\n\n");
    }
  }
}
