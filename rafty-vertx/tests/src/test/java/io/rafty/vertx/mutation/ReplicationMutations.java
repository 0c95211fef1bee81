package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;
import static io.rafty.vertx.mutation.Mutation.edits;

import io.rafty.vertx.mutation.MutatedSources.Edit;
import java.util.List;

/** Planted bugs in replication and commitment (Raft paper, sections 5.3 and 5.4.2). */
final class ReplicationMutations {

  private ReplicationMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("The leader sends its own last index and term as prevLog", "Rafty 4", "protocol/raft/Leadership",
        "long prevLogIndex = Math.max(after, replica.log().baseIndex());",
        "long prevLogIndex = replica.log().lastIndex();", "liveness"),
      edit("A follower without the previous entry accepts", "Rafty 5", "protocol/raft/Following",
        "!log.contains(request.prevLogIndex(), request.prevLogTerm())", "request.prevLogIndex() > log.lastIndex()",
        "log matching").byScenario("figure-7"),
      edit("A conflicting entry is kept", "Rafty 7", "protocol/raft/Following",
        "while (log.contains(index, run.term())) {", "while (index <= log.lastIndex()) {",
        "promises", "committed entries", "state machine safety", "log matching"),
      edit("An old message cuts off what came after it", "Section 5.3", "protocol/raft/Following",
        "while (log.contains(index, run.term())) {", "while (index < 0) {", "fail stop", "promises",
        "committed entries"),
      edit("A message of an old term is accepted", "Section 5.1", "protocol/RaftCore",
        "    if (term < replica.term()) {", "    if (term < 0) {", "fail stop")
        .byScenario("late-message"),
      edit("A follower commits up to its last index", "Rafty 10", "protocol/raft/Following",
        "Math.min(request.leaderCommit(), matching)", "Math.min(request.leaderCommit(), log.lastIndex())",
        "committed entries", "state machine safety", "fail stop"),
      edit("A follower acknowledges what is not durable", "Figure 2", "protocol/raft/Following",
        "    replica.replyWhenDurable(match,", "    replica.reply(", "promises", "committed entries"),
      edits("A heartbeat acknowledges more than matches", "Section 5.3", List.of(
        new Edit("protocol/raft/Following", "Math.min(matching, replica.log().durableIndex())",
          "replica.log().durableIndex()"),
        new Edit("protocol/raft/Leadership",
          "response.matchIndex() <= request.prevLogIndex() + request.entries().size()", "response.success()")),
        "committed entries", "liveness"),
      edit("An entry of an old term is committed by counting", "Section 5.4.2, figure 8", "protocol/raft/Leadership",
        "reached > replica.commitIndex() && replica.log().termAt(reached) == replica.term()",
        "reached > replica.commitIndex()", "leader completeness").byScenario("figure-8"),
      edit("The majority of acknowledgements is one too few", "Section 5.3", "protocol/raft/Quorum",
        "reached[reached.length - majority(reached.length)]",
        "reached[Math.min(reached.length - 1, (reached.length + 1) / 2)]", "committed entries"),
      edit("The leader counts itself before its own disk has it", "Dissertation 10.2.1", "protocol/raft/Leadership",
        "? replica.log().durableIndex()", "? replica.log().lastIndex()", "committed entries"),
      edit("A write counts for what was appended after it", "Figure 2", "protocol/raft/ReplicaLog",
        "durableIndex = writingUpTo;", "durableIndex = lastIndex;", "durability",
        "committed entries"),
      edit("What is not on the own disk is applied", "Figure 2", "protocol/raft/AppliedState",
        "Math.min(replica.commitIndex(), replica.log().durableIndex())", "replica.commitIndex()", "monotonic"),
      edit("A leader takes more than it may hold", "Limits", "node/admission/RequestLimits",
        "full = uncommitted > options.getMaxPendingBytes();", "full = false;", "memory bounds").by(Scripts::crowd),
      edit("A server holds whatever its callers ask for", "Limits", "node/admission/RequestLimits",
        "bytes += body.length();", "", "memory bounds").by(Scripts::callers),
      edit("A message has more entries than it may", "Limits", "protocol/raft/LogTail",
        "Math.min(lastIndex(), from + maxEntries - 1)", "lastIndex()", "memory bounds"),
      edit("A new leader does not apply what it inherits", "Rafty 13", "node/machine/Applier",
        "if (run.type() == EntryType.COMMAND) {",
        "if (run.type() == EntryType.COMMAND && (!core.isLeader() || run.term() == core.term())) {",
        "state machine safety", "exactly once", "equal replicas"),
      edit("A leader that is always busy looks after nothing", "Simulator",
        "protocol/raft/Leadership", "nextAfter(lastTick)",
        "nextAfter(replica.now())", "liveness").by(Troubles::crowds));
  }
}
