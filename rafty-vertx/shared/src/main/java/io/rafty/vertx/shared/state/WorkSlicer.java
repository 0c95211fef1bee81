package io.rafty.vertx.shared.state;

import io.rafty.vertx.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Cuts long work on the node's thread into slices of a few milliseconds, with a pause between them in which the node
 * responds to heartbeats. Work is counted in units of about a microsecond. Pauses never affect results.
 */
public final class WorkSlicer {

  /** The units of work between two pauses. */
  public static final int UNITS_PER_SLICE = 4_096;

  private static final int BYTES_PER_UNIT = 256;

  private final Supplier<Optional<Env>> env;
  private long spent;

  /** Pauses in the environment that {@code env} returns at the time, and not at all if it returns none. */
  public WorkSlicer(Supplier<Optional<Env>> env) {
    this.env = env;
  }

  /** Pauses on the Vert.x context on which the work runs. */
  public static WorkSlicer ofCurrentContext() {
    return new WorkSlicer(() -> Optional.ofNullable(Vertx.currentContext()).map(context -> Env.of(context.owner())));
  }

  /** The work of encoding or decoding items. */
  public static int units(int items, int bytes) {
    return items + bytes / BYTES_PER_UNIT;
  }

  /** Records completed work. Completes immediately, or after a pause if the slice is used up. */
  public Future<Void> spend(int units) {
    spent += units;
    if (spent < UNITS_PER_SLICE) {
      return Future.succeededFuture();
    }
    spent = 0;
    // Netty runs all tasks before it polls its sockets, so only a timer lets messages in.
    return env.get().map(thread -> Future.<Void>future(rested -> thread.schedule(1, rested::complete)))
      .orElse(Future.succeededFuture());
  }

  /** Lengthens the current slice. */
  public void extendSlice(long units) {
    spent -= units;
  }

  /** Returns a slicer with its own budget, which pauses in the same environment. */
  public WorkSlicer newSlicer() {
    return new WorkSlicer(env);
  }

  /** Repeats a step until it returns 0 instead of the units of its work. */
  public Future<Void> repeat(IntSupplier step) {
    Promise<Void> done = Promise.promise();
    repeat(step, done);
    return done.future();
  }

  private void repeat(IntSupplier step, Promise<Void> done) {
    try {
      for (int units = step.getAsInt(); units > 0; units = step.getAsInt()) {
        Future<Void> rested = spend(units);
        if (!rested.succeeded()) {
          rested.onComplete(over -> repeat(step, done), done::fail);
          return;
        }
      }
    } catch (Throwable e) {
      done.fail(e);
      return;
    }
    done.complete();
  }
}
