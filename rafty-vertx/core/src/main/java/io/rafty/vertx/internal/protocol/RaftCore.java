package io.rafty.vertx.internal.protocol;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.protocol.members.MemberManager;
import io.rafty.vertx.internal.protocol.raft.AppliedState;
import io.rafty.vertx.internal.protocol.raft.Election;
import io.rafty.vertx.internal.protocol.raft.ElectionTimer;
import io.rafty.vertx.internal.protocol.raft.Following;
import io.rafty.vertx.internal.protocol.raft.Leadership;
import io.rafty.vertx.internal.protocol.raft.LeadershipHandover;
import io.rafty.vertx.internal.protocol.raft.Progress;
import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.internal.protocol.raft.Replica;
import io.rafty.vertx.internal.protocol.raft.Voting;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The Raft protocol of one server. Inputs change its state at once, and {@link #drain()} returns what has to be done.
 * It never calls other code and never blocks.
 *
 * <p>This class has the rules for all servers (Raft paper, figure 2) and the changes of role. The roles themselves are
 * in {@link Following}, {@link Election} and {@link Leadership}; who the members are is up to {@link MemberManager}.
 */
public final class RaftCore {

  private final Replica replica;
  private final Screening screening;
  private final Voting voting;
  private final Following following;
  private final SnapshotProtocol snapshots;
  private final ElectionTimer electionTimer;
  private final LeadershipHandover handover;
  private final MemberManager members;
  private Optional<Election> election = Optional.empty();
  private Optional<Leadership> leadership = Optional.empty();

  /**
   * Creates the protocol state from a recovered log.
   *
   * @param snapshot    describes the newest snapshot, if there is one
   * @param lastApplied the last entry that the state machine has applied, and that is therefore committed
   */
  public RaftCore(RaftOptions options, RecoveredLog recovered, Optional<SnapshotMeta> snapshot, long lastApplied,
                  RandomGenerator random, long now) {
    this.replica = new Replica(options, MemberManager.recover(recovered), snapshot, lastApplied, random, now);
    this.screening = new Screening(replica, this::observeTerm);
    this.voting = new Voting(replica);
    this.following = new Following(replica);
    this.snapshots = new SnapshotProtocol(this, replica, screening, snapshot);
    long process = random.nextLong() >>> 1;
    this.electionTimer = new ElectionTimer(replica);
    this.handover = new LeadershipHandover(replica);
    this.members = new MemberManager(replica, electionTimer, process,
      !recovered.hardState().server().equals(ServerId.NONE));
  }

  /** The latest time at which {@link #tick} must be called. */
  public long deadline() {
    return Math.min(leadership.isPresent() ? leadership.get().deadline() : electionTimer.deadline(),
      members.deadline());
  }

  /** When the timer should fire after {@code previous} even if nothing is due. A leader's heartbeats are enough. */
  public long nextLatenessCheck(long previous) {
    return leadership.isPresent() ? Long.MAX_VALUE : electionTimer.nextLatenessCheck(previous);
  }

  /** The node has set its timer. From {@code due} until the next call, the node counts as late. */
  public void timerSet(long now, long due) {
    replica.now(now);
    replica.lateness().timerSet(due);
  }

  /** This server has begun or ended a sync of another file on the disk of its log. */
  public void diskShared(long now, boolean isInProgress) {
    replica.now(now);
    replica.lateness().diskShared(isInProgress);
  }

  /** Time has passed. */
  public void tick(long now) {
    replica.now(now);
    if (leadership.isPresent()) {
      if (!leadership.get().hasQuorum() || replica.diskStalled()) {
        follow(Member.NO_ID);
      } else {
        lead(leadership.get());
      }
    } else if (electionTimer.lost()) {
      if (!electionTimer.asksInDoubt()) {
        replica.leaderId(Member.NO_ID);
        members.onElectionTimeout();
        electionTimer.backOff();
      }
      if (replica.mayCampaign()) {
        election = Optional.of(Election.preVote(replica));
        checkElection();
      }
    }
    members.tick(leadership.isEmpty() && electionTimer.lonely());
    replica.checkInvariants();
  }

  private void lead(Leadership leader) {
    leader.tick();
    if (leader.reachesNobody()) {
      follow(Member.NO_ID);
      // with the longest log, this server would win again
      electionTimer.postpone();
    } else {
      members.onLeaderTick(leader);
      handover.toPreferred(leader);
    }
  }

  /** Discovery has returned these addresses. */
  public void seeds(long now, List<String> addresses) {
    replica.now(now);
    members.seeds(addresses);
  }

  /** An AppendEntries message has arrived from a leader. */
  public void receive(long now, long call, AppendEntries request) {
    replica.now(now);
    if (screening.refuses(call, request, leadership.isPresent())) {
      return;
    }
    if (!obey(request.term(), request.leaderId().name())) {
      replica.reply(new Ready.AppendReply(call, new AppendEntriesResponse(replica.term(), false, 0, 0, 0)));
      return;
    }
    if (!members.follows()) {
      replica.refuse(call, RejectedException.Reason.NOT_CONFIRMED, "server '" + replica.selfId()
        + "' is a read replica, and is waiting for the leader to confirm that role");
      return;
    }
    electionTimer.stretch(request.timeoutFactor());
    following.receive(call, request);
    replica.hearsay().onLeaderMessage(request);
    if (handover.takesOver(request)) {
      election = Optional.of(Election.begin(replica, true));
    }
    replica.checkInvariants();
  }

  /** Follows the sender of a leader's message (figure 2). False if its term is over. */
  boolean obey(long term, String leaderId) {
    if (term < replica.term()) {
      return false;
    }
    Invariant.check(leadership.isEmpty() || term > replica.term(), "one leader a term", term, replica.term());
    observeTerm(term);
    follow(leaderId);
    electionTimer.heard();
    return true;
  }

  /** What the leader knows about the other members; empty if this server does not lead. */
  public List<NodeVitals.Follower> followers() {
    return leadership.map(Leadership::vitals).orElse(List.of());
  }

  /** The ids of those that may be alive. */
  public List<String> liveFollowers() {
    return leadership.isPresent() ? leadership.get().live() : List.of();
  }

  /** The other voters that may lead, the best successor first; empty if this server does not lead. */
  public List<String> successors() {
    return leadership.isPresent() ? leadership.get().preference().successors() : List.of();
  }

  /** The members that have not stored what this leader committed an election timeout ago. */
  public List<String> lagging() {
    return leadership.stream().flatMap(leader -> replica.membership().others().stream().map(Member::id)
      .filter(leader.health()::isBehind)).toList();
  }

  /** The members that have lost entries which they had acknowledged to this leader, and still lack them. */
  public List<String> setBack() {
    return leadership.map(Leadership::setBack).orElse(List.of());
  }

  /** The protocol's part in snapshots. */
  public SnapshotProtocol snapshots() {
    return snapshots;
  }

  /** What the state machine has applied, and whether it can continue. */
  public AppliedState appliedState() {
    return replica.applied();
  }

  /** Founding, joining and leaving. */
  public MemberManager members() {
    return members;
  }

  /** Before the first tick: this server listens until that time, although it may be the only voter. */
  public void campaignNotBefore(long time) {
    electionTimer.waitUntil(time);
  }

  /** Why this server serves no more, and what the operator can do; empty if it serves. */
  public String retirement() {
    return replica.retirement();
  }

  /** A candidate asks for this server's vote. */
  public void receive(long now, long call, RequestVote request) {
    replica.now(now);
    if (screening.refuses(call, request)) {
      return;
    }
    if ((leadership.isPresent() || electionTimer.hasLeader()) && !request.leadershipTransfer()) {
      suspect(now);
      replica.reply(new Ready.VoteReply(call, new RequestVoteResponse(replica.term(), false)));
    } else if (request.preVote()) {
      boolean asking = election.filter(Election::isPreVote).isPresent();
      boolean granted = voting.answerPreVote(call, request);
      if (granted && electionTimer.letPass(request.candidateId().name()) && asking) {
        election = Optional.empty();
        electionTimer.askAgainSoon();
      }
      if (granted && election.isEmpty()) {
        members.onPreVoteGranted();
      }
    } else {
      observeTerm(request.term());
      if (voting.answerVote(call, request)) {
        electionTimer.voted();
      }
    }
    replica.checkInvariants();
  }

  /** Another server suspects that the leader is gone. True if this has ended the idle state on this server. */
  public boolean suspect(long now) {
    replica.now(now);
    return leadership.map(Leadership::wake).orElseGet(electionTimer::wake);
  }

  /** The server of that member leads fewer groups than this one. */
  public void lessBusy(long now, String memberId) {
    replica.now(now);
    leadership.ifPresent(leader -> handover.toLessBusy(memberId, leader));
  }

  /** The election timeouts in the options are now so many times as long as they were set. */
  public void stretched(long now, int factor) {
    replica.now(now);
    replica.stretched(factor);
    electionTimer.stretched();
  }

  /** Another server may be back. A group that has had no leader for long tries again at its usual pace. */
  public void encouraged(long now) {
    replica.now(now);
    electionTimer.encouraged();
    members.encouraged();
  }

  /** The connection from another server is broken. If that is the leader, the others are asked if they miss it, too. */
  public void disconnected(long now, String serverId) {
    replica.now(now);
    if (leadership.isEmpty() && election.isEmpty() && serverId.equals(replica.leaderId())) {
      electionTimer.doubt();
    }
  }

  /** These are all addresses that accept no connection, or lead to the wrong server. */
  public void cannotCall(List<String> addresses) {
    following.cannotCall(addresses);
  }

  /** A server introduces itself. */
  public void receive(long now, long call, JoinRequest request) {
    replica.now(now);
    if (request.clusterId().equals(replica.clusterId())) {
      electionTimer.encouraged();
    }
    members.receive(call, request, leadership);
    replica.checkInvariants();
  }

  /** A follower has answered. */
  public void answered(long now, Ready.SendAppend sent, AppendEntriesResponse response) {
    replica.now(now);
    members.settled(sent.message());
    if (screening.believes(sent.message().to(), response.term()) && leadership.isPresent()) {
      leadership.get().answered(sent, response);
    }
    replica.checkInvariants();
  }

  /** A voter has answered. */
  public void answered(long now, Ready.SendVote sent, RequestVoteResponse response) {
    replica.now(now);
    if (screening.believes(sent.message().to(), response.term()) && response.voteGranted()) {
      election.ifPresent(campaign -> campaign.granted(sent.message()));
      checkElection();
    }
    replica.checkInvariants();
  }

  /** A server has answered an introduction. */
  public void answered(long now, Ready.SendJoin sent, JoinResponse response) {
    replica.now(now);
    if (!screening.believes(response)) {
      lost(now, sent);
      return;
    }
    members.settled(sent, Optional.of(response), leadership);
    if (members.isCopy() && (leadership.isPresent() || election.isPresent())) {
      follow(Member.NO_ID);
    }
    replica.checkInvariants();
  }

  /** A message was not answered; its outcome is unknown. */
  public void lost(long now, Ready.Send sent) {
    replica.now(now);
    if (sent instanceof Ready.SendAppend append) {
      members.settled(append.message());
      leadership.ifPresent(leader -> leader.lost(append));
    } else if (sent instanceof Ready.SendJoin join) {
      members.settled(join, Optional.empty(), leadership);
    }
  }

  /** Entries have arrived, but the follower's disk is too far behind to take them. They count as lost, too. */
  public void overloaded(Ready.SendAppend sent) {
    leadership.flatMap(leader -> leader.progress(sent.to())).ifPresent(Progress::stopWaiting);
  }

  /** The write of the last {@link Ready} that had one is durable. */
  public void persisted(long now) {
    replica.now(now);
    replica.persisted();
    members.persisted();
    if (election.isPresent()) {
      election.get().persisted();
      checkElection();
    }
    leadership.ifPresent(Leadership::advanceCommitIndex);
    replica.checkInvariants();
  }

  /** The entries of a {@link Ready.Fetch} have been read. */
  public void fetched(long now, Ready.Fetch fetch, List<LogEntry> entries) {
    replica.now(now);
    leadership.filter(leader -> fetch.term() == replica.term())
      .ifPresent(leader -> leader.fetched(fetch.to(), fetch.fromIndex(), entries));
  }

  /** Rejects a command, unless this server leads and may append it. */
  public void admit() {
    leader().admit();
  }

  /** Appends commands that were just admitted, at least one, and returns the index of the first. */
  public long propose(long now, List<? extends EntryPayload> commands) {
    replica.now(now);
    return leader().propose(commands);
  }

  /** True while the log has a write in progress. Its end causes a turn. */
  public boolean isWriting() {
    return replica.writes().outstanding();
  }

  /** When that write began. */
  public long writingSince() {
    return replica.writes().startedAt();
  }

  /** The state machine has failed: this server opens its terms with that data from now on, and at once if it leads. */
  public void recordFailure(Buffer opening) {
    replica.applied().openWith(opening);
    leadership.ifPresent(Leadership::appendNoOp);
  }

  /** Appends an entry of the node itself that was just admitted, and returns its index. */
  public long note(long now, EntryType type, Buffer data) {
    replica.now(now);
    return leader().appendNote(type, data);
  }

  /** The last entry of earlier terms, in the log of this leader. */
  public long lastIndexBeforeTerm() {
    return leader().firstIndexOfTerm() - 1;
  }

  /** The bytes of all entries in memory. */
  public long entryBytes() {
    return replica.log().bytesInMemory();
  }

  /** Removes the entries from memory that can be read from the log again. */
  public void releaseEntries() {
    replica.log().release(replica.commitIndex());
  }

  /** The bytes of the entries that this leader has appended and not committed yet. */
  public long uncommittedBytes() {
    return leadership.isPresent() ? leadership.get().uncommittedBytes() : 0;
  }

  /** Requests the index that a linearizable read must wait for. The answer is a {@link Ready.ReadReply}. */
  public void readIndex(long now, long call) {
    replica.now(now);
    leader().readIndex(call);
  }

  /** A request of an operator that takes time. It is rejected if this server is not the leader. */
  public void receive(long now, long call, CommandRequest.Kind kind, Buffer body) {
    replica.now(now);
    settle();
    try {
      if (kind == CommandRequest.Kind.TRANSFER) {
        handover.begin(call, body.toString(), leader());
      } else {
        members.change(call, body, leader());
      }
    } catch (IllegalArgumentException e) {
      replica.reply(new Ready.Refusal(call, replica.invalid(e.getMessage())));
    } catch (RejectedException e) {
      replica.reply(new Ready.Refusal(call, e));
    }
    replica.checkInvariants();
  }

  /** Returns what has to be done, each item once. Called once per turn. */
  public Ready drain() {
    if (leadership.filter(Leadership::removed).isPresent()) {
      if (handover.nameSuccessor(leadership.get())) {
        members.handingOver();
      }
      follow(Member.NO_ID);
    }
    if (!replica.retirement().isEmpty()) {
      follow(Member.NO_ID);
    }
    settle();
    leadership.ifPresent(Leadership::replicate);
    return replica.drain(laggard());
  }

  /** Answers the requests of operators whose outcome is decided. */
  private void settle() {
    if (replica.applied().isStopped()) {
      leadership.ifPresent(handover::toPreferred);
    }
    members.advance(leadership);
    handover.settle(leadership);
  }

  /** The lowest match index of the live followers, if this server leads: the log should keep all later entries. */
  public long laggard() {
    return leadership.isPresent() ? leadership.get().laggard() : Long.MAX_VALUE;
  }

  /** The last entry that may be applied: committed, and durable on this server. */
  public long applicable() {
    return replica.applied().lastApplicable();
  }

  /** The last entry that has been applied. */
  public long lastApplied() {
    return replica.applied().lastApplied();
  }

  /** The last entry in the log. */
  public long lastIndex() {
    return replica.log().lastIndex();
  }

  /** The leader's address; empty if the leader or its address is not known. */
  public String leaderAddress() {
    return replica.leaderAddress();
  }

  /** True if this server knows where the leader of a later term than this one is. */
  public boolean knowsLeaderAfter(long term) {
    return replica.term() > term && !replica.leaderAddress().isEmpty();
  }

  /** The leader's id, or {@link Member#NO_ID}. */
  public String leaderId() {
    return replica.leaderId();
  }

  /** True if this server is the leader of its term. */
  public boolean isLeader() {
    return leadership.isPresent();
  }

  /** True if this server leads, and has yet to commit an entry of its term. */
  public boolean isNewLeader() {
    return leadership.isPresent() && !leadership.get().established();
  }

  /** This server's name and incarnation. */
  public ServerId self() {
    return replica.self();
  }

  /** The cluster to which this server belongs, or {@link Configuration#NO_CLUSTER}. */
  public String clusterId() {
    return replica.clusterId();
  }

  /** The current term. */
  public long term() {
    return replica.term();
  }

  /** How many messages were refused because no server of this cluster can have sent them. */
  public long refused() {
    return screening.refused();
  }

  /** The state of this server, without a note. */
  public NodeState state() {
    return state("");
  }

  /** The state of this server, with that note. */
  public NodeState state(String note) {
    return replica.state(leadership.isPresent(), election.isPresent(), note);
  }

  /** True if this server still has the leader of that state, and no change of its members is in progress. */
  @SuppressWarnings("ReferenceEquality")
  public boolean isAsIn(NodeState earlier) {
    return earlier.term() == replica.term() && earlier.configuration() == replica.configuration() && members.resting()
      && earlier.leaderId().isPresent() && earlier.leaderId().get().equals(replica.leaderId())
      && earlier.role() != Role.CANDIDATE && election.isEmpty();
  }

  /** That state with the present indexes. */
  public NodeState withIndexes(NodeState state) {
    if (state.commitIndex() == replica.commitIndex() && state.lastApplied() == lastApplied()
      && state.lastIndex() == lastIndex() && state.durableIndex() == replica.log().durableIndex()) {
      return state;
    }
    return new NodeState(state.id(), state.role(), state.term(), state.votedFor(), state.leaderId(),
      replica.commitIndex(), lastApplied(), lastIndex(), replica.log().durableIndex(), state.configuration(),
      state.running(), state.note());
  }

  /** Sets the conditions of this server that the protocol knows. */
  public void describe(HealthConditions conditions) {
    replica.describe(conditions);
    members.describe(conditions);
    conditions.set(HealthConditionKind.IMPLAUSIBLE_MESSAGE, screening.trouble());
    if (!conditions.isNormal()) {
      // a server that comes back, as a member or as the leader, starts afresh
      List.of(HealthConditionKind.FOLLOWER_LOST, HealthConditionKind.FOLLOWER_BEHIND,
        HealthConditionKind.FOLLOWER_SET_BACK)
        .forEach(kind -> conditions.forget(kind, id -> leadership.flatMap(leader -> leader.progress(id)).isEmpty()));
    }
  }

  /** Sets the conditions of the followers, if this server leads. Called once a tick, since they may be many. */
  public void describeFollowers(HealthConditions conditions) {
    leadership.ifPresent(leader -> leader.describe(conditions));
  }

  Optional<Leadership> leadership() {
    return leadership;
  }

  private Leadership leader() {
    if (leadership.isEmpty()) {
      throw new RejectedException(RejectedException.Reason.NOT_LEADER,
      "server '" + replica.selfId() + "' is not the leader", replica.leaderId());
    }
    return leadership.get();
  }

  /** Figure 2, all servers: a higher term in any message is adopted, and ends the current role. */
  private void observeTerm(long term) {
    if (term > replica.term()) {
      replica.adoptTerm(term);
      follow(Member.NO_ID);
    }
  }

  private void follow(String leaderId) {
    replica.leaderId(leaderId);
    leadership.ifPresent(ending -> {
      ending.end();
      electionTimer.renew();
    });
    leadership = Optional.empty();
    election = Optional.empty();
  }

  private void checkElection() {
    if (election.isEmpty() || !election.get().won()) {
      return;
    }
    if (election.get().isPreVote()) {
      election = Optional.of(Election.begin(replica, false));
      electionTimer.voted();
    } else {
      election = Optional.empty();
      replica.leaderId(replica.selfId());
      electionTimer.won();
      leadership = Optional.of(new Leadership(replica));
    }
  }
}
