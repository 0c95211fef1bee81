package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.FUZZER;
import static io.rafty.vertx.mutation.Mutation.edit;

import java.util.List;

/** Planted bugs in elections (Raft paper, sections 5.2 and 5.4.1). */
final class VotingMutations {

  private VotingMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A copied data folder speaks for its original", "Figure 2, persistent state", "protocol/members/CopyCheck",
        "replica.beginLife(COPY);", "here.add(address);", "leader completeness",
        "committed entries").byScenario("copy-whose-original-is-off"),
      edit("A leader that is to go never campaigns", "Dissertation 4.2.2", "protocol/raft/Replica",
        "(votes() || mayBeNeeded())", "(votes() || mayBeNeeded() && fresh())", "liveness")
        .byScenario("leader-that-removes-itself"),
      edit("A vote is granted without comparing logs", "Rafty 1", "protocol/raft/Voting",
        "!replica.mayVote() || !upToDate(request)", "!replica.mayVote()", "leader completeness"),
      edit("A vote is granted to everybody who asks", "Section 5.2", "protocol/raft/Voting",
        "request.term() == replica.term() && free(request.candidateId())", "request.term() == replica.term()",
        "one vote").by(Scripts::elections),
      edit("A vote is sent before it is durable", "Section 5.1, figure 2", "protocol/raft/Voting",
        "replica.replyWhenDurable(0, new Ready.VoteReply(", "replica.reply(new Ready.VoteReply(", "promises")
        .byScenario("vote-of-another"),
      edit("A candidate counts its own vote before it is durable", "Section 5.2", "protocol/raft/Election",
        "    Election election = new Election(replica, false, transfer, replica.term());",
        "    Election election = new Election(replica, false, transfer, replica.term());\n"
          + "    election.granted.add(replica.self());", "majority of votes").byScenario("own-vote"),
      edit("Pre-votes count as votes", "Dissertation 9.6", "protocol/raft/Election",
        "asked.preVote() == preVote && asked.term() == term", "asked.term() == term", "majority of votes")
        .by(Scripts::elections),
      edit("Votes of an older term count", "Rafty 3", "protocol/raft/Election",
        "asked.preVote() == preVote && asked.term() == term", "asked.preVote() == preVote", "majority of votes")
        .byScenario("late-vote"),
      edit("Half of the voters are a majority", "Rafty 14", "protocol/raft/Quorum",
        "agreeing - majority(voters.size())", "agreeing - (voters.size() + 1) / 2", "majority of votes"),
      edit("The vote is kept in a new term", "Rafty 19", "protocol/raft/Replica",
        "self(), clusterId(), term, ServerId.NONE)", "self(), clusterId(), term, votedFor())", "liveness"),
      edit("A new leader appends no entry of its term", "Rafty 23, section 8", "protocol/raft/Leadership",
        "this::appendNoOp", "() -> { }", "liveness"),
      edit("A candidate leads before its own term is durable", "Review", "protocol/raft/Election",
        "granted.contains(replica.self()) && ", "", "persistence").by(FUZZER));
  }
}
