package io.rafty.vertx.sim.transport;

import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/** Observes what the processes of a simulation do, in order to count its cost. */
public interface Meter {

  /** Counts nothing. */
  Meter NONE = new Meter() { };

  /** Says whether the code that runs from now on is production code, or the simulator. Returns what held before. */
  default boolean production(boolean runs) {
    return false;
  }

  /** An event loop begins a task. */
  default void turn() {
  }

  /** A process tries to open a connection. */
  default void connects() {
  }

  /** Gets each write to one direction of a new connection. */
  default Consumer<Buffer> writes() {
    return written -> { };
  }
}
