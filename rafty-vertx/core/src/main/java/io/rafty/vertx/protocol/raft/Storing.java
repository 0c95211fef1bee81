package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.quorum.Quorum;
import io.rafty.vertx.spi.EntryType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Judges a leader's followers by what they store. Heartbeats are answered without the disk, so an answer shows only
 * that a process runs: not that its vote could help to commit anything.
 */
public final class Storing {

  /** A member is considered gone after so many election timeouts. This is longer than a restart takes. */
  public static final int GONE_AFTER = 20;
  /** The commit index is noted so many times in an election timeout. */
  private static final int SAMPLES = 4;
  /** A proof is good for so many election timeouts, so that a slow disk can give it before the next one is asked. */
  private static final int PROOF_LASTS = 4;
  /** On any usable link, a message arrives within so many election timeouts. */
  private static final int ARRIVES_WITHIN = 10;

  private record Sample(long at, long commitIndex) {
  }

  private final Replica replica;
  private final Leadership leader;
  private final Deque<Sample> samples = new ArrayDeque<>();
  /** The last entry that each member had acknowledged before it lost entries. */
  private final Map<String, Long> lost = new TreeMap<>();
  private final TreeSet<String> unreported = new TreeSet<>();
  private long overdue;
  private long longOverdue;
  private Sample longSample;
  private long proof;
  private long proofAskedAt = Progress.NEVER;

  Storing(Replica replica, Leadership leader) {
    this.replica = replica;
    this.leader = leader;
    this.longSample = new Sample(replica.now(), 0);
  }

  /** Called at every tick of the leader. */
  void tick() {
    long timeout = replica.options().getMaxElectionTimeout();
    leader.followers().voters().stream().filter(voter -> !leader.heardRecently(voter.id()))
      .forEach(voter -> leader.followers().of(voter).stopWaiting());
    lost.entrySet().removeIf(member -> !lacks(member.getKey(), member.getValue()));
    if (samples.isEmpty() || replica.now() - samples.getLast().at() >= timeout / SAMPLES) {
      samples.add(new Sample(replica.now(), replica.commitIndex()));
    }
    while (!replica.recent(samples.getFirst().at())) {
      overdue = samples.removeFirst().commitIndex();
    }
    if (longSample.commitIndex() == longOverdue || replica.now() - longSample.at() > GONE_AFTER * timeout) {
      longOverdue = longSample.commitIndex();
      longSample = new Sample(replica.now(), replica.commitIndex());
    }
  }

  /**
   * True if no entry has reached a quorum for long. A network that drops large packets still carries heartbeats, so
   * nobody else would notice that this leader can commit nothing.
   */
  public boolean reachesNobody() {
    long since = replica.now() - Math.max(ARRIVES_WITHIN * replica.options().getMaxElectionTimeout(),
      2 * replica.options().getRequestTimeout());
    return !Quorum.of(replica.membership().electorate(), id -> id.equals(replica.selfId())
      || (leader.mayBeAlive(id) && leader.progress(id).filter(follower -> follower.waitsSince(since)).isEmpty()));
  }

  /** True if a member has not stored what was committed an election timeout ago, or has lost entries. */
  public boolean lags(String id) {
    return lacks(id, Math.max(overdue, lost.getOrDefault(id, 0L)));
  }

  /** True if it lags for as long as a voter that is gone is silent, and not because it is being sent a snapshot. */
  public boolean isStuck(String id) {
    return lacks(id, longOverdue) && leader.progress(id).filter(Progress::installing).isEmpty();
  }

  private boolean lacks(String id, long index) {
    return leader.progress(id).filter(follower -> follower.matchIndex() < index).isPresent();
  }

  /**
   * A follower has refused a message. If it had acknowledged the entry before the message was sent, its disk has gone
   * back in time. What it had acknowledged then counts no more, and is sent again.
   */
  void refused(Progress follower, Ready.SendAppend sent) {
    if (follower.hadMatched(sent.message().prevLogIndex(), sent.round().sentAt())) {
      lost.merge(sent.to(), follower.matchIndex(), Math::max);
      unreported.add(sent.to());
      follower.forget(sent.message().prevLogIndex() + 1);
    }
  }

  public List<String> setBack() {
    return lost.keySet().stream().toList();
  }

  public Optional<String> takeSetback() {
    return Optional.ofNullable(unreported.pollFirst());
  }

  /**
   * The entry that a voter must store to show that its disk works. It is appended if need be: in a quiet cluster, a
   * disk may have stalled long ago without anybody noticing. It is 0 if the change to these voters makes the cluster
   * depend on no follower's disk any more than it does.
   */
  public long proofFor(List<String> voters) {
    if (voters.equals(replica.configuration().voters()) || voters.equals(List.of(replica.selfId()))) {
      return 0;
    }
    if (replica.now() - proofAskedAt > PROOF_LASTS * replica.options().getMaxElectionTimeout()) {
      proofAskedAt = replica.now();
      proof = leader.append(EntryType.NO_OP, replica.applied().opening());
    }
    return proof;
  }

  /** The next change of members needs a proof of its own. */
  public void forgetProof() {
    proofAskedAt = Progress.NEVER;
  }
}
