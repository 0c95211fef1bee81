package io.rafty.vertx.fuzz;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandBatchRequest;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns a leader's message into any other message between servers. The cluster, the receiver and the sender stay the
 * same.
 *
 * @param state the content of snapshots. It is always valid: only the state machine could detect that it is not
 */
record Lies(Numbers numbers, Buffer state) {

  /** The longest address that a message may have. */
  private static final int LONGEST = 1_024;

  /** A request made from a leader's message. */
  Object request(AppendEntries heard, Configuration members) {
    return switch (numbers.random().nextInt(10)) {
      case 0, 1 -> new RequestVote(heard.clusterId(), heard.to(), numbers.of(heard.term()), heard.leaderId(),
        numbers.of(heard.prevLogIndex()), numbers.of(heard.prevLogTerm()), numbers.flag(false), numbers.flag(false));
      case 2, 3 -> snapshot(heard, members);
      case 4 -> command(heard);
      case 5 -> new JoinRequest(heard.clusterId(), heard.leaderId(), numbers.flag(false) ? text() : "b",
        List.of(text()), numbers.random().nextInt(3), numbers.flag(false), numbers.random().nextLong(),
        numbers.flag(false), numbers.flag(false) ? text() : "", false);
      default -> append(heard, members);
    };
  }

  private AppendEntries append(AppendEntries heard, Configuration members) {
    long index = numbers.of(heard.prevLogIndex());
    List<LogEntry> entries = new ArrayList<>();
    for (LogEntry entry : chosen(heard.entries())) {
      boolean counted = numbers.random().nextInt(20) > 0;
      entries.add(entry(counted ? index + 1 + entries.size() : entry.index(), numbers.of(entry.term()), entry.data(),
        members));
    }
    return new AppendEntries(heard.clusterId(), heard.to(), numbers.of(heard.term()), heard.leaderId(), index,
      numbers.of(heard.prevLogTerm()), entries, numbers.of(heard.leaderCommit()), numbers.flag(false),
      numbers.random().nextInt(8) == 0 ? numbers.random().nextInt(256) : 1);
  }

  /** The entries as they are, repeated, reversed, or with a wrong one. */
  private List<LogEntry> chosen(List<LogEntry> real) {
    List<LogEntry> entries = new ArrayList<>(real);
    switch (numbers.random().nextInt(6)) {
      case 0 -> entries.addAll(real);
      case 1 -> Collections.reverse(entries);
      case 2 -> entries.add(new LogEntry(1, numbers.receiver().term(), EntryType.NO_OP, Buffer.buffer()));
      default -> { }
    }
    return entries;
  }

  private LogEntry entry(long anyIndex, long anyTerm, Buffer data, Configuration members) {
    long index = Math.max(1, anyIndex);
    long term = Math.max(1, anyTerm);
    return switch (numbers.random().nextInt(12)) {
      case 0 -> new LogEntry(index, term, EntryType.CONFIGURATION, configuration(members).toBuffer());
      case 1 -> new LogEntry(index, term, EntryType.CONFIGURATION, numbers.bytes(members.toBuffer()));
      case 2 -> new LogEntry(index, term, EntryType.NO_OP, numbers.bytes(data));
      default -> new LogEntry(index, term, EntryType.COMMAND, numbers.bytes(data));
    };
  }

  private Configuration configuration(Configuration real) {
    List<Member> members = new ArrayList<>(real.members());
    if (!members.isEmpty() && numbers.random().nextInt(3) == 0) {
      members.remove(numbers.random().nextInt(members.size()));
    }
    members.replaceAll(member -> numbers.random().nextInt(8) > 0 ? member
      : member.as(MemberRole.values()[numbers.random().nextInt(MemberRole.values().length)])
        .in(numbers.random().nextInt(3)));
    String other = "x" + numbers.random().nextInt(10);
    if (numbers.random().nextInt(4) == 0 && real.everybody().stream()
      .noneMatch(member -> member.id().equals(other) || member.address().equals(other))) {
      members.add(new Member(other, other, MemberRole.VOTER));
    }
    return new Configuration(numbers.random().nextInt(8) == 0 ? text() : real.clusterId(), members,
      numbers.random().nextInt(8) == 0 ? real.members() : List.of(), List.of(), List.of());
  }

