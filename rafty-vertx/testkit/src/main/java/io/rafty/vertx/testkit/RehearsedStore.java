package io.rafty.vertx.testkit;

import io.rafty.vertx.internal.spi.BuiltInStateMachine;
import io.rafty.vertx.testkit.internal.SimEnv;
import java.util.random.RandomGenerator;

/** Stands in for a key-value store in a rehearsal, and passes on its size, which counts toward the quota. */
final class RehearsedStore extends SimulatedStateMachine implements BuiltInStateMachine {

  RehearsedStore(Simulation simulation, SimEnv env, StateMachineUnderTest machine, RandomGenerator random) {
    super(simulation, env, machine, random);
  }

  @Override
  public boolean isMeasured() {
    return true;
  }

  @Override
  public long heapBytes() {
    return machine().heapBytes();
  }
}
