package io.rafty.vertx.protocol;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.NodeState;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.Role;
import io.rafty.vertx.ServerId;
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
final class Replica {

  private final RaftOptions options;
  private final RandomGenerator random;
  private final ReplicaLog log;
  private final Writes writes;
  private final Membership membership;
  private final AppliedState applied;
  private final CopyCheck copyCheck;
  private final Leaving leaving;
  private final Hearsay hearsay = new Hearsay(this);
  private final Solitude solitude = new Solitude(this);
  private final List<Ready.Send> sends = new ArrayList<>();
  private final List<Ready.Reply> replies = new ArrayList<>();
  private final List<Ready.Fetch> fetches = new ArrayList<>();
  private final List<Ready.Install> installs = new ArrayList<>();
  private long now;
  private long commitIndex;
  private boolean storing;
  private String leaderId = Member.NO_ID;

  Replica(RaftOptions options, RecoveredLog recovered, Optional<SnapshotMeta> snapshot, long lastApplied,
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
    this.copyCheck = new CopyCheck(this, random.nextLong() >>> 1);
    this.leaving = new Leaving(this, !recovered.hardState().server().equals(ServerId.NONE));
  }

  RaftOptions options() {
    return options;
  }

  ReplicaLog log() {
    return log;
  }

  Writes writes() {
    return writes;
  }

  Membership membership() {
    return membership;
  }

  AppliedState applied() {
    return applied;
  }

  CopyCheck copyCheck() {
    return copyCheck;
  }

  Hearsay hearsay() {
    return hearsay;
  }

  Solitude solitude() {
    return solitude;
  }

  Leaving leaving() {
    return leaving;
  }

  /** The priority is 0 while the state is unavailable: attempts to hand leadership here would delay requests. */
  int priority() {
    return applied.unavailable() ? 0 : options.getPriority();
  }

  Configuration configuration() {
    return membership.current();
  }

  String selfId() {
    return options.getNodeId();
  }

  /** This server, with its current incarnation. */
  ServerId self() {
    return writes.current().server();
  }

  /** The server as a member; empty if only another incarnation of it is one. */
  Optional<Member> member(ServerId server) {
    return configuration().member(server);
  }

  /** The latest configuration that is known to be committed. */
  Configuration committed() {
    return membership.at(commitIndex);
  }

  /** True if the removal of a server is committed, and so final. */
  boolean wasRemoved(ServerId server) {
    Configuration committed = committed();
    return committed.member(server).isEmpty() && committed.removed().contains(server)
      && committed.clusterId().equals(clusterId());
  }

  String clusterId() {
    return writes.current().clusterId();
  }

  /** True while the server belongs to no cluster. */
  boolean fresh() {
    return writes.current().fresh();
  }

  long now() {
    return now;
  }

  /** When to give up an operator's request: the answer must reach the server that forwarded the request in time. */
  long operationDeadline() {
    long timeout = options.getRequestTimeout();
    return now + timeout - Math.min(options.getMaxElectionTimeout(), timeout / 4);
  }

  /** True if no more than the longest election timeout has passed since then. */
  boolean recent(long time) {
    return now - time <= options.getMaxElectionTimeout();
  }

  /** Sets the time. If the clock jumps back, the time stands still. */
  void now(long time) {
    now = Math.max(now, time);
  }

  long term() {
    return writes.current().term();
  }

  ServerId votedFor() {
    return writes.current().votedFor();
  }

  String leaderId() {
    return leaderId;
  }

  void leaderId(String id) {
    leaderId = id;
  }

