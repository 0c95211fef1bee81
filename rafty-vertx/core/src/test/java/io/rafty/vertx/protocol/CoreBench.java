package io.rafty.vertx.protocol;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.MembershipChange;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.conditions.Conditions;
import io.rafty.vertx.entries.Entries;
import io.rafty.vertx.entries.EntryRun;
import io.rafty.vertx.entries.Payload;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.JoinResponse.Standing;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.protocol.raft.Leadership;
import io.rafty.vertx.protocol.raft.Ready;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.TermRun;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Runs the protocol of one server; the test is its clock, network and disk. It is server {@code a} of the cluster
 * {@code c1}. Its first entry is the configuration, the others are commands. Nothing is durable before {@link #sync}.
 */
public final class CoreBench {

  /** The id of the tested server. */
  public static final String SELF = "a";

  /** The tested server, in its first incarnation. */
  public static final ServerId ME = server(SELF);

  /** Its cluster. */
  public static final String CLUSTER = "c1";

  private final RaftCore core;
  private final RaftOptions options;
  private final List<LogEntry> disk = new ArrayList<>();
  private final List<Ready.Send> sent = new ArrayList<>();
  private final List<String> prepared = new ArrayList<>();
  private final List<Ready.Install> installs = new ArrayList<>();
  private final Map<Long, Ready.Reply> replies = new TreeMap<>();
  private final Map<String, Long> uncallable = new HashMap<>();
  private Optional<Ready.Write> writing = Optional.empty();
  private HardState hardState;
  private long now = 1_000_000;
  private long calls;

  private CoreBench(HardState hardState, List<LogEntry> entries, UnaryOperator<RaftOptions> limits) {
    this.options = limits.apply(new RaftOptions().setNodeId(SELF).setAddress("at-" + SELF)).validate();
    this.hardState = hardState;
    this.disk.addAll(entries);
    this.core = new RaftCore(options, recovered(), Optional.empty(), 0, new SplittableRandom(7), now);
    meetItself(core, now, hardState, options.getAddress());
  }

  /** A new process asks at its address in the log who is there. If it has not moved, it reaches itself. */
  public static void meetItself(RaftCore core, long now, HardState hardState, String address) {
    if (core.state().configuration().member(hardState.server().name()).map(Member::address).filter(address::equals)
      .isPresent()) {
      JoinRequest question = new JoinRequest(hardState.clusterId(), hardState.server(), address, List.of());
      core.receive(now, 0, question);
      core.answered(now, new Ready.SendJoin(address, question), new JoinResponse(hardState.server(),
        Standing.NOT_LEADER, core.state().configuration(), core.term(), "", List.of()));
    }
  }

  /** A server in its first incarnation. */
  public static ServerId server(String name) {
    return new ServerId(name, 1);
  }

  /** A server that starts in {@code term} without a vote, with a log whose entries have these terms. */
  public static CoreBench of(List<String> voters, long term, long... terms) {
    return of(UnaryOperator.identity(), voters, term, terms);
  }

  /** As {@link #of(List, long, long...)}, with other options. */
  public static CoreBench of(UnaryOperator<RaftOptions> limits, List<String> voters, long term, long... terms) {
    return with(limits, voters.stream().map(id -> member(id, MemberRole.VOTER, 0)).toList(), term, terms);
  }

  /** As {@link #of(UnaryOperator, List, long, long...)}, with members of any role and priority. */
  public static CoreBench with(UnaryOperator<RaftOptions> limits, List<Member> members, long term, long... terms) {
    return new CoreBench(new HardState(ME, CLUSTER, term, ServerId.NONE), entries(members, terms), limits);
  }

  /** A member in its first incarnation. */
  public static Member member(String id, MemberRole role, int priority) {
    return new Member(id, "at-" + id, role, priority).in(1);
  }

  /** A client's command. Returns its index. */
  public long propose(Buffer command) {
    core.admit();
    return core.propose(now, List.of(Payload.of(command)));
  }

  /** The server after a power failure: what was not synced is lost. */
  public CoreBench crashed() {
    return new CoreBench(hardState, disk, nothing -> options);
  }

  private static List<LogEntry> entries(List<Member> members, long... terms) {
    List<LogEntry> entries = new ArrayList<>();
    entries.add(new LogEntry(1, terms[0], EntryType.CONFIGURATION, new Configuration(CLUSTER, members).toBuffer()));
    for (int i = 1; i < terms.length; i++) {
      entries.add(entry(i + 1, terms[i]));
    }
    return entries;
  }

  /** A command. */
  public static LogEntry entry(long index, long term) {
    return new LogEntry(index, term, EntryType.COMMAND, Buffer.buffer("command " + index + " of term " + term));
  }

  private RecoveredLog recovered() {
    List<TermRun> runs = new ArrayList<>();
    for (LogEntry entry : disk) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.index(), entry.term()));
      }
    }
    return new RecoveredLog(hardState, disk.size(), runs,
      disk.stream().filter(entry -> entry.type() == EntryType.CONFIGURATION).toList());
  }

  /** The protocol itself. */
  public RaftCore core() {
    return core;
  }

  /** The role of the server, which must lead. */
  public Leadership leadership() {
    return core.leadership().orElseThrow();
  }

  /** The time. */
  public long now() {
    return now;
  }

  /** The terms of the entries on the disk. */
  public List<Long> diskTerms() {
    return disk.stream().map(LogEntry::term).toList();
  }

  /** The term and the vote on the disk. */
  public HardState diskState() {
    return hardState;
  }

  /** The write in progress, if there is one. */
  public Optional<Ready.Write> writing() {
    return writing;
  }

  /** Ends a turn: collects messages and replies, begins a write, and answers reads of the log. */
  public CoreBench turn() {
    Ready ready = core.drain();
    for (Ready.Send each : ready.sends()) {
      if (each instanceof Ready.WarmUp warmUp) {
        prepared.add(warmUp.address());
      } else {
        sent.add(each);
      }
    }
    installs.addAll(ready.installs());
    ready.replies().forEach(reply -> replies.put(reply.call(), reply));
    writing = ready.write().or(() -> writing);
    for (Ready.Fetch fetch : ready.fetches()) {
      int from = (int) fetch.fromIndex() - 1;
      int to = Math.min(disk.size(), from + options.getMaxEntriesPerAppend());
      core.fetched(now, fetch, List.copyOf(disk.subList(from, to)));
    }
    return ready.fetches().isEmpty() ? this : turn();
  }

  /** The disk finishes all writes. */
  public CoreBench sync() {
    turn();
    while (writing.isPresent()) {
      finishWrite();
    }
    return this;
  }

  /** The disk finishes the write in progress; the next one begins. */
  public CoreBench finishWrite() {
    Ready.Write write = writing.orElseThrow();
    writing = Optional.empty();
    hardState = write.hardState();
    if (!write.entries().isEmpty()) {
      int keep = (int) write.entries().get(0).index() - 1;
      disk.subList(keep, disk.size()).clear();
      disk.addAll(write.entries());
    }
    core.persisted(now);
    return turn();
  }

  /** Time passes. */
  public CoreBench pass(long millis) {
    now += millis;
    core.tick(now);
    return turn();
  }

  /** Time passes until the server acts on its own, apart from opening connections in advance. */
  public CoreBench passToDeadline() {
    int before = prepared.size();
    pass(Math.max(0, core.deadline() - now));
    return prepared.size() > before ? pass(Math.max(0, core.deadline() - now)) : this;
  }

  /** Delivers a leader's message, and returns the number of the call. */
  public long append(long term, String leader, long prevLogIndex, long prevLogTerm, long leaderCommit,
                     LogEntry... entries) {
    core.receive(now, ++calls,
      new AppendEntries(CLUSTER, ME, term, server(leader), prevLogIndex, prevLogTerm, List.of(entries), leaderCommit));
    turn();
    return calls;
  }

  /** Delivers a candidate's request, and returns the number of the call. */
  public long vote(long term, String candidate, long lastLogIndex, long lastLogTerm) {
    core.receive(now, ++calls, new RequestVote(CLUSTER, ME, term, server(candidate), lastLogIndex, lastLogTerm, false));
    turn();
    return calls;
  }

  /** Requests the removal of a member, and returns the number of the call. */
  public long remove(String id) {
    return request(CommandRequest.Kind.CHANGE, MembershipChange.NONE.removing(id).toJson().toBuffer());
  }

  /** The same, and the followers store the entry that tests their disks. The change is then sent, but not answered. */
  public long removeProved(String id) {
    long call = remove(id);
    sync().taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .forEach(this::stored);
    return call;
  }

  /** Delivers an operator's request, and returns the number of the call. */
  public long request(CommandRequest.Kind kind, Buffer body) {
    core.receive(now, ++calls, kind, body);
    turn();
    return calls;
  }

  /** The note that the conditions of the protocol give. */
  public String note() {
    Conditions conditions = new Conditions((kind, subject, detail, figure) -> { });
    core.describe(conditions);
    return conditions.note(!core.leaderId().isEmpty());
  }

  /** The answer to a call. */
  public Ready.Reply reply(long call) {
    return Optional.ofNullable(replies.get(call)).orElseThrow(() -> new AssertionError("no answer to call " + call));
  }

  /** True if the call was answered. */
  public boolean isAnswered(long call) {
    return replies.containsKey(call);
  }

  /** The answer to a leader's message. */
  public AppendEntriesResponse appendAnswer(long call) {
    return ((Ready.AppendReply) replies.get(call)).response();
  }

  /** The answer to a candidate's request. */
  public RequestVoteResponse voteAnswer(long call) {
    return ((Ready.VoteReply) replies.get(call)).response();
  }

  /** Why a message was refused. */
  public RejectedException refusal(long call) {
    return ((Ready.Refusal) reply(call)).reason();
  }

  /** Requests a vote. True if it was granted, and is on the disk. */
  public boolean wins(long term, String candidate, long lastLogIndex, long lastLogTerm) {
    long call = vote(term, candidate, lastLogIndex, lastLogTerm);
    sync();
    return voteAnswer(call).voteGranted();
  }

  /** The addresses to which the server has opened connections in advance, in order. */
  public List<String> prepared() {
    return List.copyOf(prepared);
  }

  /** The snapshots that the server has begun to send to followers, in order. */
  public List<Ready.Install> installs() {
    return List.copyOf(installs);
  }

  /** Removes and returns the messages sent since the last call. */
  public List<Ready.Send> taken() {
    List<Ready.Send> all = List.copyOf(sent);
    sent.clear();
    return all;
  }

  /** As {@link #taken}, but returns only the leader's messages to one server. */
  public List<Ready.SendAppend> appendsTo(String id) {
    return taken().stream().filter(Ready.SendAppend.class::isInstance).map(Ready.SendAppend.class::cast)
      .filter(append -> append.to().equals(id)).toList();
  }

  /** As {@link #taken}, but returns only the vote requests. */
  public List<Ready.SendVote> votesAsked() {
    return taken().stream().filter(Ready.SendVote.class::isInstance).map(Ready.SendVote.class::cast).toList();
  }

  /** The server answers all introductions that were sent to this address. */
  public CoreBench answersAt(String address, ServerId server) {
    List<Ready.SendJoin> asked = sent.stream().filter(Ready.SendJoin.class::isInstance)
      .map(Ready.SendJoin.class::cast).filter(join -> join.address().equals(address)).toList();
    sent.removeAll(asked);
    asked.forEach(join -> answer(join, server));
    return turn();
  }

  /** Answers as a follower, as another process with the identity of the tested server, or as a new server. */
  private void answer(Ready.SendJoin asked, ServerId server) {
    boolean member = core.state().configuration().member(server.name()).filter(known -> known.serverId().equals(server))
      .isPresent();
    Standing standing = server.equals(ME) ? Standing.ID_IN_USE : Standing.NOT_LEADER;
    JoinResponse answer = member ? new JoinResponse(server, standing,
        core.state().configuration(), core.term(), options.getAddress(), List.of())
      : new JoinResponse(server, Standing.FRESH, Configuration.NONE, 0, "", List.of());
    core.answered(now, asked, answer);
  }

  /** A voter answers. */
  public CoreBench answer(Ready.SendVote asked, long term, boolean granted) {
    core.answered(now, asked, new RequestVoteResponse(term, granted));
    return turn();
  }

  /** A follower answers. */
  public CoreBench answer(Ready.SendAppend message, AppendEntriesResponse response) {
    core.answered(now, message, response);
    return turn();
  }

  /** A follower confirms all entries of a message. */
  public CoreBench stored(Ready.SendAppend message) {
    return stored(message, message.message().prevLogIndex() + message.message().entries().size());
  }

  /** A follower confirms the entries up to an index. */
  public CoreBench stored(Ready.SendAppend message, long matchIndex) {
    return answer(message, new AppendEntriesResponse(core.term(), true, matchIndex,
      uncallable.getOrDefault(message.to(), 0L), 0));
  }

  /** From now on, a follower says that it cannot call the voters with these bits. */
  public void cannotCall(String follower, long voters) {
    uncallable.put(follower, voters);
  }

  /** All disks work, and these followers store everything that they receive. Messages to others are lost. */
  public CoreBench followedBy(String... followers) {
    List<String> ids = List.of(followers);
    List<Ready.Send> messages = sync().taken();
    for (int round = 0; !messages.isEmpty(); round++) {
      if (round == 100) {
        throw new AssertionError("the leader repeats messages that were answered");
      }
      messages.forEach(each -> {
        if (each instanceof Ready.SendAppend append && ids.contains(append.to())) {
          stored(append);
        } else if (each instanceof Ready.SendJoin join) {
          ids.stream().filter(id -> join.address().equals("at-" + id)).forEach(id -> answer(join, server(id)));
        }
      });
      messages = sync().taken();
    }
    return this;
  }

  /** Time passes, and these followers answer every heartbeat of this leader. */
  public CoreBench leads(long millis, String... followers) {
    long end = now + millis;
    while (now < end) {
      pass(Math.max(1, Math.min(core.deadline(), end) - now)).followedBy(followers);
    }
    return this;
  }

  /** Nobody answers at the old address of a server that has moved. It wins the pre-vote, and requests votes. */
  public List<Ready.SendVote> campaign() {
    pass(0).taken().forEach(each -> core.lost(now, each));
    List<Ready.SendVote> preVotes = List.of();
    for (int i = 0; i < 100 && preVotes.isEmpty(); i++) {
      preVotes = passToDeadline().votesAsked();
    }
    preVotes.forEach(asked -> answer(asked, asked.message().term() - 1, true));
    return votesAsked().stream().filter(asked -> !asked.message().preVote()).toList();
  }

  /** All voters elect the server. Its first messages as the leader are sent, but not answered yet. */
  public CoreBench elected() {
    List<Ready.SendVote> asked = campaign();
    sync();
    asked.forEach(each -> answer(each, each.message().term(), true));
    return this;
  }

  /** One entry as a run. */
  public static EntryRun run(LogEntry entry) {
    return Entries.of(List.of(entry)).run(0);
  }
}
