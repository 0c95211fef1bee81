package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.NodeVitals;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.health.conditions.LeaderFitness;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EntryPayload;
import io.rafty.vertx.internal.storage.entries.LogEntryEncoder;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The leader's part of the protocol, for one term (Raft paper, sections 5.3 and 5.4; figure 2, "Leaders"). */
public final class Leadership {

  private final Replica replica;
  private final long began;
  private final long firstIndexOfTerm;
  private final Followers followers;
  private final ReadIndex reads;
  private Optional<Transfer> transfer = Optional.empty();
  private long lastTick;
  private boolean news;
  /** Whether this server votes in the configuration in force. Each command asks. */
  private boolean votes;
  private final Quiescence quiescence;
  private final CommitNotice notice;
  private final FollowerHealth health;
  private final LeaderPreference preference;

  /** Begins to lead the current term, by appending an entry of that term (section 8). */
  public Leadership(Replica replica) {
    this.replica = replica;
    this.notice = new CommitNotice(replica.options().getCommitNoticeDelay());
    this.began = replica.now();
    this.lastTick = began;
    this.firstIndexOfTerm = replica.log().lastIndex() + 1;
    this.reads = new ReadIndex(replica, this::progress);
    this.followers = new Followers(replica);
    this.quiescence = new Quiescence(replica, followers);
    this.health = new FollowerHealth(replica, followers, quiescence);
    this.preference = new LeaderPreference(replica, this, health);
    followConfiguration();
    replica.applied().foundingFormat()
      .filter(format -> replica.log().lastIndex() == 1 && replica.clusterId().endsWith(format.idSuffix()))
      .ifPresentOrElse(format -> appendNote(EntryType.COMMAND, format.command()), this::appendNoOp);
  }

  /** Appends an entry without a command, and returns its index. */
  public long appendNoOp() {
    return appendNote(EntryType.NO_OP, replica.applied().opening());
  }

  /** Appends an entry of the node itself, for which no caller waits. */
  public long appendNote(EntryType type, Buffer data) {
    return append(type, data);
  }

  /** The entry with which this leader has opened its term. */
  public long firstIndexOfTerm() {
    return firstIndexOfTerm;
  }

  boolean hasLedFor(long millis) {
    return replica.now() - began >= millis;
  }

  /** Rejects a client's command, unless this leader may append it. */
  public void admit() {
    if (replica.applied().failedAt() > 0) {
      throw replica.applied().refusal();
    }
    if (replica.applied().outvotedAt() > 0) {
      // the senders retry, because a majority of the voters can serve them
      throw new RejectedException(RejectedException.Reason.NO_LEADER, "the state of the leader '" + replica.selfId()
        + "' differs from that of a majority of the voters: retry when another server has taken over");
    }
    if (yielding()) {
      String target = transfer.map(Transfer::target).orElse(replica.selfId());
      throw new RejectedException(RejectedException.Reason.TRANSFERRING, "leadership is being handed over by server '"
        + replica.selfId() + "' to '" + target + "': retry a little later", target);
    }
  }

  /** Appends commands that were admitted in this turn, and returns the index of the first. */
  public long propose(List<? extends EntryPayload> commands) {
    EncodedEntryList entries = LogEntryEncoder.commands(replica.log().lastIndex() + 1, replica.term(), commands);
    for (int i = 0; i < entries.runCount(); i++) {
      replica.append(entries.run(i));
    }
    quiescence.requested();
    appending();
    return entries.firstIndex();
  }

  /** The bytes of uncommitted entries of this term. Earlier entries were not accepted by this leader. */
  public long uncommittedBytes() {
    return replica.log().bytesAfter(Math.max(replica.commitIndex(), firstIndexOfTerm - 1));
  }

  /**
   * Answers a read with the index that must be applied before it. The first entry of this term comes after everything
   * that was committed under earlier leaders (dissertation, section 6.4, step 1). The answer waits for its commit.
   */
  public void readIndex(long call) {
    quiescence.requested();
    confirm(new Ready.ReadReply(call, Math.max(replica.commitIndex(), firstIndexOfTerm)));
  }

