package io.rafty.vertx.groups;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Which groups a server can spare for one that leads fewer. The leader of each still decides whether it hands over.
 *
 * <p>A group moves only to a server that leads at least two fewer, so each move brings the counts closer, and the moves
 * end. A group that comes back for another reason, such as a slow disk there, is offered after ever longer pauses.
 */
final class LeaderBalancer {

  /** The most groups that move to one server in one round: requests wait for a moment in each. */
  static final int MAX_MOVES_PER_ROUND = 4;

  /** A leader stays for so many election timeouts. A server that restarts needs some time for all its groups. */
  static final int MIN_TENURE_TIMEOUTS = 5;

  /** The first pause before a group is offered to the same server again, in election timeouts. */
  static final int FIRST_BACKOFF_TIMEOUTS = 20;

  private static final int MAX_BACKOFF_DOUBLINGS = 12;

  private record LeaderTenure(long term, long since) {
  }

  private record Move(String group, String server) {
  }

  private record Offers(int count, long next) {
  }

  private final long timeout;
  private final Map<String, LeaderTenure> led = new HashMap<>();
  private final Map<Move, Offers> offers = new HashMap<>();

  /** When each group was offered that may be on its way. */
  private final Map<String, Long> moving = new HashMap<>();

  LeaderBalancer(long electionTimeout) {
    this.timeout = electionTimeout;
  }

  /** This server leads these groups now, in these terms. */
  void leads(long now, Map<String, Long> terms) {
    led.entrySet().removeIf(each -> !Long.valueOf(each.getValue().term()).equals(terms.get(each.getKey())));
    terms.forEach((group, term) -> led.putIfAbsent(group, new LeaderTenure(term, now)));
    moving.entrySet().removeIf(each -> now - each.getValue() > timeout || !led.containsKey(each.getKey()));
  }

  /** A server was away, so it has not handed its groups back for a reason that lasts. */
  void forget(String server) {
    offers.keySet().removeIf(way -> way.server().equals(server));
  }

  /** A group is no longer deployed. */
  void forgetGroup(String group) {
    offers.keySet().removeIf(way -> way.group().equals(group));
  }

  /**
   * The groups to offer to a server now, those with the oldest leaders first.
   *
   * @param theirs  how many it leads
   * @param servers how many servers there are: all others may be making offers to it as well
   * @param canLead whether it may lead a group instead of this server
   */
  List<String> spare(long now, String server, int theirs, int servers, Predicate<String> canLead) {
    int surplus = led.size() - moving.size() - theirs;
    if (surplus < 2) {
      return List.of();
    }
    List<String> groups = new ArrayList<>();
    led.entrySet().stream()
      .filter(each -> now - each.getValue().since() >= MIN_TENURE_TIMEOUTS * timeout
        && !moving.containsKey(each.getKey())
        && now >= offersOf(each.getKey(), server).next() && canLead.test(each.getKey()))
      .sorted(Comparator.comparingInt((Map.Entry<String, LeaderTenure> each) -> offersOf(each.getKey(), server).count())
        .thenComparingLong(each -> each.getValue().since()).thenComparing(Map.Entry::getKey))
      .limit(Math.max(1, Math.min(MAX_MOVES_PER_ROUND, surplus / Math.max(2, servers))))
      .forEach(each -> groups.add(each.getKey()));
    for (String group : groups) {
      int count = offersOf(group, server).count();
      offers.put(new Move(group, server),
        new Offers(count + 1, now + ((FIRST_BACKOFF_TIMEOUTS * timeout) << Math.min(count, MAX_BACKOFF_DOUBLINGS))));
      moving.put(group, now);
    }
    return groups;
  }

  private Offers offersOf(String group, String server) {
    return offers.getOrDefault(new Move(group, server), new Offers(0, Long.MIN_VALUE));
  }
}