  /** Adopts a higher term, in which this server has not voted yet (Raft paper, section 5.1). */
  void adoptTerm(long term) {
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
  void beginLife(long incarnation) {
    writes.change(new HardState(new ServerId(selfId(), incarnation), clusterId(), term(), votedFor()));
  }

  /** The server has joined a cluster, which is in that term or a later one. */
  void joinCluster(String clusterId, long term) {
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
  void leaveCluster() {
    if (log.lastIndex() == 0 && !storing) {
      writes.change(new HardState(self(), Configuration.NO_CLUSTER, term(), votedFor()));
    }
  }

  /** Sets whether a chunk of a leader's snapshot is being stored. */
  void storing(boolean now) {
    storing = now;
  }

  boolean mayVote() {
    return belongs() && !copyCheck.possible();
  }

  /**
   * True if the server belongs to the cluster in its configuration. If an operator's recovery of a cluster was
   * interrupted, the log may still list the members of the old one: then nobody may be elected by them.
   */
  boolean belongs() {
    return !fresh() && (membership.index() == 0 || configuration().clusterId().equals(clusterId()));
  }

  boolean mayCampaign() {
    return log.durableIndex() > 0 && mayVote() && (votes() || mayBeNeeded()) && !diskStalled()
      && solitude.conflict().isEmpty() && hearsay.mayLead(log.lastIndex(), log.lastTerm());
  }

  /**
   * A server that is losing its vote may be the only one with that entry, so it may lead until the entry is committed
   * (dissertation, section 4.2.2).
   */
  private boolean mayBeNeeded() {
    return membership.index() > commitIndex && !votes() && membership.votedBefore(self());
  }

  private boolean votes() {
    return member(self()).isPresent() && configuration().isVoter(selfId());
  }

  /** This server as a member, if its own address, priority or part differs from the log; otherwise empty. */
  Optional<Member> moved() {
    return member(self()).flatMap(self -> Optional.of(MembershipChanges.described(self, options.getAddress(),
      priority(), options.isWitness())).filter(described -> !described.equals(self)));
  }

  boolean diskSilentFor(long millis) {
    return writes.stalled(now, millis);
  }

  boolean diskStalled() {
    return diskSilentFor(options.getMaxElectionTimeout());
  }

  void append(LogEntry entry) {
    log.append(entry);
    membership.appended(entry);
  }

  void truncateFrom(long index) {
    Invariant.check(index > commitIndex, "committed entries are never replaced", index, commitIndex);
    log.truncateFrom(index);
    membership.truncatedFrom(index);
  }

  long commitIndex() {
    return commitIndex;
  }

  void commitTo(long index) {
    commitIndex = Math.max(commitIndex, index);
  }

  /** Replaces the log by a durable snapshot. */
  void resetTo(SnapshotMeta meta) {
    Invariant.check(meta.lastIncludedIndex() > commitIndex, "a snapshot brings something new",
      meta.lastIncludedIndex(), commitIndex);
    log.resetTo(meta, applied.lastApplicable());
    membership.resetTo(meta);
    applied.restored(meta);
    commitIndex = meta.lastIncludedIndex();
  }

  /**
   * A random election timeout, drawn anew each time so that votes seldom split (Raft paper, section 5.2). A server
   * whose state is unavailable or far behind waits longer than all others, and a witness longer still.
   */
  long electionTimeout() {
    boolean late = applied.unavailable() || applied.farBehind();
    long others = (options.isWitness() ? 2 : late ? 1 : 0) * options.getMaxElectionTimeout();
    return others + random.nextLong(options.getMinElectionTimeout(), options.getMaxElectionTimeout() + 1);
  }

  String randomId() {
    return Long.toString(random.nextLong() >>> 1, 36) + Long.toString(random.nextLong() >>> 1, 36);
  }

  void send(Ready.Send message) {
    sends.add(message);
  }

  void fetch(Ready.Fetch fetch) {
    fetches.add(fetch);
  }

  void install(Ready.Install install) {
    installs.add(install);
  }

  /** Sends a reply at once, because it promises nothing that a crash could undo. */
  void reply(Ready.Reply reply) {
    replies.add(reply);
  }

  /** Sends a reply once the current hard state, and the log up to {@code index}, are durable. */
  void replyWhenDurable(long index, Ready.Reply reply) {
    writes.gate(index, reply).ifPresent(replies::add);
  }

  void refuse(long call, RejectedException.Reason reason, String message) {
    replies.add(new Ready.Refusal(call, new RejectedException(reason, message, leaderId)));
  }

  /** The rejection of an operator's request that cannot be carried out. */
  RejectedException invalid(String why) {
    return new RejectedException(RejectedException.Reason.INVALID_CHANGE, why, selfId());
  }

  void persisted() {
    replies.addAll(writes.finish());
  }

  /**
   * Returns what has to be done.
   *
   * @param laggard the last entry that all live followers have
   */
  Ready drain(long laggard) {
    Ready ready = new Ready(writes.next(now), new ArrayList<>(sends), new ArrayList<>(replies),
      new ArrayList<>(fetches), new ArrayList<>(installs));
    sends.clear();
    replies.clear();
    fetches.clear();
    installs.clear();
    membership.turnEnded();
    log.trim(commitIndex, Math.min(applied.lastApplied(), laggard));
    return ready;
  }

  /** Describes the state of this server. */
  NodeState describe(boolean leads, boolean campaigns, String joining) {
    Role idle = belongs() && votes() ? Role.FOLLOWER : Role.LEARNER;
    Role role = leads ? Role.LEADER : campaigns ? Role.CANDIDATE : idle;
    String note = diskStalled() ? "the disk does not answer" : applied.trouble().isEmpty() ? joining
      : applied.trouble();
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

  void checkInvariants() {
    Invariant.check(log.baseIndex() <= commitIndex, "compacted <= committed", log.baseIndex(), commitIndex);
    Invariant.check(applied.lastApplied() <= applied.lastApplicable(), "applied <= min(committed, durable)",
      applied.lastApplied(), applied.lastApplicable());
    Invariant.check(commitIndex <= log.lastIndex(), "committed <= last", commitIndex, log.lastIndex());
    Invariant.check(log.durableIndex() <= log.lastIndex(), "durable <= last", log.durableIndex(), log.lastIndex());
    Invariant.check(writes.durable().term() <= term(), "terms only grow", writes.durable().term(), term());
  }
}