  /** Sends a reply once this server has proved that it is still the leader. */
  public void confirm(Ready.Reply reply) {
    quiescence.end();
    reads.confirm(reply);
  }

  /** The leadership has ended. */
  public void end() {
    reads.abandon();
  }

  /** Appends an entry of this term and returns its index. A configuration takes effect at once. */
  public long append(EntryType type, Buffer data) {
    LogEntry entry = new LogEntry(replica.log().lastIndex() + 1, replica.term(), type, data);
    replica.append(entry);
    appending();
    if (type == EntryType.CONFIGURATION) {
      followConfiguration();
    }
    return entry.index();
  }

  private void appending() {
    quiescence.end();
    followers.touchAll();
    notice.appended(replica.now());
  }

  /**
   * Begins to hand leadership over: no more requests are accepted. The lease ends now, even if the transfer is given up
   * later, since the target may still campaign.
   */
  void transfer(Transfer begun) {
    transfer = Optional.of(begun);
    reads.surrenderLease();
  }

  /** Another server misses this leader. True if the leader was idle. */
  public boolean wake() {
    return quiescence.wake();
  }

  /** True while leadership is being handed over. */
  public boolean transferring() {
    return transfer.isPresent();
  }

  /** True while nothing may be appended, except to change the leader. A witness or non-voter only hands over. */
  private boolean yielding() {
    return transferring() || replica.options().isWitness() || !votes;
  }

  /** Time has passed. A transfer that took too long is given up, and requests are accepted again (section 3.10). */
  public void tick() {
    lastTick = replica.now();
    health.tick();
    for (Member voter : followers.voters()) {
      if (!health.isAlive(voter.id())) {
        followers.of(voter).stopWaiting();
      }
    }
    transfer = transfer.filter(under -> replica.now() < under.deadline());
  }

  /** True if the leader must step down, because its removal is committed (dissertation, section 4.2.2). */
  public boolean removed() {
    return !votes
      && replica.membership().index() <= replica.commitIndex();
  }

  /** True once an entry of this term is committed. Until then the commit index may be too low (section 8). */
  public boolean established() {
    return replica.commitIndex() >= firstIndexOfTerm;
  }

  /** True if no other membership change may begin now. */
  public boolean changePending() {
    return transferring() || replica.configuration().joint() || unsettled()
      || removed();
  }

  /** True if a joint configuration is committed, so that the cluster can leave it (Raft paper, section 6). */
  public boolean mayLeaveJoint() {
    return replica.configuration().joint() && !transferring() && !unsettled();
  }

  private boolean unsettled() {
    return !established() || replica.membership().index() > replica.commitIndex();
  }

  public Optional<Progress> progress(String id) {
    return followers.progress(id);
  }

  public FollowerHealth health() {
    return health;
  }

  public LeaderPreference preference() {
    return preference;
  }

  public Followers followers() {
    return followers;
  }

  /** True once after each commit or answer that a change of members may wait for. */
  public boolean takeNews() {
    boolean any = news;
    news = false;
    return any;
  }

  public boolean hasNews() {
    return news;
  }

  /** What this leader knows about the other members. */
  public List<NodeVitals.Follower> vitals() {
    List<NodeVitals.Follower> all = new ArrayList<>();
    for (Progress follower : followers.all()) {
      all.add(follower.describe(health.mayBeAlive(follower.id())));
    }
    return Collections.unmodifiableList(all);
  }

  /** The followers that are alive, or too new to tell. */
  public List<String> live() {
    List<String> ids = new ArrayList<>();
    for (Progress follower : followers.all()) {
      if (health.mayBeAlive(follower.id())) {
        ids.add(follower.id());
      }
    }
    return ids;
  }

