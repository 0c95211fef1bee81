package io.rafty.vertx.testkit;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;

/** A {@link SimulatedStateMachine} for a state machine that takes batches. */
sealed class SimulatedBatchStateMachine extends SimulatedStateMachine implements BatchStateMachine
    permits SimulatedDiskStateMachine {

  /** The maximum delay of a batch. It is long enough for the next batch to collect several commands. */
  private static final int BATCH_MICROS = 5000;

  SimulatedBatchStateMachine(Simulation simulation, SimEnv env, StateMachineUnderTest machine, RandomGenerator random) {
    super(simulation, env, machine, random);
  }

  @Override
  public Future<Void> apply(CommandBatch batch) {
    List<LoggedCommand> commands = new ArrayList<>();
    batch.forEach(each -> commands.add(command(each.index(), each.clusterMillis(), each.bytes())));
    return later(BATCH_MICROS, () -> Future.succeededFuture(record(commands))).map(outcomes -> {
      Iterator<CommandInProgress> next = outcomes.iterator();
      for (CommandBatch.Command each : batch) {
        CommandInProgress applied = next.next();
        applied.refusal().ifPresentOrElse(each::refuse, () -> each.succeed(applied.response().bytes().copy()));
      }
      return null;
    });
  }
}
