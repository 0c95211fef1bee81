package io.rafty.vertx.mutation;

import io.rafty.vertx.sim.FloodRun;
import io.rafty.vertx.sim.TrueOutcomes;
import java.util.List;

/** Planted bugs that give a caller a false outcome when many requests are open. */
final class FloodMutations {

  private static final UnitTestTrial RANDOM_REQUESTS =
    new UnitTestTrial("internal/node/commands/RandomRequestsTest", "eachCallerIsToldTheTruthInTime", TrueOutcomes.NAME);
  private static final UnitTestTrial OUTAGES =
    new UnitTestTrial("internal/node/commands/RandomRequestsTest", "eachCallerIsToldTheTruthDuringOutages",
      TrueOutcomes.NAME);
  private static final String TABLE = "node/commands/RequestTable";
  private static final UnitTestTrial DEADLINES = new UnitTestTrial("internal/node/commands/RandomRequestsTest",
    "eachCallerIsToldTheTruthInTime", "requests end");

  private FloodMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      RANDOM_REQUESTS.catches("A retry that waits for the forwarding window is rejected as late", TABLE,
        "!each.allRejected() || !rejectIfLate(", "each.awaitsResponse || !rejectIfLate("),
      RANDOM_REQUESTS.catches("A server that stops rejects a command that waits for its retry", TABLE,
        "each.end(each.allRejected() ?", "each.end(!each.awaitsResponse ?"),
      Mutation.edit("A retry is rejected as late, like a first attempt", "Guarantees", TABLE,
        "request.attempts == 0 && rejectIfLate(", "rejectIfLate(", TrueOutcomes.NAME).by(FloodRun::run),
      OUTAGES.catches("An unanswered command is rejected if its retry waits until the deadline", TABLE,
        "attempts == 0 ? Deadlines", "attempts == 0 || heldForWindow ? Deadlines"),
      RANDOM_REQUESTS.catches("An unanswered command is sent as new when its session expires", TABLE,
        " || rejected < attempts - 1", ""),
      Mutation.edit("An unanswered command is rejected when its leader stops", "Guarantees", "node/commands/Proposals",
        "new UnknownOutcomeException(why)", "new RejectedException(RejectedException.Reason.STOPPED, why)",
        TrueOutcomes.NAME).by(FloodRun::runWithLostLeaders),
      Mutation.edit("An unanswered command is rejected when its connection fails", "Guarantees", "node/peers/Peers",
        "new UnknownOutcomeException(\"the connection to the leader",
        "new RejectedException(Reason.NO_LEADER, \"the connection to the leader", TrueOutcomes.NAME)
        .by(FloodRun::runWithLostLeaders),
      DEADLINES.catches("A command waits a second timeout for the leader's response", "node/commands/RequestTable",
        "mayRepeat ? 0 : options.getHeartbeatInterval()", "mayRepeat ? 0 : options.getRequestTimeout()"));
  }
}
