package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Turnover;
import java.util.List;

/** Planted bugs in clusters whose servers come and go. */
final class TurnoverMutations {

  private static final String SOURCE = "Servers that come and go";

  private TurnoverMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      calm("A dead voter keeps its vote beside a learner", "protocol/members/Seats",
        " || !health.mayBeAlive(id)", ""),
      edit("A removed voter takes its vote along", SOURCE, "protocol/members/Reconfiguration",
        "seats.among(target, leader.health()).orElse(target)", "target", "number of voters").by(Turnover::calm),
      edit("A vote moves without a joint configuration", SOURCE, "protocol/members/MembershipChangeRules",
        ".count() <= 1;", ".count() <= 2;", "one change at a time").by(Turnover::calm),
      edit("Servers leave their votes to dead ones", SOURCE, "protocol/members/MemberManager",
        "rules.answerRollCall(members, leader)", "departures.any() || rules.answerRollCall(members, leader)",
        "liveness").by(TurnoverMutations::besideADeath),
      calm("A leader leaves without naming a successor", "protocol/RaftCore",
        "handover.nameSuccessor(leadership.get())", "false"),
      calm("A server that leaves does not tell a new leader", "protocol/members/JoinClient",
        "termAskedToLeave < replica.term()", "termAskedToLeave == 0"),
      edit("A removal is reported before it is committed", SOURCE, "protocol/raft/Replica",
        "Configuration committed = committed();", "Configuration committed = configuration();", "true removals",
        "liveness").by(Turnover::stormy),
      calm("A server that was frozen does not ask whether it is a member", "protocol/RaftCore",
        "        members.onElectionTimeout();\n", ""),
      calm("A learner never forgets its leader", "protocol/RaftCore", "if (!electionTimer.asksInDoubt()) {",
        "if (!electionTimer.asksInDoubt() && replica.mayCampaign()) {"),
      calm("A new server waits a heartbeat for each step", "protocol/members/Greetings",
        "      joinClient.hurryAdmission(address, response);\n", ""),
      calm("The answer of a learner waits for the next heartbeat", "protocol/raft/Followers",
        "      touched.add(server.name());\n", ""));
  }

  private static Mutation calm(String name, String file, String text, String instead) {
    return edit(name, SOURCE, file, text, instead, "liveness").by(Turnover::calm);
  }

  /** One of three servers leaves just after another has died. The third must be able to go on alone. */
  static void besideADeath(long seed, Plant plant) {
    Turnover run = new Turnover(seed, plant, 3);
    run.members().get(1).crash();
    run.cluster().runUntil("it has left", Turnover.TIMEOUT,
      run.leave(run.members().get(2), Turnover.TIMEOUT)::succeeded);
    run.cluster().run(3 * Turnover.TIMEOUT);
    run.cluster().runUntil("the third leads", 0, () -> run.cluster().leader().isPresent());
  }
}
