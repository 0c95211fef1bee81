package io.rafty.vertx.benchmarks.features;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;

/**
 * Finds the events in a stream of server-sent events, at little cost to the servers that share its cores. Each event of
 * a service has one line "data:", and no other line begins with that letter.
 */
final class EventCounter implements Handler<Buffer> {

  private final Runnable onEvent;
  private byte previous = '\n';

  EventCounter(Runnable onEvent) {
    this.onEvent = onEvent;
  }

  @Override
  public void handle(Buffer piece) {
    for (byte next : piece.getBytes()) {
      if (previous == '\n' && next == 'd') {
        onEvent.run();
      }
      previous = next;
    }
  }
}
