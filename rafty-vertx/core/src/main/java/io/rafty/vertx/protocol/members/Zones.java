package io.rafty.vertx.protocol.members;

import io.rafty.vertx.Member;
import io.rafty.vertx.quorum.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The part that zones have in the choice of voters, for {@link Promotion} and {@link Seats} alike. */
final class Zones {

  private static final int FEWEST = 3;

  private Zones() {
  }

  /**
   * The most voters of which the loss of any zone leaves a majority. A server that names no zone is one of its own.
   *
   * @param bestFirst the servers that can vote now, by their claim to it
   * @param most      how many would vote without zones. If it takes fewer, their number is odd
   * @return empty if no server names a zone, or if they are in too few: zones then have no say
   */
  static Optional<List<Member>> spread(List<Member> bestFirst, int most) {
    if (bestFirst.stream().allMatch(member -> member.zone().isEmpty())) {
      return Optional.empty();
    }
    for (int count = most; count >= FEWEST; count -= 1 + count % 2) {
      List<Member> chosen = choose(bestFirst, count);
      if (chosen.size() == count) {
        return Optional.of(chosen);
      }
    }
    return Optional.empty();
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