  /** Sets the conditions of the followers. One that is new to this leader has none yet. */
  public void describe(HealthConditions conditions) {
    for (Progress follower : followers.all()) {
      String id = follower.id();
      conditions.set(HealthConditionKind.FOLLOWER_SET_BACK, id, !follower.hasLostEntries() ? "" : "server '" + id
        + "' has lost entries that it had stored, and is getting them again: its data folder is an old copy, or its"
        + " disk loses synced data. Find the cause: if this happens on two servers, commands can be lost");
      if (!health.mayBeAlive(id)) {
        conditions.set(HealthConditionKind.FOLLOWER_LOST, id, "it stopped responding, and has not recovered yet");
      } else if (health.storesSlowly(id)) {
        conditions.set(HealthConditionKind.FOLLOWER_BEHIND, id, "it has fallen behind, and has not recovered yet",
          replica.log().lastIndex() - follower.matchIndex());
      } else if (health.isHealthy(id)) {
        if (!conditions.detail(HealthConditionKind.FOLLOWER_LOST, id).isEmpty()) {
          // one event ends both
          conditions.forget(HealthConditionKind.FOLLOWER_BEHIND, id::equals);
        }
        conditions.clear(HealthConditionKind.FOLLOWER_LOST, id);
        conditions.clear(HealthConditionKind.FOLLOWER_BEHIND, id);
      }
    }
  }

  /** The followers that lack entries which they had acknowledged to this leader. */
  public List<String> setBack() {
    return followers.all().stream().filter(Progress::hasLostEntries).map(Progress::id).toList();
  }

  /** Check-quorum (dissertation, section 6.2): a leader that has lost contact with a quorum steps down. */
  public boolean hasQuorum() {
    return replica.waitedSince(began) <= replica.options().getMaxElectionTimeout()
      || Quorum.of(replica.membership().electorate(), health::isAlive);
  }

  /**
   * True if no entry has reached a quorum for long. A network that drops large packets still carries heartbeats, so
   * nobody else would notice that this leader can commit nothing.
   */
  public boolean reachesNobody() {
    long since = replica.now()
      - Math.max(DerivedProtocolTimeout.ARRIVAL.millis(replica.options()), 2 * replica.options().getRequestTimeout());
    return !Quorum.of(replica.membership().electorate(),
      id -> health.mayBeAlive(id) && progress(id).filter(follower -> follower.waitsSince(since)).isEmpty());
  }

  /** A follower has answered. Answers from other terms, or from its earlier incarnations, are ignored. */
  public void answered(Ready.SendAppend sent, AppendEntriesResponse response) {
    AppendEntries request = sent.message();
    Progress follower = followers.touch(request.to()).orElse(null);
    if (follower == null || request.term() != replica.term() || response.term() != replica.term()) {
      return;
    }
    news |= follower.owesAnswer() || health.isCatchingUp(follower);
    follower.heard(replica.now());
    follower.confirmed(sent.round());
    follower.timeoutFactor(request.timeoutFactor());
    if (response.success()) {
      follower.applyDelay(response.applyDelay());
      health.reported(follower, LeaderFitness.decode(response.conflictIndex()));
      follower.uncallable(response.conflictTerm());
      follower.received(request.prevLogIndex());
      if (response.matchIndex() <= request.prevLogIndex() + request.entries().size()
        && !awaitsSnapshot(follower, response.matchIndex())) {
        follower.matched(response.matchIndex());
        advanceCommitIndex();
      }
    } else {
      follower.refused(request.prevLogIndex(), sent.round().sentAt());
      if (refusalMatters(follower, request) && !follower.outdated(sent.round())) {
        follower.goBackTo(Math.min(request.prevLogIndex(), whereLogsMayPart(response)));
      } else if (request.prevLogIndex() == 0 && follower.matchIndex() == 0 && !follower.installing()) {
        follower.goBackTo(1);
        replica.member(follower.server()).ifPresent(member -> install(member, follower));
      }
    }
  }

  /**
   * True if the follower has received the whole snapshot, but has not yet replaced its log with it. Its answers to
   * heartbeats still name what was durable before. If they counted as its progress, the leader would send the snapshot
   * again.
   */
  private boolean awaitsSnapshot(Progress follower, long matchIndex) {
    return follower.installing() && matchIndex < Math.max(1, replica.log().baseIndex());
  }

