package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Consecutive events of a state machine: see {@link StateMachine#changesAfter}.
 *
 * @param first the number of the first event on this page; if the page is empty, that of the next event
 * @param events the bytes of the events, which must not change any more
 * @param last the number of the state machine's latest event, which need not be on this page; 0 if no event has been
 *   emitted
 * @param previous the number of the event before {@code first}; 0 if there is none. A reader at any other number has
 *   lost events
 */
public record ChangePage(long first, List<Buffer> events, long last, long previous) {

  /** Copies the list. */
  public ChangePage {
    events = List.copyOf(events);
  }

  /** Creates a page of a state machine whose event numbers have no gaps. */
  public ChangePage(long first, List<Buffer> events, long last) {
    this(first, events, last, first - 1);
  }
}
