package io.rafty.vertx.service;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Codec;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.NumberedChange;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.http.events.ServerSentEvents;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Streams the events of a service to one browser. */
final class BrowserEventStreamResponse {

  /** Keeps proxies from closing an idle stream, and detects a browser that has disconnected. */
  private static final long COMMENT_MILLIS = 15_000;
  /** The event number, followed by a hash of the cluster id, which an id from the application may omit. */
  private static final Pattern ID = Pattern.compile("([0-9]{1,18})(-[0-9a-f]{1,8})?");

  private final RoutingContext context;
  private final ServerSentEvents browser;
  private final String history;

  private BrowserEventStreamResponse(RoutingContext context, String cluster) {
    this.context = context;
    this.browser = new ServerSentEvents(context.response());
    // a restored backup has a new cluster id, and reuses event numbers; the id itself must not be exposed
    this.history = "-" + Integer.toHexString(cluster.hashCode());
  }

  static void serve(RoutingContext context, ServiceNode<?> node, ResultOrEventType events) {
    String given = Optional.ofNullable(context.request().getHeader("Last-Event-ID"))
      .orElseGet(() -> context.queryParams().get("after"));
    Matcher id = ID.matcher(given == null ? "0" : given);
    if (!id.matches()) {
      Statuses.fail(context, new MalformedMessageException("Last-Event-ID and 'after' must be the id of an event"));
      return;
    }
    String cluster = node.machine().node().state().configuration().clusterId();
    BrowserEventStreamResponse response = new BrowserEventStreamResponse(context, cluster);
    if (cluster.equals(Configuration.NO_CLUSTER)) {
      response.endUnavailable();
    } else if (id.group(2) != null && !id.group(2).equals(response.history)) {
      node.lastChange().onComplete(last -> response.endLost(last, "the event id belongs to another cluster, perhaps"
        + " because a backup was restored: read the state again"), response::end);
    } else {
      (given == null ? node.lastChange() : Future.succeededFuture(Long.valueOf(id.group(1)))).onComplete(after ->
        response.pump(after, node.machine().changes(after, Codec.of(Function.identity(), events::forHttp))),
        response::end);
    }
  }

  private void pump(long after, ReadStream<NumberedChange<Buffer>> changes) {
    if (!browser.isOpen()) {
      return;
    }
    browser.send(ServerSentEvents.position(after + history));
    long timer = context.vertx().setPeriodic(COMMENT_MILLIS, due -> browser.offer(ServerSentEvents.comment("")));
    context.addEndHandler(over -> {
      context.vertx().cancelTimer(timer);
      changes.handler(null);
    });
    context.response().drainHandler(room -> changes.resume());
    changes.exceptionHandler(this::end).handler(change -> {
      if (!browser.send(ServerSentEvents.event(change.number() + history, "", change.event()))) {
        changes.pause();
      }
    });
  }

  private void end(Throwable failure) {
    if (failure instanceof ChangesLostException lost) {
      endLost(lost.last(), String.valueOf(lost.getMessage()));
    } else {
      HttpResponseWriter.log(context, failure);
      endUnavailable();
    }
  }

  private void endUnavailable() {
    browser.end(ServerSentEvents.comment(" the changes are unavailable: connect again"));
  }

  private void endLost(long latest, String why) {
    browser.end(ServerSentEvents.event(latest + history, "lost", Buffer.buffer(why)));
  }
}
