package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;

/** Grants votes (Raft paper, sections 5.2 and 5.4.1; pre-votes: dissertation, section 9.6). */
public final class Voting {

  private final Replica replica;

  public Voting(Replica replica) {
    this.replica = replica;
  }

  /** True if this server would vote for the candidate in the term of {@code request}. */
  boolean wouldVote(RequestVote request) {
    if (!replica.mayVote() || !upToDate(request) || !replica.hearsay().allows(request)) {
      return false;
    }
    return request.term() > replica.term() || request.term() == replica.term() && free(request.candidateId());
  }

  /**
   * Answers a pre-vote: says whether this server would grant its vote, and changes nothing.
   *
   * @return true if it would
   */
  public boolean answerPreVote(long call, RequestVote request) {
    boolean granted = wouldVote(request);
    replica.reply(new Ready.VoteReply(call, new RequestVoteResponse(replica.term(), granted)));
    return granted;
  }

  /**
   * Answers a request for a vote. This server has adopted its term already, or is in a later one.
   *
   * @return true if the vote was granted
   */
  public boolean answerVote(long call, RequestVote request) {
    boolean granted = request.term() == replica.term() && wouldVote(request);
    if (granted && !replica.votedFor().equals(request.candidateId())) {
      replica.voteFor(request.candidateId());
    }
    replica.replyWhenDurable(0, new Ready.VoteReply(call, new RequestVoteResponse(replica.term(), granted)));
    return granted;
  }

  /** Election restriction (section 5.4.1): the later last term wins; if the last terms are equal, the longer log. */
  private boolean upToDate(RequestVote request) {
    long lastTerm = replica.log().lastTerm();
    return request.lastLogTerm() > lastTerm
      || (request.lastLogTerm() == lastTerm && request.lastLogIndex() >= replica.log().lastIndex());
  }

  /** One vote per term. The same candidate gets it again when it asks again. */
  private boolean free(ServerId candidateId) {
    return replica.votedFor().equals(ServerId.NONE) || replica.votedFor().equals(candidateId);
  }
}
