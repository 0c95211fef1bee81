package io.rafty.vertx.internal.transport.link;

import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The heartbeat that groups share, for the simulator. */
public final class Pulses {

  private Pulses() {
  }

  /** Returns a task that sends one shared heartbeat to these servers each time that it runs. */
  public static Runnable to(List<String> servers, Function<String, Future<?>> ask, Consumer<String> fellSilent) {
    Pulse pulse = new Pulse(ask, fellSilent);
    return () -> pulse.beat(servers);
  }
}