  /** A refusal matters only if it adds to what is already known of the follower's log. */
  private boolean refusalMatters(Progress follower, AppendEntries request) {
    return request.prevLogIndex() > follower.matchIndex()
      && (!follower.probing() || request.prevLogIndex() == follower.nextIndex() - 1);
  }

  private long whereLogsMayPart(AppendEntriesResponse response) {
    long last = response.conflictTerm() == 0
      ? 0 : replica.log().terms().lastIndexOf(response.conflictTerm(), replica.log().lastIndex());
    return last > 0 ? last + 1 : response.conflictIndex();
  }

  /** The progress of a follower that is to receive a snapshot from this leader; empty if it no longer is. */
  public Optional<Progress> installing(Ready.Install install) {
    return followers.touch(install.to()).filter(follower -> install.term() == replica.term() && follower.installing());
  }

  /** The witnesses that have all entries up to {@code index}. */
  public List<Ready.Install> witnesses(long index) {
    return replica.membership().others().stream().filter(member -> member.role().witnesses())
      .filter(member -> progress(member.id()).filter(follower -> !follower.installing()
        && follower.matchIndex() >= index).isPresent())
      .map(this::installAt).toList();
  }

  /** The lowest match index of all live followers that get entries. What they lack should not be compacted soon. */
  public long laggard() {
    long least = Math.min(replica.log().lastIndex(), followers.slowestLearner());
    for (Member voter : followers.voters()) {
      least = Math.min(least, needsAfter(followers.of(voter)));
    }
    return least;
  }

  private long needsAfter(Progress follower) {
    return health.isAlive(follower.id()) && follower.matchIndex() >= replica.log().baseIndex() ? follower.matchIndex()
      : Long.MAX_VALUE;
  }

  /** A message was not answered. */
  public void lost(Ready.SendAppend sent) {
    AppendEntries request = sent.message();
    if (request.term() == replica.term()) {
      followers.touch(request.to()).ifPresent(follower -> follower.lost(sent));
    }
  }

  /**
   * Commits what a quorum has stored, if the last such entry is of this term; all entries before it are committed with
   * it (figure 2; section 5.4.2). The leader counts its own log only as far as it is durable.
   */
  public void advanceCommitIndex() {
    long reached = Quorum.reached(replica.membership().electorate(), this::matchIndex);
    if (reached > replica.commitIndex() && replica.log().termAt(reached) == replica.term()) {
      news |= !established() || replica.membership().index() > replica.commitIndex();
      followers.touchAll();
      replica.commitTo(reached);
      notice.committed(replica.now());
    }
  }

  public long matchIndex(String id) {
    Optional<Progress> follower = progress(id);
    return id.equals(replica.selfId())
      ? replica.log().durableIndex() : follower.isPresent() ? follower.get().matchIndex() : 0;
  }

  private void followConfiguration() {
    votes = replica.configuration().isVoter(replica.selfId());
    followers.follow(established());
    advanceCommitIndex();
  }

  /** Sends all entries and messages that are due. Called once a turn, so that one message carries everything. */
  public void replicate() {
    long confirmation = reads.begin();
    quiescence.consider(replica.commitIndex() == replica.log().lastIndex() && transfer.isEmpty() && confirmation == 0,
      health);
    for (Member voter : followers.voters()) {
      serve(voter, followers.of(voter), confirmation, replica.now());
    }
    // heartbeats that are due soon go along, or each learner would cause a sweep of its own
    long soon = replica.now() + (followers.timeIsUp() ? replica.options().getHeartbeatInterval() / 2 : 0);
    for (Member learner : followers.dueLearners()) {
      Progress follower = followers.of(learner);
      serve(learner, follower, 0, soon);
      followers.served(deadline(follower), needsAfter(follower));
    }
  }