  private InstallSnapshot snapshot(AppendEntries heard, Configuration members) {
    long index = Math.max(1, numbers.of(heard.prevLogIndex()));
    SnapshotMeta meta = new SnapshotMeta(index, Math.max(1, numbers.of(heard.prevLogTerm())), configuration(members),
      Math.min(index, Math.max(1, numbers.of(1))));
    boolean whole = numbers.random().nextInt(4) > 0;
    long offset = Math.max(0, numbers.of(0));
    boolean begins = offset == 0;
    return new InstallSnapshot(heard.clusterId(), heard.to(), numbers.of(heard.term()), heard.leaderId(), meta,
      offset, begins && whole ? state : Buffer.buffer(), begins && whole);
  }

  private CommandRequest command(AppendEntries heard) {
    CommandRequest.Kind[] kinds = CommandRequest.Kind.values();
    Buffer body = heard.entries().isEmpty() ? Buffer.buffer(text()) : numbers.bytes(heard.entries().get(0).data());
    return new CommandRequest(heard.clusterId(), kinds[numbers.random().nextInt(kinds.length)], body,
      numbers.random().nextInt(20));
  }

  /** Some commands like those of {@link #request}, for that cluster. */
  CommandBatchRequest batch(AppendEntries heard, String clusterId) {
    return new CommandBatchRequest(clusterId, Stream.generate(() -> command(heard).body())
      .limit(numbers.random().nextInt(1, 5)).toList(), numbers.random().nextInt(20));
  }

  /** An answer with other numbers in it. */
  Object answer(Object real) {
    if (real instanceof AppendEntriesResponse append) {
      return new AppendEntriesResponse(numbers.of(append.term()), numbers.flag(append.success()),
        numbers.of(append.matchIndex()), numbers.of(append.conflictTerm()), numbers.of(append.conflictIndex()));
    } else if (real instanceof RequestVoteResponse vote) {
      return new RequestVoteResponse(numbers.of(vote.term()), numbers.flag(vote.voteGranted()));
    } else if (real instanceof InstallSnapshotResponse snapshot) {
      return new InstallSnapshotResponse(numbers.of(snapshot.term()), numbers.flag(snapshot.installed()),
        numbers.of(snapshot.offset()));
    } else if (real instanceof JoinResponse join) {
      return new JoinResponse(join.server(), JoinResponse.Standing.values()[numbers.random().nextInt(
        JoinResponse.Standing.values().length)], configuration(join.configuration()), numbers.of(join.term()),
        text(), List.of(text()));
    }
    return real;
  }

  /** The same request from a stranger: from another cluster, or for another server. */
  Object misdirected(Object request) {
    String other = text() + "!";
    boolean foreign = numbers.random().nextBoolean();
    ServerId another = new ServerId(numbers.random().nextBoolean() ? numbers.receiver().id() : text(),
      numbers.random().nextInt(100));
    if (request instanceof AppendEntries append) {
      return new AppendEntries(foreign ? other : append.clusterId(), foreign ? append.to() : another, append.term(),
        append.leaderId(), append.prevLogIndex(), append.prevLogTerm(), append.entries(), append.leaderCommit(),
        append.timeoutNow(), append.timeoutFactor());
    } else if (request instanceof RequestVote vote) {
      return new RequestVote(foreign ? other : vote.clusterId(), foreign ? vote.to() : another, vote.term(),
        vote.candidateId(), vote.lastLogIndex(), vote.lastLogTerm(), vote.preVote(), vote.leadershipTransfer());
    } else if (request instanceof InstallSnapshot install) {
      return new InstallSnapshot(foreign ? other : install.clusterId(), foreign ? install.to() : another,
        install.term(), install.leaderId(), install.snapshot(), install.offset(), install.data(), install.done());
    } else if (request instanceof CommandRequest command) {
      return new CommandRequest(other, command.kind(), command.body(), command.hops());
    }
    JoinRequest join = (JoinRequest) request;
    return new JoinRequest(other, join.server(), join.address(), join.peers(), join.priority(), join.witness(),
      join.process(), join.neverVoted(), join.application(), false);
  }

  private String text() {
    return switch (numbers.random().nextInt(4)) {
      case 0 -> "";
      case 1 -> "x".repeat(numbers.random().nextInt(LONGEST + 1));
      default -> "x" + numbers.random().nextInt(5);
    };
  }
}
