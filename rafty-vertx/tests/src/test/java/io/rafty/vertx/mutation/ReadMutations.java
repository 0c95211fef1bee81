package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import java.util.List;

/** Planted bugs in reads that bypass the log (dissertation, section 6.4). */
final class ReadMutations {

  private static final String STALE = "linearizability";
  private static final UnitTestTrial PRESSURE = new UnitTestTrial("scenario/faults/PressureTest", "playSeed", "whole changes");

  private ReadMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A leader answers reads without asking anybody", "Dissertation 6.4", "protocol/raft/ReadIndex",
        "waiting.peek().round() <= confirmed", "true", STALE).by(ReadScript::run),
      edit("A read is confirmed by the round before it", "Dissertation 6.4", "protocol/raft/ReadIndex",
        "new Waiting(reply, round + 1)", "new Waiting(reply, round)", STALE).by(ReadScript::run),
      edit("An answer confirms the latest round, whatever it answers", "Dissertation 6.4", "protocol/raft/Leadership",
        "follower.confirmed(sent.round());",
        "follower.confirmed(new Ready.Round(reads.round().number(), sent.round().sentAt()));", STALE)
        .by(ReadScript::run),
      edit("A response to a request of an earlier term confirms reads", "Dissertation 6.4", "protocol/raft/Leadership",
        "if (follower == null || request.term() != replica.term() ||",
        "if (follower != null && response.term() == replica.term()) { follower.confirmed(sent.round()); }"
          + " if (follower == null || request.term() != replica.term() ||", "confirmed reads", "fresh reads")
        .by(Mutation.FUZZER),
      edit("A new leader answers reads before it knows what is committed", "Dissertation 6.4",
        "protocol/raft/Leadership", "Math.max(replica.commitIndex(), firstIndexOfTerm)", "replica.commitIndex()", STALE)
        .by(ReadScript::run),
      edit("A read does not wait until its index is applied", "Dissertation 6.4", "node/reads/Reads",
        "waiting.firstKey() <= appliedTo", "waiting.firstKey() >= 0", STALE),
      edit("A read uses an index that was requested before it arrived", "Dissertation 6.4", "node/reads/Reads",
        "unconfirmed.firstKey() <= request", "unconfirmed.firstKey() >= 0", STALE).by(ReadScript::run),
      edit("A read that may be stale is as old as it likes", "Dissertation 6.4", "node/reads/Reads",
        "env.now() - confirmedAt >= maxAgeMillis", "confirmedIndex == 0", STALE),
      edit("A read index is as old as the answer that brought it", "Dissertation 6.4", "node/reads/Reads",
        "confirmedAt = askedAt;", "confirmedAt = env.now();", STALE).by(ReadScript::run),
      edit("A lease is measured from the answer", "Dissertation 6.4.1", "protocol/raft/Leadership",
        "follower.confirmed(sent.round());",
        "follower.confirmed(new Ready.Round(sent.round().number(), replica.now()));", STALE).by(ReadScript::run),
      edit("A lease lasts as long as any election timeout", "Dissertation 6.4.1", "protocol/raft/Lease",
        "options.getMinElectionTimeout()", "options.getMaxElectionTimeout()", STALE).by(ReadScript::run),
      edit("A lease outlasts a pause in which the clock stood still", "Dissertation 6.4.1", "protocol/raft/Replica",
        "now = Math.max(now, time);", "now = Math.max(now, now == 0 ? time : Math.min(time, now + 20));", STALE)
        .by(ReadScript::run),
      edit("A voter that was restarted has forgotten its promise of a lease", "Dissertation 6.4.1",
        "protocol/raft/ElectionTimer",
        "(replica.options().isLeaseReads() || !replica.leaderId().isEmpty() && !doubtful)",
        "(!replica.leaderId().isEmpty() && !doubtful)", STALE).by(ReadScript::run),
      edits("A broken connection ends the promise of a lease", "Dissertation 6.4.1", List.of(
        new MutatedSources.Edit("protocol/raft/ElectionTimer", "    long earliest = replica.options().isLeaseReads()\n",
          "    long earliest = replica.options().isLeaseReads() && !doubtful\n"),
        new MutatedSources.Edit("protocol/raft/ElectionTimer",
          "(replica.options().isLeaseReads() || !replica.leaderId().isEmpty() && !doubtful)",
          "(replica.options().isLeaseReads() || !replica.leaderId().isEmpty()) && !doubtful")), STALE)
        .by(ReadScript::run),
      PRESSURE.catches("A local read sees a command that is half applied", "node/reads/Reads",
        "await(List.of(read), localIndex);",
        "if (localIndex == UNKNOWN || !applying) { await(List.of(read), localIndex); } else {"
          + " return context.machines().named(name).query(commands.timeForQueries(), query)"
          + ".andThen(seen -> await(List.of(read), localIndex)); }"));
  }
}
