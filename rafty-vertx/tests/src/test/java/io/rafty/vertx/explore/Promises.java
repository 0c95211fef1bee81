package io.rafty.vertx.explore;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.raft.Ready;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges one server by its messages: does its disk back its promises, and was it elected by a majority? Votes are
 * remembered for the whole life of the server.
 */
final class Promises {

  private final Life life;
  private final boolean readReplica;
  private final Map<Long, Integer> votes;
  private final Set<ServerId> voters = new HashSet<>();
  private final List<Verdict> verdicts = new ArrayList<>();
  private final ReadGuarantees reads;
  private long electionTerm;

  /**
   * The promises of a process.
   *
   * @param votes the earlier votes of this life: for each term, the life that it voted for
   */
  Promises(Life life, Map<Long, Integer> votes, boolean readReplica) {
    this.readReplica = readReplica;
    this.life = life;
    this.votes = new TreeMap<>(votes);
    this.reads = new ReadGuarantees(life);
  }

  ReadGuarantees reads() {
    return reads;
  }

  Map<Long, Integer> votes() {
    return new TreeMap<>(votes);
  }

  /** Returns what was found since the last call. */
  List<Verdict> verdicts() {
    List<Verdict> taken = List.copyOf(verdicts);
    verdicts.clear();
    return taken;
  }

  private void find(Judge judge, String seen) {
    verdicts.add(new Verdict(judge, seen));
  }

  /** The server is about to send a request, and this is its disk now. */
  void leaves(Flight.Request request, Disk disk) {
    long term = Shapes.termLed(request.send());
    if (term > disk.term()) {
      find(Judge.PERSISTENCE, life + " leads term " + term + " and sends entries, but its disk is in term "
        + disk.term() + ": after a crash it could be elected in it again");
    }
  }

  /** The server is about to send an answer. */
  void leaves(Flight.Answer answer, Disk disk) {
    Life asked = answer.asked().from();
    long term = Shapes.voteGiven(answer.asked().send(), answer.reply());
    if (term > 0) {
      if (!Shapes.votedFor(disk.hard(), answer.asked().send())) {
        find(Judge.PERSISTENCE, life + " votes for " + asked + " in term " + term + ", but its disk says "
          + disk.hard());
      }
      vote(term, asked);
    }
    long index = Shapes.acknowledged(answer.reply());
    if (index > 0 && !Shapes.stored(answer.asked().send(), index, disk)) {
      find(Judge.PERSISTENCE, life + " acknowledges the log up to " + index + ", but its disk has "
        + Shapes.text(disk.entries()));
    }
  }

  /** The server is about to serve a read. */
  void leaves(Ready.ReadReply reply, Configuration configuration, Disk disk) {
    verdicts.addAll(reads.served(reply, disk.hard().server(), configuration));
  }

  private void vote(long term, Life candidate) {
    if (readReplica) {
      find(Judge.READ_REPLICAS, life + " is a read replica, and votes for " + candidate + " in term " + term);
    }
    Integer before = votes.putIfAbsent(term, candidate.number());
    if (before != null && before != candidate.number()) {
      find(Judge.ONE_VOTE, life + " votes for " + candidate + " in term " + term + " after it has voted for life "
        + before);
    }
  }

  /** An answer has arrived. */
  void arrives(Flight.Answer answer) {
    reads.arrives(answer);
    long term = Shapes.voteGiven(answer.asked().send(), answer.reply());
    if (term > electionTerm) {
      electionTerm = term;
      voters.clear();
    }
    if (term > 0 && term == electionTerm) {
      voters.add(answer.name());
    }
  }

  /** Because of this answer, the leader takes a member to have the log up to an index. */
  void counted(Flight.Answer answer, Member member, long index) {
    if (!member.serverId().equals(answer.name()) || index > Shapes.acknowledged(answer.reply())) {
      find(Judge.ACKNOWLEDGEMENTS, life + " counts " + member.serverId() + " for the log up to " + index + ", but "
        + answer.name() + " has answered: " + Shapes.text(answer.reply()));
    }
  }

  /** The server has become the leader of a term. Its own vote counts if its disk has it. */
  void elected(long term, Configuration configuration, Disk disk) {
    Set<ServerId> granted = new HashSet<>(term == electionTerm ? voters : List.of());
    if (Shapes.votedForItself(disk.hard(), term)) {
      granted.add(disk.hard().server());
    }
    if (!Shapes.majority(configuration, granted)) {
      find(Judge.VOTES, life + " leads term " + term + " by the votes of " + new TreeSet<>(granted.stream()
        .map(ServerId::toString).toList()) + " among the voters " + configuration.voters());
    }
    vote(term, life);
  }
}
