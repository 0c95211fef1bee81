package io.rafty.vertx.internal.groups;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Chooses the groups whose leadership this server offers to a server that leads fewer groups. Each group's leader still
 * decides whether to transfer it.
 *
 * <p>A group moves only to a server that leads at least two groups fewer, so balancing converges. If a leadership keeps
 * returning, for example because the other server has a slow disk, the balancer backs off exponentially.
 */
final class LeaderBalancer {

  /** Limits the transfers to one server per round, because each transfer briefly delays requests. */
  static final int MAX_MOVES_PER_ROUND = 4;

  /**
   * A new leader keeps its group for at least this many election timeouts, because a restarting server needs time to
   * start all its groups.
   */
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

  /** For each group whose transfer may be in progress, the time of the offer. */
  private final Map<String, Long> moving = new HashMap<>();

  LeaderBalancer(long electionTimeout) {
    this.timeout = electionTimeout;
  }

  /** Records the groups that this server currently leads, each with its term. */
  void leads(long now, Map<String, Long> terms) {
    led.entrySet().removeIf(each -> !Long.valueOf(each.getValue().term()).equals(terms.get(each.getKey())));
    terms.forEach((group, term) -> led.putIfAbsent(group, new LeaderTenure(term, now)));
    moving.entrySet().removeIf(each -> now - each.getValue() > timeout || !led.containsKey(each.getKey()));
  }

  /** Resets the backoff for a server that was unreachable, since that explains why its leaderships came back. */
  void forget(String server) {
    offers.keySet().removeIf(move -> move.server().equals(server));
  }

  /** Forgets the offers of a group that is no longer deployed. */
  void forgetGroup(String group) {
    offers.keySet().removeIf(move -> move.group().equals(group));
  }

  /**
   * The groups to offer to a server now, those with the oldest leaders first.
   *
   * @param theirs how many groups the other server leads
   * @param servers the number of servers, all of which may be making offers to the other server too
   * @param canLead whether the other server is eligible to lead a group
   */
  List<String> spare(long now, String server, int theirs, int servers, Predicate<String> canLead) {
    int surplus = led.size() - moving.size() - theirs;
    if (surplus < 2) {
      return List.of();
    }
    List<String> groups = led.entrySet().stream()
      .filter(each -> now - each.getValue().since() >= MIN_TENURE_TIMEOUTS * timeout
        && !moving.containsKey(each.getKey())
        && now >= offersOf(each.getKey(), server).next() && canLead.test(each.getKey()))
      .sorted(Comparator.comparingInt((Map.Entry<String, LeaderTenure> each) -> offersOf(each.getKey(), server).count())
        .thenComparingLong(each -> each.getValue().since()).thenComparing(Map.Entry::getKey))
      .limit(Math.max(1, Math.min(MAX_MOVES_PER_ROUND, surplus / Math.max(2, servers))))
      .map(Map.Entry::getKey).toList();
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