  private void serve(Member member, Progress follower, long confirmation, long dueBy) {
    if (follower.nextIndex() <= replica.applied().lastSentAsSnapshot() && !follower.installing()) {
      // the log no longer has the next entry for the follower, so it gets a snapshot (section 7)
      install(member, follower);
    }
    while (follower.mayStream(replica.now()) && follower.nextIndex() <= replica.log().lastIndex()) {
      stream(member, follower);
    }
    boolean due = quiescence.dueAfter(follower.lastSent()) <= dueBy || follower.mustBeCalled()
      || (follower.awaitsNotice(replica.commitIndex()) && replica.now() >= notice.due());
    boolean ripe = transfer.isPresent() && transfer.get().ripe(member.id(), follower);
    if (due || follower.mayProbe() || follower.mayConfirm(confirmation) || ripe) {
      send(member, follower, follower.heartbeatAfter(replica.now()), EncodedEntryList.NONE);
      if (follower.bytes().shouldProbe(replica.now())) {
        send(member, follower, follower.nextIndex() - 1, EncodedEntryList.NONE);
      }
      follower.sentEmpty(reads.round());
    }
  }

  private void install(Member member, Progress follower) {
    follower.beginInstall();
    replica.install(installAt(member));
  }

  private Ready.Install installAt(Member member) {
    return new Ready.Install(member.serverId(), replica.membership().addressOf(member), replica.term());
  }

  private void stream(Member member, Progress follower) {
    if (replica.log().inMemory(follower.nextIndex())) {
      sendEntries(member, follower, replica.log().slice(follower.nextIndex(), messageBytes(follower)));
    } else {
      follower.fetching(true);
      replica.fetch(new Ready.Fetch(member.id(), replica.term(), follower.nextIndex()));
    }
  }

  /** Entries were read from the disk. They are sent if the follower still needs exactly these. */
  public void fetched(String id, long fromIndex, List<LogEntry> entries) {
    Progress follower = progress(id).map(Progress::server).flatMap(followers::touch).orElse(null);
    if (follower == null || !follower.fetching()) {
      return;
    }
    follower.fetching(false);
    Optional<Member> member = replica.configuration().member(id);
    if (member.isPresent() && !entries.isEmpty() && follower.mayStream(replica.now())
      && follower.nextIndex() == fromIndex) {
      sendEntries(member.get(), follower, EncodedEntryList.of(entries).within(messageBytes(follower)));
    }
  }

  private int messageBytes(Progress follower) {
    return follower.bytes().messageBytes(replica.options().getMaxBytesPerAppend());
  }

  private void sendEntries(Member member, Progress follower, EncodedEntryList entries) {
    send(member, follower, follower.nextIndex() - 1, entries);
    follower.sentEntries(replica.now(), entries);
  }

  private void send(Member member, Progress follower, long after, EncodedEntryList entries) {
    long prevLogIndex = Math.max(after, replica.log().baseIndex());
    boolean timeoutNow = entries.isEmpty() && transfer.isPresent() && transfer.get().tell(member.id(), follower);
    follower.told(Math.min(replica.commitIndex(), prevLogIndex + entries.size()));
    long commit = replica.membership().commitFor(prevLogIndex + entries.size(), replica.commitIndex());
    replica.send(new Ready.SendAppend(reads.round(), replica.membership().addressOf(member),
      new AppendEntries(replica.clusterId(), member.serverId(), replica.term(), replica.self(), prevLogIndex,
        replica.log().termAt(prevLogIndex), entries, commit, timeoutNow, quiescence.timeoutFactor())));
  }

  /** When the next heartbeat or notice of a commit is due. */
  public long deadline() {
    long deadline = Math.min(quiescence.nextAfter(lastTick), followers.nextSweep());
    for (Member voter : followers.voters()) {
      deadline = Math.min(deadline, deadline(followers.of(voter)));
    }
    return deadline;
  }

  private long deadline(Progress follower) {
    return Math.min(quiescence.nextAfter(follower.lastSent()),
      follower.awaitsNotice(replica.commitIndex()) ? notice.due() : Long.MAX_VALUE);
  }
}
