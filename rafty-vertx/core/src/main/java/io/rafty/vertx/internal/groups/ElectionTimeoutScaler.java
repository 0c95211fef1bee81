package io.rafty.vertx.internal.groups;

import java.util.HashMap;
import java.util.Map;

/**
 * Computes the factor by which an overloaded server multiplies the election timeouts of its groups. Once responses take
 * longer than the timeouts, every election fails and causes more requests, so the overload would never end.
 *
 * <p>Only the delay of a response beyond the usual round trip counts: a silent server may be dead, and a distant server
 * is not congested. The smallest delay of all servers is used, so that one slow server does not slow down the others.
 */
final class ElectionTimeoutScaler {

  static final int MAX_FACTOR = 16;

  /** With fewer groups than this, elections are not the cause of an overload. */
  static final int MIN_GROUPS = 16;

  /** The factor is halved after this many consecutive rounds in which a smaller factor was sufficient. */
  static final int CALM_ROUNDS_TO_HALVE = 4;

  /** The approximate number of round trips that an election takes. */
  private static final int ROUND_TRIPS_PER_ELECTION = 4;

  private final long minElectionTimeout;
  private final Map<String, Long> usual = new HashMap<>();
  private final Map<String, Long> delays = new HashMap<>();
  private int factor = 1;
  private int calm;

  ElectionTimeoutScaler(long minElectionTimeout) {
    this.minElectionTimeout = minElectionTimeout;
  }

  void answered(String server, long millis) {
    delays.put(server, millis - usual.merge(server, Math.min(millis, minElectionTimeout / 2), Math::min));
  }

  /** Discards the last delay of a server that has stopped responding. */
  void silent(String server) {
    delays.remove(server);
  }

  /** Called once per polling round. Returns the new factor. */
  int round(int groups) {
    long delay = groups < MIN_GROUPS ? 0 : delays.values().stream().min(Long::compare).orElse(0L);
    int needed = 1;
    while (needed < MAX_FACTOR && needed * minElectionTimeout < ROUND_TRIPS_PER_ELECTION * delay) {
      needed *= 2;
    }
    calm = needed < factor ? calm + 1 : 0;
    if (calm == CALM_ROUNDS_TO_HALVE) {
      calm = 0;
      factor /= 2;
    }
    factor = Math.max(factor, needed);
    return factor;
  }
}
