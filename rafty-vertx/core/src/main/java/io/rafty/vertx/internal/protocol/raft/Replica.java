package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.internal.health.conditions.HealthConditionKind;
import io.rafty.vertx.internal.health.conditions.HealthConditions;
import io.rafty.vertx.internal.options.Addresses;
import io.rafty.vertx.internal.storage.entries.EncodedEntryList;
import io.rafty.vertx.internal.storage.entries.EncodedEntryRange;
import io.rafty.vertx.internal.util.Invariant;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.rafty.vertx.spi.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The state of one server that all its roles share (Raft paper, figure 2), and the output of the current turn. Roles
 * come and go; this object stays.
 */
public final class Replica {

  private final RaftOptions options;
  private final RandomGenerator random;
  private final ReplicaLog log;
  private final Writes writes;
  private final Membership membership;
  private final AppliedState applied;
  private final StaleDiskGuard hearsay = new StaleDiskGuard(this);
  private final Lateness lateness = new Lateness(this);
  private final List<Ready.Send> sends = new ArrayList<>();
  private final List<Ready.Reply> replies = new ArrayList<>();
  private final List<Ready.Fetch> fetches = new ArrayList<>();
  private final List<Ready.Install> installs = new ArrayList<>();
  private long now;
  private long commitIndex;
  private int stretched = 1;
  private long unreadableInTerm;
  private boolean storingChunk;
  private boolean identityChecked;
  private String retirement = "";
  private HealthConditionKind retiredAs = HealthConditionKind.GAVE_WAY;
  private String leaderId = Member.NO_ID;

  public Replica(RaftOptions options, RecoveredLog recovered, Optional<SnapshotMeta> snapshot, long lastApplied,
                 RandomGenerator random, long now) {
    this.options = options;
    this.random = random;
    this.log = new ReplicaLog(options, recovered);
    this.writes = new Writes(log, recovered.hardState());
    if (self().equals(ServerId.NONE)) {
      beginLife(Math.max(1, random.nextLong() >>> 11));
    }
    if (log.lastTerm() > term()) {
      // after a crash there may be a leader's snapshot without the hard state that should have followed it
      adoptTerm(log.lastTerm());
    }
    this.membership = new Membership(options.getNodeId(), snapshot, recovered.configurations());
    this.applied = new AppliedState(this, snapshot, lastApplied);
    this.commitIndex = lastApplied;
    this.now = now;
  }

  public RaftOptions options() {
    return options;
  }

  public ReplicaLog log() {
    return log;
  }

  public Writes writes() {
    return writes;
  }

  public Membership membership() {
    return membership;
  }

  public AppliedState applied() {
    return applied;
  }

  public StaleDiskGuard hearsay() {
    return hearsay;
  }

  public Lateness lateness() {
    return lateness;
  }

  /** The priority is 0 while the state is unavailable: attempts to hand leadership here would delay requests. */
  public int priority() {
    return applied.unavailable() ? 0 : options.getPriority();
  }

  /** Sets whether this leader has failed to read what a follower needs. That ends with its term. */
  public void unreadableAsLeader(boolean unreadable) {
    unreadableInTerm = unreadable ? term() : 0;
  }

  boolean isUnreadableAsLeader() {
    return unreadableInTerm == term();
  }

  /** By which factor an overloaded server has stretched the election timeouts. */
  int stretched() {
    return stretched;
  }

  public void stretched(int factor) {
    stretched = factor;
  }

  public Configuration configuration() {
    return membership.current();
  }

  public String selfId() {
    return options.getNodeId();
  }

  /** This server, with its current incarnation. */
  public ServerId self() {
    return writes.current().server();
  }

  /** The server as a member; empty if only another incarnation of it is one. */
  public Optional<Member> member(ServerId server) {
    return configuration().member(server);
  }

  /** The latest configuration that is known to be committed. */
  public Configuration committed() {
    return membership.at(commitIndex);
  }

  /** True if the removal of a server is committed, and so final. */
  public boolean wasRemoved(ServerId server) {
    Configuration committed = committed();
    return committed.member(server).isEmpty() && committed.removed().contains(server)
      && committed.clusterId().equals(clusterId());
  }

  public String clusterId() {
    return writes.current().clusterId();
  }

  /** True while the server belongs to no cluster. */
  public boolean fresh() {
    return writes.current().fresh();
  }

  public long now() {
    return now;
  }

  /** When to give up an operator's request: the answer must reach the server that forwarded the request in time. */
  public long operationDeadline() {
    long timeout = options.getRequestTimeout();
    return now + timeout - Math.min(options.getMaxElectionTimeout(), timeout / 4);
  }

  /** True if no more than the longest election timeout has passed since then. */
  public boolean recent(long time) {
    return now - time <= options.getMaxElectionTimeout();
  }

  /** The milliseconds since then that count against another server or the disk: see {@link Lateness}. */
  long waitedSince(long time) {
    return now - time - lateness.since(time);
  }

