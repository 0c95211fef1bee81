package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Consecutive events of a state machine: see {@link StateMachine#changesAfter}.
 *
 * @param first the number of the first event on this page; {@code last + 1} if the page is empty
 * @param events the bytes of the events, which must not change any more
 * @param last the number of the state machine's latest event, which need not be on this page; 0 if no event has been
 *   emitted
 */
public record ChangePage(long first, List<Buffer> events, long last) {

  /** Copies the list. */
  public ChangePage {
    events = List.copyOf(events);
  }
}
