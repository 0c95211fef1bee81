package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.scenario.faults.ExtremeRun;
import io.rafty.vertx.sim.BatchRules;
import io.rafty.vertx.sim.FloodRun;
import io.rafty.vertx.sim.OrderRun;
import io.rafty.vertx.sim.TrueOutcomes;
import java.util.List;

/** Planted bugs in the batches of forwarded commands. */
final class BatchMutations {

  private static final String SOURCE = "Guarantees";
  private static final String RESPONDER = "node/commands/BatchResponder";

  private BatchMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A rejection in a batch extends to its other commands", SOURCE, "node/peers/ForwardedBatch",
        "end(position++, null, outcome.toFuture().cause());", "failRest(outcome.toFuture().cause());",
        TrueOutcomes.NAME).by(FloodRun::run),
      edit("The results of a batch go to its first commands", SOURCE, "node/peers/ForwardedBatch",
        "int position = response.first();", "int position = 0;", TrueOutcomes.NAME).by(FloodRun::run),
      edit("A batch has urgent commands", SOURCE, "node/commands/CommandForwarder",
        "context.machine().isUrgent(envelope)", "false", BatchRules.NAME).by(OrderRun::overHttp),
      edit("The last command of a batch is not forwarded", SOURCE, "node/commands/CommandForwarder",
        "sendTogether(commands.subList(from, to));", "sendTogether(commands.subList(from, to - 1));",
        OrderRun.PROGRESS).by(OrderRun::overHttp),
      edit("The large results of a batch share a response", SOURCE, RESPONDER,
        " && answer.length() <= MAX_SHARED_BYTES", "", BatchRules.NAME).by(ExtremeRun::runWithBursts),
      edit("A batch ends at its first response", SOURCE, "node/peers/ForwardedBatch",
        "response.last() && ", "", ExtremeRun.SAME_OUTCOME).by(ExtremeRun::runWithBursts));
  }
}