  /** Sets the time. If the clock jumps back, the time stands still. */
  public void now(long time) {
    now = Math.max(now, time);
  }

  public long term() {
    return writes.current().term();
  }

  ServerId votedFor() {
    return writes.current().votedFor();
  }

  public String leaderId() {
    return leaderId;
  }

  public void leaderId(String id) {
    leaderId = id;
  }

  /** The address of the leader; empty if it is not known. */
  public String leaderAddress() {
    return configuration().member(leaderId).map(membership::addressOf).orElse("");
  }

  /** Adopts a higher term, in which this server has not voted yet (Raft paper, section 5.1). */
  public void adoptTerm(long term) {
    Invariant.check(term > term(), "terms only grow", term, term());
    writes.change(new HardState(self(), clusterId(), term, ServerId.NONE));
    leaderId = Member.NO_ID;
  }

  void voteFor(ServerId candidateId) {
    writes.change(new HardState(self(), clusterId(), term(), candidateId));
  }

  /**
   * Begins a new incarnation, because the disk is empty or a copy: this server does not know what an earlier one has
   * promised, or another process keeps those promises.
   */
  public void beginLife(long incarnation) {
    writes.change(new HardState(new ServerId(selfId(), incarnation), clusterId(), term(), votedFor()));
  }

  /** The server has joined a cluster, which is in that term or a later one. */
  public void joinCluster(String clusterId, long term) {
    if (term > term()) {
      adoptTerm(term);
    }
    writes.change(new HardState(self(), clusterId, term(), votedFor()));
  }

  /**
   * The server was told that it is a member, but the entry that said so was truncated. As long as its log is empty it
   * has promised nothing but its vote, which it remembers, so it may ask to join again. This must wait while a chunk of
   * a snapshot is being stored, since the complete snapshot could then belong to another cluster.
   */
  public void leaveCluster() {
    if (log.lastIndex() == 0 && !storingChunk) {
      writes.change(new HardState(self(), Configuration.NO_CLUSTER, term(), votedFor()));
    }
  }

  /** Sets whether a chunk of a leader's snapshot is being stored. */
  public void storingChunk(boolean now) {
    storingChunk = now;
  }

  boolean mayVote() {
    return belongs() && !mayBeACopy() && !options.isReadReplica();
  }

  /** True if this server has just started at a new address, so that it may still turn out to be a copy. */
  public boolean mayBeACopy() {
    return !identityChecked && !loggedAddress().isEmpty() && !Addresses.same(loggedAddress(), options.getAddress());
  }

  /** This server's address in the log; empty if the log has none. */
  public String loggedAddress() {
    return member(self()).map(Member::address).orElse("");
  }

  /** The address in the log has answered, or failed to. */
  public void identityChecked() {
    identityChecked = true;
  }

  /** Until its restart, this server neither leads nor campaigns, for this reason. */
  public void retire(HealthConditionKind kind, String why) {
    retiredAs = kind;
    retirement = why;
  }

  /** Why this server serves no more, and what the operator can do; empty if it serves. */
  public String retirement() {
    return retirement;
  }

  /**
   * True if the server belongs to the cluster in its configuration. If an operator's recovery of a cluster was
   * interrupted, the log may still list the members of the old one: then nobody may be elected by them.
   */
  public boolean belongs() {
    return !fresh() && (membership.index() == 0 || configuration().clusterId().equals(clusterId()));
  }

  public boolean mayCampaign() {
    return log.durableIndex() > 0 && mayVote() && (votes() || mayBeNeeded()) && !diskStalled()
      && retirement.isEmpty() && hearsay.mayLead(log.lastIndex(), log.lastTerm());
  }

  /**
   * A server that is losing its vote may be the only one with that entry, so it may lead until the entry is committed
   * (dissertation, section 4.2.2).
   */
  private boolean mayBeNeeded() {
    return membership.index() > commitIndex && !votes() && membership.votedBefore(self());
  }

  private boolean votes() {
    return membership.isVoter(self());
  }

  boolean diskSilentFor(long millis) {
    return writes.stalled(now - lateness.since(writes.startedAt()), lateness.writeLimit(writes.startedAt(), millis));
  }

  public boolean diskStalled() {
    return diskSilentFor(options.getMaxElectionTimeout());
  }

  public void append(LogEntry entry) {
    append(EncodedEntryList.of(List.of(entry)).run(0));
  }

  void append(EncodedEntryRange run) {
    log.append(run);
    membership.appended(run);
  }

  void truncateFrom(long index) {
    Invariant.check(index > commitIndex, "committed entries are never replaced", index, commitIndex);
    log.truncateFrom(index);
    membership.truncatedFrom(index);
  }

  public long commitIndex() {
    return commitIndex;
  }

  public void commitTo(long index) {
    commitIndex = Math.max(commitIndex, index);
  }

