package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.FUZZER;
import static io.rafty.vertx.mutation.Mutation.edit;

import java.util.List;

/** Planted bugs in the bootstrap of a cluster, and in how servers tell each other apart. */
final class IdentityMutations {

  private IdentityMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("Half a founding is never taken back", "Simulator", "protocol/members/Founding",
        "if (hard.fresh() || recovered.lastIndex() > 0) {", "if (hard.term() >= 0) {", "liveness")
        .by(Troubles::foundings),
      edit("A leader that has moved does not say so", "Simulator", "protocol/members/MemberAdmission",
        ".filter(addressCheck::provedBy)", ".filter(self -> false)", "liveness").byScenario("all-move"),
      edit("A server answers messages that are for another one", "Review", "protocol/Screening",
        "if (!to.equals(replica.self())) {", "if (to.name().isEmpty()) {", "votes", "acknowledgements").by(FUZZER),
      edit("A server answers messages that are for another incarnation", "Review", "protocol/Screening",
        "if (!to.equals(replica.self())) {", "if (!to.name().equals(replica.selfId())) {", "votes",
        "acknowledgements").by(FUZZER),
      edit("A server founds a cluster beside one that it has found", "Review", "protocol/members/Founding",
        "answer.standing() != Standing.FRESH && answer.standing() != Standing.FOUNDED", "answer.peers().isEmpty()",
        "election safety").by(FUZZER),
      edit("A server with a new disk passes for the member that it was", "Review", "protocol/raft/Replica",
        "Math.max(1, random.nextLong() >>> 11)", "1", "leader completeness").by(FUZZER),
      edit("A new log is begun beside old snapshots", "Review", "node/loop/NodeStartup",
        "otherCluster(snapshot, ", "otherCluster(Optional.empty(), ",
        "durability", "one change at a time"));
  }
}
