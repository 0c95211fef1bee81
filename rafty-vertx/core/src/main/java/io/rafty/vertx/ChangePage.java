package io.rafty.vertx;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Consecutive events of a state machine: see {@link StateMachine#changesAfter}.
 *
 * @param first  the number of the first of these events; {@code last + 1} if there is none
 * @param events their bytes, which must not change any more
 * @param last   the number of the latest event of the state, on this page or not; 0 if there has been none
 */
public record ChangePage(long first, List<Buffer> events, long last) {

  /** Copies the list. */
  public ChangePage {
    events = List.copyOf(events);
  }
}
