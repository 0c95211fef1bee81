package io.rafty.vertx.page;

import io.rafty.vertx.RaftNode;
import io.rafty.vertx.internal.transport.exchange.ServerSentEvents;
import io.rafty.vertx.internal.transport.exchange.SharedMessage;
import io.vertx.core.Context;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;

/**
 * The event stream of one browser. Each message is a complete view, so messages are skipped while the connection is
 * congested; a connection that stays congested is closed. Runs on the context of the connection.
 */
final class EventStream {

  private final Context connection;
  private final ServerSentEvents browser;

  /**
   * Creates the stream.
   *
   * @param leave called when the browser is gone, or reads too slowly
   */
  EventStream(RoutingContext context, RaftNode node, Consumer<EventStream> leave) {
    this.connection = context.vertx().getOrCreateContext();
    this.browser = new ServerSentEvents(context, node);
    browser.whenOver().onComplete(over -> leave.accept(this));
  }

  /** Begins the response with a message about what this viewer may do. */
  void begin(SharedMessage you) {
    connection.runOnContext(hop -> browser.send(you));
  }

  void show(SharedMessage message) {
    connection.runOnContext(hop -> browser.offer(message));
  }
}
