package io.rafty.vertx.page;

import io.rafty.vertx.http.events.ServerSentEvents;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.function.Consumer;

/**
 * The event stream of one browser. Each message is a complete view, so messages are skipped while the connection is
 * congested, and none are queued; a connection that stays congested is closed. Runs on the context of the connection.
 */
final class EventStream {

  private final Context connection;
  private final ServerSentEvents browser;
  private final Consumer<EventStream> leave;

  /**
   * Creates the stream.
   *
   * @param leave called when the browser is gone, or reads too slowly
   */
  EventStream(Context connection, HttpServerResponse response, Consumer<EventStream> leave) {
    this.connection = connection;
    this.browser = new ServerSentEvents(response);
    this.leave = leave;
    response.exceptionHandler(lost -> leave.accept(this)).closeHandler(closed -> leave.accept(this));
  }

  /** Begins the response with a message about what this viewer may do. */
  void begin(Buffer you) {
    connection.runOnContext(hop -> browser.send(you));
  }

  void show(Buffer message) {
    connection.runOnContext(hop -> {
      browser.offer(message);
      if (browser.isStalled()) {
        leave.accept(this);
      }
    });
  }
}
