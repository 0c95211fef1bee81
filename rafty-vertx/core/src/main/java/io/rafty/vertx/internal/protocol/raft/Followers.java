package io.rafty.vertx.internal.protocol.raft;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.ServerId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The followers of a leader, and which of them a turn must look at. Voters are few, and each turn looks at them.
 * Learners may be many: a turn looks at those that have just answered, and sweeps over all only when they all need a
 * message. So the cost of a read, or of an answer, does not grow with their number.
 */
public final class Followers {

  private final Replica replica;
  private final Map<String, Progress> all = new TreeMap<>();
  private final Set<String> touched = new TreeSet<>();
  private List<Member> voters = List.of();
  private boolean sweepWanted;
  private long nextSweep = Long.MAX_VALUE;
  private long slowestLearner = Long.MAX_VALUE;

  Followers(Replica replica) {
    this.replica = replica;
  }

  /** Adopts the members of the configuration in force. */
  void follow(boolean probing) {
    List<Member> others = replica.membership().others();
    all.keySet().removeIf(id -> replica.configuration().member(id).isEmpty());
    for (Member member : others) {
      if (progress(member.id()).filter(known -> known.server().equals(member.serverId())).isEmpty()) {
        all.put(member.id(),
          new Progress(member.serverId(), replica.options(), replica.log().lastIndex() + 1, probing, replica.now()));
      }
    }
    voters = others.stream().filter(member -> replica.configuration().isVoter(member.id())).toList();
    touchAll();
  }

  Optional<Progress> progress(String id) {
    return Optional.ofNullable(all.get(id));
  }

  Progress of(Member member) {
    return all.get(member.id());
  }

  /** A view of all followers, by id. */
  Collection<Progress> all() {
    return all.values();
  }

  List<Member> voters() {
    return voters;
  }

  /** The progress of a follower, for a caller that changes it. Empty for another incarnation. */
  public Optional<Progress> touch(ServerId server) {
    Optional<Progress> follower = progress(server.name()).filter(each -> each.server().equals(server));
    if (follower.isPresent() && hasLearners() && !replica.configuration().isVoter(server.name())) {
      touched.add(server.name());
    }
    return follower;
  }

  void touchAll() {
    sweepWanted = true;
  }

  private boolean hasLearners() {
    return voters.size() < all.size();
  }

  /** True if this turn looks at all followers. */
  boolean sweeps() {
    return sweepWanted || timeIsUp() || !hasLearners();
  }

  boolean timeIsUp() {
    return replica.now() >= nextSweep;
  }

  /** The learners that this turn must look at, and report with {@link #served}. */
  List<Member> dueLearners() {
    List<Member> due = List.of();
    if (sweeps()) {
      sweepWanted = false;
      nextSweep = Long.MAX_VALUE;
      slowestLearner = Long.MAX_VALUE;
      if (hasLearners()) {
        Configuration members = replica.configuration();
        due = replica.membership().others().stream().filter(member -> !members.isVoter(member.id())).toList();
      }
    } else if (!touched.isEmpty()) {
      due = touched.stream().map(id -> replica.configuration().member(id).orElseThrow()).toList();
    }
    touched.clear();
    return due;
  }

  /** A learner needs its next message at {@code deadline}, and the entries after {@code index}. */
  void served(long deadline, long index) {
    nextSweep = Math.min(nextSweep, deadline);
    slowestLearner = Math.min(slowestLearner, index);
  }

  long nextSweep() {
    return nextSweep;
  }

  /** No live learner needs the entries up to this one. It rises only in a sweep. */
  long slowestLearner() {
    return slowestLearner;
  }
}
