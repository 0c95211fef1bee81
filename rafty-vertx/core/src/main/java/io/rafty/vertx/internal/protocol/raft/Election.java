package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.RequestVote;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** One election campaign: first for pre-votes, then for votes (Raft paper, section 5.2; dissertation, 9.6). */
public final class Election {

  private final Replica replica;
  private final boolean preVote;
  private final boolean transfer;
  private final long term;
  private final Set<ServerId> granted = new HashSet<>();

  /** Asks all other voters whether they would vote for this server in the next term. Changes none of them. */
  public static Election preVote(Replica replica) {
    Election election = new Election(replica, true, false, replica.term() + 1);
    election.granted.add(replica.self());
    others(replica).forEach(election::ask);
    return election;
  }

  /**
   * Begins a new term and asks for votes. The server's own vote counts once it is durable.
   *
   * @param transfer true if the leader has asked for this campaign
   */
  public static Election begin(Replica replica, boolean transfer) {
    replica.adoptTerm(replica.term() + 1);
    replica.voteFor(replica.self());
    Election election = new Election(replica, false, transfer, replica.term());
    others(replica).forEach(election::ask);
    return election;
  }

  /** Opens connections to the other voters, since an election may be near. */
  static void prepare(Replica replica) {
    others(replica).forEach(member -> replica.send(new Ready.WarmUp(replica.membership().addressOf(member))));
  }

  /** Sends a question to the leader, which may be idle and unaware that it is missed: the question wakes it. */
  static void rouse(Replica replica) {
    Election question = new Election(replica, true, false, replica.term() + 1);
    others(replica).filter(member -> member.id().equals(replica.leaderId())).forEach(question::ask);
  }

  private static Stream<Member> others(Replica replica) {
    return replica.membership().others().stream().filter(member -> replica.configuration().isVoter(member.id()));
  }

  private Election(Replica replica, boolean preVote, boolean transfer, long term) {
    this.replica = replica;
    this.preVote = preVote;
    this.transfer = transfer;
    this.term = term;
  }

  public boolean isPreVote() {
    return preVote;
  }

  /** A voter has granted its vote. A vote for another campaign of this server does not count. */
  public void granted(RequestVote asked) {
    if (asked.preVote() == preVote && asked.term() == term) {
      granted.add(asked.to());
    }
  }

  /** Counts the server's own vote once it is durable. */
  public void persisted() {
    boolean durable = replica.writes().durable().term() == term
      && replica.writes().durable().votedFor().equals(replica.self());
    if (!preVote && durable) {
      granted.add(replica.self());
    }
  }

  /**
   * True if a quorum has granted its votes, and this server's own term and vote are durable. Without the latter, the
   * server could be elected in the same term again after a power failure, and append other entries in it.
   */
  public boolean won() {
    return granted.contains(replica.self()) && Quorum.of(replica.configuration(),
      id -> replica.configuration().member(id).filter(member -> granted.contains(member.serverId())).isPresent());
  }

  private void ask(Member member) {
    replica.send(new Ready.SendVote(replica.membership().addressOf(member), new RequestVote(replica.clusterId(),
      member.serverId(), term, replica.self(), replica.log().lastIndex(), replica.log().lastTerm(), preVote,
      transfer)));
  }
}
