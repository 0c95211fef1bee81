package io.rafty.vertx.internal.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.internal.protocol.raft.Quorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Spreads the voters across zones. Used by both {@link Promotion} and {@link Seats}. */
final class ZoneAwareVoters {

  private static final int MIN_VOTERS = 3;

  /** The minimum number of voters that can lead, provided that enough servers can. */
  private static final int MIN_VOTERS_WITH_STATE = 2;

  private ZoneAwareVoters() {
  }

  /**
   * The largest set of voters that keeps a majority after the loss of any one zone. A server without a zone counts as a
   * zone of its own.
   *
   * @param bestFirst the servers that can vote now, in order of preference
   * @param most the number of voters that would be chosen if zones were ignored. If fewer voters are chosen, their
   *   number is odd
   * @return empty if zones must be ignored: no server has a zone, there are too few zones, or the state would depend on
   *   a single voter
   */
  static Optional<List<Member>> spread(List<Member> bestFirst, int most) {
    if (bestFirst.stream().allMatch(member -> member.zone().isEmpty())) {
      return Optional.empty();
    }
    long leaders = Math.min(MIN_VOTERS_WITH_STATE, withState(bestFirst));
    for (int count = most; count >= MIN_VOTERS; count -= 1 + count % 2) {
      List<Member> chosen = choose(bestFirst, count);
      if (withState(chosen) < leaders) {
        chosen = choose(witnessesLast(bestFirst), count);
      }
      if (chosen.size() == count && withState(chosen) >= leaders) {
        return Optional.of(chosen);
      }
    }
    return Optional.empty();
  }

  private static long withState(List<Member> members) {
    return members.stream().filter(member -> !member.role().witnesses()).count();
  }

  /** Moves the witnesses to the end of the list. The first member is the leader, and stays first. */
  private static List<Member> witnessesLast(List<Member> bestFirst) {
    return Stream.concat(bestFirst.stream().limit(1),
      bestFirst.stream().skip(1).sorted(Comparator.comparing(member -> member.role().witnesses()))).toList();
  }

  private static List<Member> choose(List<Member> bestFirst, int count) {
    List<Member> chosen = new ArrayList<>();
    for (Member member : bestFirst) {
      long beside = chosen.stream().filter(other -> !other.zone().isEmpty() && other.zone().equals(member.zone()))
        .count();
      if (chosen.size() < count && beside < count - Quorum.majority(count)) {
        chosen.add(member);
      }
    }
    return chosen;
  }
}
