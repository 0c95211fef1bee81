package io.rafty.vertx.http.link;

import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The heartbeat that groups share, for the simulator. */
public final class Pulses {

  private Pulses() {
  }

  /** Each run of the result is one beat to these servers. */
  public static Runnable to(List<String> servers, Function<String, Future<?>> ask, Consumer<String> fellSilent) {
    Pulse pulse = new Pulse(ask, fellSilent);
    return () -> pulse.beat(servers);
  }
}
