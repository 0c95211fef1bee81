package io.rafty.vertx.explore;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.protocol.RaftCore;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All that the explorer knows of the structure of messages, answers and hard states. Messages come from the servers, so
 * a new field affects only this class, if any.
 */
final class Shapes {

  /** The longest election timeout. More time passes only if a server's clock is told to jump. */
  static final long ELECTION_TIMEOUT = 1L << 20;

  private Shapes() {
  }

  /**
   * The shortest election timeout is 0: each server may time out at any moment, and never refuses a candidate because
   * it hears from a leader. So timing hides nothing that is unsafe.
   */
  static RaftOptions options(String id, String address) {
    return new RaftOptions().setNodeId(id).setAddress(address).setMinElectionTimeout(0)
      .setMaxElectionTimeout(ELECTION_TIMEOUT).setHeartbeatInterval(1).setRequestTimeout(ELECTION_TIMEOUT)
      .setIdleSlowdown(1);
  }

  static RecoveredLog recovered(Disk disk) {
    List<TermRun> runs = new ArrayList<>();
    long term = 0;
    for (LogEntry entry : disk.entries()) {
      if (entry.term() != term) {
        term = entry.term();
        runs.add(new TermRun(entry.index(), term));
      }
    }
    return new RecoveredLog(disk.hard(), disk.entries().size(), runs,
      disk.entries().stream().filter(entry -> entry.type() == EntryType.CONFIGURATION).toList());
  }

  /** The metadata of a snapshot of these entries. */
  static SnapshotMeta snapshot(List<LogEntry> entries) {
    LogEntry last = entries.get(entries.size() - 1);
    LogEntry members = latestMembers(entries);
    return new SnapshotMeta(last.index(), last.term(), Configuration.fromBuffer(members.data()), members.index());
  }

