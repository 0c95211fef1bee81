package io.rafty.vertx.testkit;

import io.rafty.vertx.DiskStateMachine;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import java.util.random.RandomGenerator;

/** A {@link SimulatedStateMachine} for a state machine with a database. */
final class SimulatedDiskStateMachine extends SimulatedBatchStateMachine implements DiskStateMachine {

  SimulatedDiskStateMachine(Simulation simulation, SimEnv env, StateMachineUnderTest machine, RandomGenerator random) {
    super(simulation, env, machine, random);
  }

  @Override
  public Future<Long> open() {
    return lastApplied();
  }

  @Override
  public Future<Long> sync() {
    return later(CALL_MICROS, () -> {
      long index = machine().sync();
      history().synced(machine(), index);
      return Future.succeededFuture(index);
    });
  }

  @Override
  public Future<Void> close() {
    return later(CALL_MICROS, () -> {
      machine().close();
      return Future.succeededFuture();
    });
  }
}
