package io.rafty.vertx.protocol.raft;

import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides who should lead instead of this server. That is a voter of higher priority that has kept up for an election
 * timeout; instead of a witness, any voter; and instead of a server whose disk is stalled or whose state is
 * unavailable or far behind, any voter that can do better.
 */
public final class LeaderPreference {

  /** After so many election timeouts, leadership may be offered again. Each attempt delays requests. */
  private static final int PATIENCE = 20;

  /** A server leads for at least so many election timeouts before it hands over because of its disk. */
  private static final int SETTLED = 2;
  private static final int MUCH_SOONER = 4;

  private final Replica replica;
  private final Map<String, Long> levelSince = new TreeMap<>();
  private long term;
  private long sampledAt;
  private long sampledLastIndex;
  private long notBefore = Progress.NEVER;
  private List<Member> quick = List.of();
  private long quickAfter = -1;
  private long outdoneIn;
  private long relieveAt;
  /** Servers that were asked to lead instead of this one, and have not taken over. */
  private final Set<String> asked = new HashSet<>();

  public LeaderPreference(Replica replica) {
    this.replica = replica;
  }

  /**
   * The voter that can take over best: it could answer soonest, has all committed entries if any has, and the highest
   * priority.
   */
  Optional<String> best(Leadership leader) {
    return best(leader, List.of());
  }

  private Optional<String> best(Leadership leader, Collection<String> except) {
    return candidates(leader).filter(member -> !except.contains(member.id()))
      .max(Comparator.<Member, Boolean>comparing(member -> leader.keepsUp(member.id()))
        .thenComparing(member -> farBehind(member.id(), leader) ? -delay(member.id(), leader) : 0)
        .thenComparing(member -> leader.matchIndex(member.id()) >= replica.commitIndex())
        .thenComparing(Member::priority).thenComparing(member -> leader.matchIndex(member.id())))
      .map(Member::id);
  }

  /** How many milliseconds a member needs to apply its log. */
  static long delay(String id, Leadership leader) {
    return leader.progress(id).map(Progress::applyDelay).orElse(0L);
  }

  boolean farBehind(String id, Leadership leader) {
    return delay(id, leader) > replica.options().getMaxElectionTimeout();
  }

  /**
   * A voter that would answer much sooner than this server, which is far behind in applying. It must have been so for a
   * while: a burst reaches the leader first, and if all are slow, a change of leader only adds to the delay.
   */
  private Optional<String> abler(Leadership leader) {
    Optional<String> abler = !replica.applied().farBehind() ? Optional.empty() : best(leader)
      .filter(id -> leader.keepsUp(id) && delay(id, leader) < replica.applied().delay() / MUCH_SOONER);
    if (abler.isEmpty() || outdoneIn != replica.term()) {
      outdoneIn = abler.isEmpty() ? 0 : replica.term();
      relieveAt = replica.now() + replica.options().getMinElectionTimeout();
    }
    // no pause between attempts: behind a full link, the voter catches up only while no commands are added
    return replica.now() < relieveAt ? Optional.empty() : abler;
  }

  private Stream<Member> candidates(Leadership leader) {
    return replica.configuration().members().stream().filter(member -> member.role() == MemberRole.VOTER
      && !member.id().equals(replica.selfId()) && leader.heardRecently(member.id()));
  }

  /** The server that should take over now, without an operator's request. Called at every tick of a leader. */
  Optional<String> preferred(Leadership leader) {
    if (replica.options().isWitness()) {
      return inTurn(leader);
    }
    if (replica.applied().unavailable()) {
      return healthy(leader);
    }
    Optional<String> quicker = quicker(leader).or(() -> abler(leader));
    if (quicker.isPresent()) {
      return quicker;
    }
    sample(leader);
    long levelFor = replica.options().getMaxElectionTimeout();
    Optional<String> preferred = replica.now() < notBefore ? Optional.empty() : candidates(leader)
      .filter(member -> replica.now() - levelSince.getOrDefault(member.id(), replica.now()) >= levelFor)
      .max(Comparator.comparing(Member::priority)).map(Member::id);
    if (preferred.isPresent()) {
      notBefore = replica.now() + PATIENCE * replica.options().getMaxElectionTimeout();
    }
    return preferred;
  }

