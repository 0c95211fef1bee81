package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.FUZZER;
import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.sim.Focus;
import java.util.List;

/**
 * Bugs that reviewers have found while all tests passed. Random faults must now find each of them, without a scenario
 * that leads there.
 */
final class ReviewMutations {

  private static final String REVIEW = "Review";

  private ReviewMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A candidate leads before its own term is durable", REVIEW, "protocol/raft/Election",
        "granted.contains(replica.self()) && ", "", "persistence").by(FUZZER),
      edit("A server answers messages that are for another one", REVIEW, "protocol/Screening",
        "if (!to.equals(replica.self())) {", "if (to.name().isEmpty()) {", "votes", "acknowledgements").by(FUZZER),
      edit("A server answers messages that are for another incarnation", REVIEW, "protocol/Screening",
        "if (!to.equals(replica.self())) {", "if (!to.name().equals(replica.selfId())) {", "votes",
        "acknowledgements").by(FUZZER),
      edit("A server founds a cluster beside one that it has found", REVIEW, "protocol/members/Founding",
        "answer.standing() != Standing.FRESH && answer.standing() != Standing.FOUNDED", "answer.peers().isEmpty()",
        "election safety").by(FUZZER),
      edit("A server with a new disk passes for the member that it was", REVIEW, "protocol/raft/Replica",
        "Math.max(1, random.nextLong() >>> 11)", "1", "leader completeness").by(FUZZER),
      edit("A new log is begun beside old snapshots", REVIEW, "node/loop/NodeStartup",
        "otherCluster(snapshot, ", "otherCluster(Optional.empty(), ",
        "durability", "one change at a time"),
      edit("A flipped bit in the last write is taken for a torn write", REVIEW, "storage/segments/Recovery",
        "&& scan.follows(frame)) {\n        throw", "&& end < 0) {\n        throw", "durability"),
      edit("Only one file has the hard state", REVIEW, "storage/segments/HardStateFile",
        "    copy.write(record.number() % 2 * SLOT, ByteBuffer.wrap(bytes));\n", "", "durability"),
      edit("A change of members that has begun is reported as rejected", REVIEW, "protocol/members/Reconfiguration",
        "pending.entry == 0 && !leads", "!leads", "rejected changes").by(Focus.CHANGES_OF_MEMBERS::run));
  }
}