  private static LogEntry latestMembers(List<LogEntry> entries) {
    return entries.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION).reduce((one, next) -> next)
      .orElseThrow();
  }

  /** A leader's snapshot of all entries that it has applied, in one piece, for a member of its cluster. */
  static Optional<InstallSnapshot> install(Machine leader, String member) {
    List<LogEntry> entries = leader.log().subList(0, (int) leader.applied());
    return Configuration.fromBuffer(latestMembers(leader.log()).data()).member(member).map(to ->
      new InstallSnapshot(leader.disk().hard().clusterId(), to.serverId(), leader.term(), leader.disk().hard().server(),
        snapshot(entries), 0, Buffer.buffer(), true));
  }

  /** Removes the server with that number and the next one, or adds them if they are no members. */
  static Buffer change(Configuration now, int number) {
    MembershipChange change = MembershipChange.NONE;
    for (int each = number; each <= number + 1; each++) {
      String id = Integer.toString(each);
      change = now.member(id).isPresent() ? change.removing(id) : change.adding(id, "a" + each);
    }
    return change.forced().toJson().toBuffer();
  }

  static void deliver(RaftCore core, long now, long call, Ready.Send send) {
    if (send instanceof Ready.SendAppend append) {
      core.receive(now, call, append.message());
    } else if (send instanceof Ready.SendVote vote) {
      core.receive(now, call, vote.message());
    } else if (send instanceof Ready.SendJoin join) {
      core.receive(now, call, join.message());
    }
  }

  /** An answer arrives. A refusal tells the sender no more than a missing answer. */
  static void answer(RaftCore core, long now, Ready.Send send, Ready.Reply reply) {
    if (send instanceof Ready.SendAppend append && reply instanceof Ready.AppendReply answer) {
      core.answered(now, append, answer.response());
    } else if (send instanceof Ready.SendVote vote && reply instanceof Ready.VoteReply answer) {
      core.answered(now, vote, answer.response());
    } else if (send instanceof Ready.SendJoin join && reply instanceof Ready.JoinReply answer) {
      core.answered(now, join, answer.response());
    } else {
      lost(core, now, send);
    }
  }

  static void lost(RaftCore core, long now, Ready.Send send) {
    core.lost(now, send);
  }

  /** True if the sender learns something from such an answer, even if only that its request has failed. */
  static boolean matters(Ready.Send send, Ready.Reply reply) {
    return send instanceof Ready.SendAppend || !(reply instanceof Ready.Refusal);
  }

  /** True if this is a pre-vote request. */
  static boolean preVote(Ready.Send send) {
    return send instanceof Ready.SendVote vote && vote.message().preVote();
  }

  /** The term for which this answer grants a vote; 0 if it does not. */
  static long voteGiven(Ready.Send send, Ready.Reply reply) {
    return send instanceof Ready.SendVote vote && !vote.message().preVote() && reply instanceof Ready.VoteReply answer
      && answer.response().voteGranted() ? vote.message().term() : 0;
  }

  /** The term of a message. A join request is never outdated. */
  static long term(Ready.Send send) {
    return send instanceof Ready.SendAppend append ? append.message().term()
      : send instanceof Ready.SendVote vote ? vote.message().term() : Long.MAX_VALUE;
  }

  /** The term that the sender of this message leads; 0 if it does not say so. */
  static long termLed(Ready.Send send) {
    return send instanceof Ready.SendAppend append ? append.message().term() : 0;
  }

  /** True if the answer shows that its sender knew no later term than that of the leader's message. */
  static boolean acceptsLeader(Ready.Send send, Ready.Reply reply) {
    return send instanceof Ready.SendAppend append && reply instanceof Ready.AppendReply answer
      && answer.response().term() <= append.message().term();
  }

  /** The index up to which this answer acknowledges the log; 0 if it does not. */
  static long acknowledged(Ready.Reply reply) {
    return reply instanceof Ready.AppendReply answer && answer.response().success()
      ? answer.response().matchIndex() : 0;
  }

  /** True if this disk agrees with all that the message says of the log up to an index. */
  static boolean stored(Ready.Send send, long upTo, Disk disk) {
    return !(send instanceof Ready.SendAppend append) || upTo <= disk.entries().size()
      && (append.message().prevLogIndex() == 0 || append.message().prevLogIndex() > upTo
      || disk.entries().get((int) append.message().prevLogIndex() - 1).term() == append.message().prevLogTerm())
      && append.message().entries().stream().filter(entry -> entry.index() <= upTo).allMatch(disk::holds);
  }

  /** True if the disk has a vote for the candidate and the term of this request. */
  static boolean votedFor(HardState hard, Ready.Send send) {
    return send instanceof Ready.SendVote vote && votedFor(hard, vote.message().term(), vote.message().candidateId());
  }

  /** True if the disk has the server's vote for itself in that term. */
  static boolean votedForItself(HardState hard, long term) {
    return votedFor(hard, term, hard.server());
  }

  private static boolean votedFor(HardState hard, long term, ServerId candidate) {
    return hard.term() == term && hard.votedFor().equals(candidate);
  }

  /** True if these servers are a majority of the voters, in a joint configuration of both sets of voters. */
  static boolean majority(Configuration configuration, Set<ServerId> servers) {
    Set<String> ids = configuration.everybody().stream().filter(member -> servers.contains(member.serverId()))
      .map(Member::id).collect(Collectors.toSet());
    return majority(configuration.voters(), ids)
      && (!configuration.joint() || majority(configuration.outgoingVoters(), ids));
  }

  private static boolean majority(List<String> voters, Set<String> ids) {
    return 2 * voters.stream().filter(ids::contains).count() > voters.size();
  }

  static String text(Ready.Send send) {
    if (send instanceof Ready.SendAppend append) {
      var message = append.message();
      return "append term " + message.term() + " after " + message.prevLogIndex() + "." + message.prevLogTerm() + " "
        + text(message.entries()) + " commit " + message.leaderCommit() + (message.timeoutNow() ? " take over" : "");
    } else if (send instanceof Ready.SendVote vote) {
      var message = vote.message();
      return (message.preVote() ? "pre-vote" : message.leadershipTransfer() ? "vote at once" : "vote") + " term "
        + message.term() + " log " + message.lastLogIndex() + "." + message.lastLogTerm();
    } else if (send instanceof Ready.SendJoin join) {
      return "join " + (join.message().fresh() ? "newcomer" : "member") + " at " + join.message().address();
    }
    return send.toString();
  }

  /** Entries as index.term, with a letter for what they are. */
  static String text(List<LogEntry> entries) {
    return entries.stream().map(entry -> entry.index() + "." + entry.term()
      + switch (entry.type()) {
        case COMMAND -> entry.data().toString();
        case CONFIGURATION -> "members" + Configuration.fromBuffer(entry.data()).members().stream()
          .map(member -> member.id() + (member.role().votes() ? "" : "?")).toList().toString().replace(" ", "");
        default -> "";
      }).collect(Collectors.joining(" ", "[", "]"));
  }

  static String text(Ready.Reply reply) {
    if (reply instanceof Ready.AppendReply answer) {
      AppendEntriesResponse response = answer.response();
      return "term " + response.term() + (response.success() ? " match " + response.matchIndex()
        : " conflict " + response.conflictIndex() + "." + response.conflictTerm());
    } else if (reply instanceof Ready.VoteReply answer) {
      return "term " + answer.response().term() + (answer.response().voteGranted() ? " yes" : " no");
    } else if (reply instanceof Ready.JoinReply answer) {
      return answer.response().standing().toString();
    }
    return reply instanceof Ready.Refusal refusal ? "refused " + refusal.reason().reason() : reply.toString();
  }
}
