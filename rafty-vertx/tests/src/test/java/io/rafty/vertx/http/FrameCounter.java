package io.rafty.vertx.http;

import io.rafty.vertx.internal.transport.wire.FrameReader;
import io.vertx.core.buffer.Buffer;

/** Counts the messages in one direction of an exchange. */
public final class FrameCounter {

  private final FrameReader frames = new FrameReader(Integer.MAX_VALUE);

  /** The number of messages that end in the next bytes. */
  public int endingIn(Buffer written) {
    frames.add(written.copy());
    int count = 0;
    while (frames.next()) {
      count++;
    }
    return count;
  }
}