  /**
   * A voter that has stored, in half the time, what this server's disk still has not stored. If all disks are slow from
   * time to time, there is none: otherwise leadership would move in circles, and nothing else would get done. For the
   * same reason, a new leader does not hand over for a while.
   */
  private Optional<String> quicker(Leadership leader) {
    long slow = replica.options().getMinElectionTimeout();
    long durable = replica.log().durableIndex();
    if (quickAfter != durable && replica.diskSilentFor(slow / 2)) {
      quickAfter = durable;
      quick = candidates(leader).filter(member -> leader.matchIndex(member.id()) > durable)
        .filter(member -> !farBehind(member.id(), leader)).toList();
    }
    return replica.diskSilentFor(slow) && leader.hasLedFor(SETTLED * replica.options().getMaxElectionTimeout())
      ? quick.stream().max(Comparator.comparing(Member::priority)).map(Member::id) : Optional.empty();
  }

  /**
   * A witness asks one voter after the other, since the best one may be unable to lead. It pauses after each round,
   * because members cannot change during a transfer, and the only possible successor may be waiting to be admitted.
   */
  private Optional<String> inTurn(Leadership leader) {
    if (term != replica.term()) {
      term = replica.term();
      asked.clear();
    }
    Optional<String> next = replica.now() < notBefore ? Optional.empty() : best(leader, asked);
    next.ifPresent(asked::add);
    if (next.isEmpty() && !asked.isEmpty()) {
      asked.clear();
      notBefore = replica.now() + replica.options().getMinElectionTimeout();
    }
    return next;
  }

  /** Asks each server once, and again after a while: it may run a version by then that can apply the entry. */
  private Optional<String> healthy(Leadership leader) {
    if (term != replica.term() || replica.now() >= notBefore) {
      term = replica.term();
      notBefore = replica.now() + PATIENCE * replica.options().getMaxElectionTimeout();
      asked.clear();
    }
    asked.removeIf(id -> !leader.heardRecently(id));
    Optional<String> next = best(leader, asked);
    next.ifPresent(asked::add);
    return next;
  }

  /** True if another server may be alive that could lead instead of this one and was not asked yet. */
  public boolean mayBeRelieved(Leadership leader) {
    return term != replica.term() || replica.configuration().members().stream().anyMatch(member ->
      member.role() == MemberRole.VOTER && !member.id().equals(replica.selfId()) && leader.mayBeAlive(member.id())
        && !asked.contains(member.id()));
  }

  /** Records which voters have all entries that were in the log one heartbeat ago: under load, none has all of now. */
  private void sample(Leadership leader) {
    if (term != replica.term()) {
      term = replica.term();
      notBefore = Progress.NEVER;
      levelSince.clear();
      sampledLastIndex = replica.log().lastIndex();
      sampledAt = replica.now();
    } else if (replica.now() - sampledAt >= replica.options().getHeartbeatInterval()) {
      int own = replica.configuration().member(replica.selfId()).map(Member::priority).orElse(0);
      Map<String, Long> before = new TreeMap<>(levelSince);
      levelSince.clear();
      candidates(leader).filter(member -> member.priority() > own)
        .filter(member -> leader.matchIndex(member.id()) >= sampledLastIndex)
        .filter(member -> delay(member.id(), leader) <= replica.options().getMinElectionTimeout())
        .forEach(member -> levelSince.put(member.id(), before.getOrDefault(member.id(), replica.now())));
      sampledLastIndex = replica.log().lastIndex();
      sampledAt = replica.now();
    }
  }
}
