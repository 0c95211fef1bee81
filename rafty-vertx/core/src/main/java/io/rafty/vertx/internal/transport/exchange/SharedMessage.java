package io.rafty.vertx.internal.transport.exchange;

import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An encoded message of server-sent events (HTML standard, section 9.2). Any number of streams can send it, and it
 * counts once in their {@link StreamMemory}. May be used from any thread.
 */
public final class SharedMessage {

  private final byte[] bytes;
  private final AtomicInteger holders = new AtomicInteger();

  private SharedMessage(Buffer bytes) {
    this.bytes = bytes.getBytes();
  }

  /** An event. An empty id or name is left out. The data must have no line breaks, which would end the event. */
  public static SharedMessage event(String id, String name, Buffer data) {
    return new SharedMessage(Buffer.buffer((id.isEmpty() ? "" : "id: " + id + "\n")
      + (name.isEmpty() ? "" : "event: " + name + "\n") + "data: ").appendBuffer(data).appendString("\n\n"));
  }

  /** A message without an event, which only sets the id after which the browser resumes when it reconnects. */
  public static SharedMessage position(String id) {
    return new SharedMessage(Buffer.buffer("id: " + id + "\n\n"));
  }

  /** A message that the browser ignores. */
  public static SharedMessage comment(String text) {
    return new SharedMessage(Buffer.buffer(":" + text + "\n\n"));
  }

  int length() {
    return bytes.length;
  }

  void copyTo(Buffer target, int offset, int length) {
    target.appendBytes(bytes, offset, length);
  }

  /** Adds a holder, and returns true if it is the only one. */
  boolean hold() {
    return holders.getAndIncrement() == 0;
  }

  /** Removes a holder, and returns true if it was the last one. */
  boolean release() {
    return holders.decrementAndGet() == 0;
  }
}
