package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.quorum.Quorum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The part that zones have in the choice of voters, for {@link Promotion} and {@link Seats} alike. */
final class ZoneAwareVoters {

  private static final int MIN_VOTERS = 3;

  /** So many voters must be able to lead, if so many servers are. */
  private static final int MIN_VOTERS_WITH_STATE = 2;

  private ZoneAwareVoters() {
  }

  /**
   * The most voters of which the loss of any zone leaves a majority. A server that names no zone is one of its own.
   *
   * @param bestFirst the servers that can vote now, by their claim to it
   * @param most      how many would vote without zones. If it takes fewer, their number is odd
   * @return empty if no server names a zone, if they are in too few, or if the state would depend on one voter: zones
   *     then have no say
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

  /** The first one leads, and stays the first. */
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
