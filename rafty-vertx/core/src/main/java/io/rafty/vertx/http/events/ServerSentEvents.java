package io.rafty.vertx.http.events;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;

/** Writes server-sent events with back pressure (HTML standard, section 9.2). Runs on the connection's context. */
public final class ServerSentEvents {

  private static final int QUEUE_BYTES = 64 << 10;
  private static final int MAX_SKIPPED = 10;

  private final HttpServerResponse response;
  private int skipped;

  public ServerSentEvents(HttpServerResponse response) {
    this.response = response;
  }

  /** An event. An empty id or name is left out. The data must have no line breaks, which would end the event. */
  public static Buffer event(String id, String name, Buffer data) {
    return Buffer.buffer((id.isEmpty() ? "" : "id: " + id + "\n") + (name.isEmpty() ? "" : "event: " + name + "\n")
      + "data: ").appendBuffer(data).appendString("\n\n");
  }

  /** Sets the id after which the browser continues, without an event. */
  public static Buffer position(String id) {
    return Buffer.buffer("id: " + id + "\n\n");
  }

  /** A message that the browser ignores. */
  public static Buffer comment(String text) {
    return Buffer.buffer(":" + text + "\n\n");
  }

  public boolean isOpen() {
    return !response.ended() && !response.closed();
  }

  private HttpServerResponse begun() {
    return response.headWritten() ? response : response.setWriteQueueMaxSize(QUEUE_BYTES).setChunked(true)
      .putHeader(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_EVENT_STREAM)
      .putHeader(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE).putHeader("X-Accel-Buffering", "no");
  }

  /** Sends a message. Returns false if the next message should wait for the drain handler of the response. */
  public boolean send(Buffer message) {
    if (isOpen()) {
      skipped = 0;
      begun().write(message);
    }
    return isOpen() && !response.writeQueueFull();
  }

  /** Sends a periodic message, or skips it while the connection is congested. If it stays so, it is closed. */
  public void offer(Buffer message) {
    if (isOpen() && !response.writeQueueFull()) {
      send(message);
    } else if (isOpen() && ++skipped > MAX_SKIPPED) {
      // Vert.x closes the connection only once the browser has read what was sent, which may be never
      response.reset();
    }
  }

  /** True once {@link #offer} has closed the connection. */
  public boolean isStalled() {
    return skipped > MAX_SKIPPED;
  }

  /** Ends the stream with a message. A browser then connects again, which it would not do after a status like 503. */
  public void end(Buffer message) {
    if (isOpen()) {
      begun().end(message);
    }
  }
}
