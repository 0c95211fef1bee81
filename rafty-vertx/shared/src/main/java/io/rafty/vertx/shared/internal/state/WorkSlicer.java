package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.internal.node.BulkWork;
import io.rafty.vertx.internal.node.Env;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Reports long work on the node's thread to the budget of its event loop, and pauses when that is spent, so that the
 * node responds to heartbeats. Work is counted in units of about a microsecond. Pauses never affect results.
 */
public final class WorkSlicer {

  /** Work is reported to the budget only once this many units have accumulated. */
  private static final int UNITS_PER_REPORT = 512;

  private static final int BYTES_PER_UNIT = 256;

  private final Supplier<Optional<Env>> env;
  private long spent;

  /**
   * Creates a slicer that asks {@code env} for the environment at each pause. Without an environment, it does not
   * pause.
   */
  public WorkSlicer(Supplier<Optional<Env>> env) {
    this.env = env;
  }

  /** Pauses on the Vert.x context on which the work runs. */
  public static WorkSlicer ofCurrentContext() {
    return new WorkSlicer(() -> Optional.ofNullable(Vertx.currentContext()).map(context -> Env.of(context.owner())));
  }

  /** Returns the units of work for encoding or decoding this many items and bytes. */
  public static int units(int items, int bytes) {
    return items + bytes / BYTES_PER_UNIT;
  }

  /** Records completed work. Completes immediately, or after a pause. */
  public Future<Void> spend(int units) {
    spent += units;
    if (spent < UNITS_PER_REPORT) {
      return Future.succeededFuture();
    }
    int items = (int) Math.min(Integer.MAX_VALUE, spent);
    spent = 0;
    return env.get().map(thread -> BulkWork.report(thread, items, 0)).orElse(Future.succeededFuture());
  }

  /** Allows this many additional units of work before the next pause. */
  public void extendSlice(long units) {
    spent -= units;
  }

  /** Returns a slicer with its own count, which pauses in the same environment. */
  public WorkSlicer newSlicer() {
    return new WorkSlicer(env);
  }

  /**
   * Repeats a step, with pauses, until it returns 0. Any other result is the number of units that the step has spent.
   */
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
