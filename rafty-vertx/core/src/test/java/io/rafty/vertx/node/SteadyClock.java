package io.rafty.vertx.node;

import static io.rafty.vertx.Waiting.await;

import io.rafty.vertx.sim.Violation;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Judges the clock of a real node. Leases and timeouts need one that nobody can set, and Java has only one of those.
 * Its values have nothing to do with the date, so a reading of any other clock falls outside two of its own.
 */
public final class SteadyClock implements Consumer<Path> {

  /** The name of the invariant. */
  public static final String STEADY = "steady clock";

  @Override
  public void accept(Path unused) {
    Vertx vertx = Vertx.vertx();
    try {
      Env env = Env.of(vertx);
      check("now()", env::now, 1_000_000);
      check("nanos()", env::nanos, 1);
    } finally {
      await(vertx.close());
    }
  }

  private static void check(String name, LongSupplier clock, long nanosPerUnit) {
    long before = System.nanoTime() / nanosPerUnit;
    long read = clock.getAsLong();
    long after = System.nanoTime() / nanosPerUnit;
    if (read < before || read > after) {
      throw new Violation(STEADY, name + " is " + read + ", while the monotonic clock is at " + after);
    }
  }
}
