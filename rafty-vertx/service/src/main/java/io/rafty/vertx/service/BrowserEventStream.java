package io.rafty.vertx.service;

import io.rafty.vertx.ChangesLostException;
import io.rafty.vertx.Configuration;
import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.http.Statuses;
import io.rafty.vertx.internal.transport.exchange.ServerSentEvents;
import io.rafty.vertx.internal.transport.exchange.SharedMessage;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Streams the events of a service to one browser. Runs on the context on which it was created. */
final class BrowserEventStream {

  /**
   * The interval between keep-alive comments. They keep proxies from closing an idle stream, and reveal a browser that
   * has disconnected.
   */
  private static final long COMMENT_MILLIS = 15_000;
  private static final SharedMessage COMMENT = SharedMessage.comment("");
  /**
   * The format of an event id: the event number, a hyphen, and the {@link ServiceNode#history()}. An id that the
   * application supplies may consist of the number alone.
   */
  private static final Pattern ID = Pattern.compile("([0-9]{1,18})(?:-([0-9a-f]{1,8}))?");

  private final RoutingContext context;
  private final Context connection;
  private final ServerSentEvents browser;
  private final String history;
  /** Set when the stream begins to follow a feed. */
  private Handler<AsyncResult<SharedMessage>> waiter = event -> { };
  /** The number of the last event that was passed to the browser's stream. */
  private long after;
  private boolean waiting;

  private BrowserEventStream(RoutingContext context, ServiceNode<?> node) {
    this.context = context;
    this.connection = context.vertx().getOrCreateContext();
    this.browser = new ServerSentEvents(context, node.machine().node());
    this.history = node.history();
  }

  static void serve(RoutingContext context, ServiceNode<?> node, Service<?, ?> service) {
    // some clients send an empty header until they have received their first event
    String given = Optional.ofNullable(context.request().getHeader("Last-Event-ID")).filter(id -> !id.isBlank())
      .orElseGet(() -> context.queryParams().get("after"));
    Matcher id = ID.matcher(given == null ? "0" : given);
    if (!id.matches()) {
      Statuses.fail(context, new MalformedMessageException("Last-Event-ID and 'after' must be the id of an event"));
      return;
    }
    boolean joined = !node.machine().node().state().configuration().clusterId().equals(Configuration.NO_CLUSTER);
    BrowserEventStream response = new BrowserEventStream(context, node);
    if (!joined) {
      response.with(Future.succeededFuture(0L), none -> response.endUnavailable());
    } else if (id.group(2) != null && !id.group(2).equals(response.history)) {
      response.with(node.lastChange(), last -> response.endLost(last, "the event id belongs to another cluster,"
        + " perhaps because a backup was restored: read the state again"));
    } else {
      response.with(given == null ? node.lastChange() : Future.succeededFuture(Long.valueOf(id.group(1))),
        start -> response.follow(start, BrowserEventFeed.join(node.machine(), service, response.history)));
    }
  }

  /**
   * Passes the event number to {@code then} once it is known, or ends the stream on a failure. Both happen on the
   * connection's context, because the route may have been called on another thread.
   */
  private void with(Future<Long> number, LongConsumer then) {
    number.onComplete(known -> connection.runOnContext(hop -> {
      if (known.succeeded()) {
        then.accept(known.result());
      } else {
        end(known.cause());
      }
    }));
  }

  private void follow(long start, BrowserEventFeed feed) {
    after = start;
    waiter = event -> connection.runOnContext(hop -> arrived(event, feed));
    long timer = context.vertx().setPeriodic(COMMENT_MILLIS, due -> browser.offer(COMMENT));
    browser.whenOver().onComplete(over -> {
      context.vertx().cancelTimer(timer);
      feed.cancel(after, waiter);
      feed.leave();
    });
    browser.pullFrom(() -> next(feed));
    browser.send(SharedMessage.position(BrowserEventFeed.id(after, history)));
  }

  private Optional<SharedMessage> next(BrowserEventFeed feed) {
    if (waiting) {
      return Optional.empty();
    }
    Optional<SharedMessage> event = feed.next(after);
    if (event.isPresent()) {
      after = feed.numberAfter(after);
    } else {
      waiting = true;
      feed.await(connection, after, waiter);
    }
    return event;
  }

  private void arrived(AsyncResult<SharedMessage> event, BrowserEventFeed feed) {
    if (event.failed()) {
      end(event.cause());
      return;
    }
    waiting = false;
    after = feed.numberAfter(after);
    browser.send(event.result());
  }

  private void end(Throwable failure) {
    if (failure instanceof ChangesLostException lost) {
      Optional.ofNullable(lost.getCause()).ifPresent(unreadable -> HttpResponseWriter.log(context, unreadable));
      endLost(lost.last(), String.valueOf(lost.getMessage()));
    } else {
      HttpResponseWriter.log(context, failure);
      endUnavailable();
    }
  }

  private void endUnavailable() {
    browser.end(SharedMessage.comment(" the changes are unavailable: connect again"));
  }

  private void endLost(long latest, String why) {
    browser.end(SharedMessage.event(BrowserEventFeed.id(latest, history), "lost", Buffer.buffer(why)));
  }
}
