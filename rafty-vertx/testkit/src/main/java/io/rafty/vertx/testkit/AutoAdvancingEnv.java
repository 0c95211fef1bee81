package io.rafty.vertx.testkit;

import io.rafty.vertx.RejectedException;
import io.rafty.vertx.testkit.internal.SimClock;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import java.util.random.RandomGenerator;

/** The environment of a node that a test calls directly: time passes during the call, until its Future is complete. */
sealed class AutoAdvancingEnv extends SimEnv permits RehearsalEnv {

  private final Simulation simulation;
  private final String id;
  private boolean crashed;

  AutoAdvancingEnv(Simulation simulation, String id, RandomGenerator random) {
    super(simulation.world(), random, new SimClock(simulation.world(), 1), () -> { });
    this.simulation = simulation;
    this.id = id;
  }

  @Override
  public long skipped() {
    return simulation.skipped();
  }

  @Override
  public long heap() {
    return simulation.host().options().getHeapBytes();
  }

  /**
   * Returns false if the application's state machine is the caller. The state machine runs on another thread, while the
   * node's thread waits.
   */
  @Override
  public boolean inContext() {
    return simulation.isStepping() && super.inContext();
  }

  @Override
  public <T> Future<T> execute(Runnable task, Future<T> result) {
    if (simulation.isStepping()) {
      return super.execute(task, result);
    }
    if (crashed) {
      return Future.failedFuture(ended());
    }
    if (simulation.consumerCalls().offer(() -> execute(task))) {
      return result;
    }
    return simulation.complete(() -> super.execute(task, result));
  }

  private RejectedException ended() {
    return new RejectedException(RejectedException.Reason.STOPPED,
      "this node of " + id + " has ended: after restart(\"" + id + "\"), get the new one with node(\"" + id + "\")");
  }

  @Override
  public void die() {
    crashed = true;
    super.die();
  }
}
