package io.rafty.vertx.sim.transport;

import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/** Observes what the processes of a simulation do, in order to count its cost. */
public interface Meter {

  /** Counts nothing. */
  Meter NONE = new Meter() { };

  /** Sets whether the code that runs from now on is production code, or the simulator. Returns the previous setting. */
  default boolean production(boolean runs) {
    return false;
  }

  /** Called when an event loop begins a task. */
  default void turn() {
  }

  /** Called when a process tries to open a connection. */
  default void connects() {
  }

  /** Returns a consumer that receives each write to one direction of a new connection. */
  default Consumer<Buffer> writes() {
    return written -> { };
  }
}