  /** Replaces the log by a durable snapshot. */
  public void resetTo(SnapshotMeta meta) {
    Invariant.check(meta.lastIncludedIndex() > commitIndex, "an installed snapshot is ahead of the commit index",
      meta.lastIncludedIndex(), commitIndex);
    log.resetTo(meta, applied.lastApplicable());
    membership.resetTo(meta);
    applied.restored(meta);
    commitIndex = meta.lastIncludedIndex();
  }

  /**
   * A random election timeout, drawn anew each time so that votes seldom split (Raft paper, section 5.2). A server
   * whose state is unavailable, far behind or being prepared waits longer than all others, and a witness longer still.
   */
  long electionTimeout() {
    boolean late = applied.unavailable() || applied.farBehind() || applied.isPreparing();
    long others = (options.isWitness() ? 2 : late ? 1 : 0) * options.getMaxElectionTimeout();
    return others + random.nextLong(options.getMinElectionTimeout(), options.getMaxElectionTimeout() + 1);
  }

  public String randomId() {
    return Long.toString(random.nextLong() >>> 1, 36) + Long.toString(random.nextLong() >>> 1, 36);
  }

  public void send(Ready.Send message) {
    sends.add(message);
  }

  void fetch(Ready.Fetch fetch) {
    fetches.add(fetch);
  }

  void install(Ready.Install install) {
    installs.add(install);
  }

  /** Sends a reply at once, because it promises nothing that a crash could undo. */
  public void reply(Ready.Reply reply) {
    replies.add(reply);
  }

  /** Sends a reply once the current hard state, and the log up to {@code index}, are durable. */
  public void replyWhenDurable(long index, Ready.Reply reply) {
    if (writes.gate(index, reply).isPresent()) {
      replies.add(reply);
    }
  }

  public void refuse(long call, RejectedException.Reason reason, String message) {
    replies.add(new Ready.Refusal(call, new RejectedException(reason, message, leaderId)));
  }

  /** The rejection of an operator's request that cannot be carried out. */
  public RejectedException invalid(String why) {
    return new RejectedException(RejectedException.Reason.INVALID_CHANGE, why, selfId());
  }

  public RejectedException changeInProgress() {
    return new RejectedException(RejectedException.Reason.CHANGE_IN_PROGRESS,
      "another membership change is in progress: retry a little later", selfId());
  }

  public void persisted() {
    replies.addAll(writes.finish());
  }

  /**
   * Returns what has to be done.
   *
   * @param laggard the last entry that all live followers have
   */
  public Ready drain(long laggard) {
    Ready ready = new Ready(writes.next(now), take(sends), take(replies), take(fetches), take(installs));
    membership.turnEnded();
    log.trim(commitIndex, Math.min(applied.lastApplied(), laggard));
    return ready;
  }

  private static <T> List<T> take(List<T> output) {
    if (output.isEmpty()) {
      return List.of();
    }
    List<T> taken = new ArrayList<>(output);
    output.clear();
    return taken;
  }

  /** Sets the conditions of the disk, the state machine and the log. */
  public void describe(HealthConditions conditions) {
    conditions.set(HealthConditionKind.DISK_STALLED, diskStalled() ? "the disk is not responding" : "");
    applied.describe(conditions);
    conditions.set(HealthConditionKind.LACKS_COMMITTED_ENTRIES, leaderId.isEmpty() ? hearsay.trouble() : "");
    conditions.set(retiredAs, retirement);
  }

  /** The state of this server. */
  public NodeState state(boolean leads, boolean campaigns, String note) {
    Role idle = belongs() && votes() ? Role.FOLLOWER : Role.LEARNER;
    Role role = leads ? Role.LEADER : campaigns ? Role.CANDIDATE : idle;
    return new NodeState(selfId(), role, term(), present(votedFor().name()), present(leaderId), commitIndex,
      applied.lastApplied(), log.lastIndex(), log.durableIndex(), ownMembers(), true, note);
  }

  /** The members of the own cluster. After a recovery, a new server's log may still end with those of the old one. */
  private Configuration ownMembers() {
    String members = configuration().clusterId();
    return members.isEmpty() || members.equals(clusterId()) ? configuration() : configuration().of(clusterId());
  }

  private static Optional<String> present(String id) {
    return id.isEmpty() ? Optional.empty() : Optional.of(id);
  }

  public void checkInvariants() {
    Invariant.check(log.baseIndex() <= commitIndex, "compacted <= committed", log.baseIndex(), commitIndex);
    Invariant.check(applied.lastApplied() <= applied.lastApplicable(), "applied <= min(committed, durable)",
      applied.lastApplied(), applied.lastApplicable());
    Invariant.check(commitIndex <= log.lastIndex(), "committed <= last", commitIndex, log.lastIndex());
    Invariant.check(log.durableIndex() <= log.lastIndex(), "durable <= last", log.durableIndex(), log.lastIndex());
    Invariant.check(writes.durable().term() <= term(), "terms only grow", writes.durable().term(), term());
  }
}
