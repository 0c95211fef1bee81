package io.rafty.vertx.groups;

import java.util.HashMap;
import java.util.Map;

/**
 * By which factor the groups of an overloaded server stretch their election timeouts. Once answers take longer than
 * these, every election fails and causes more questions, so the overload would never end.
 *
 * <p>Only answers count, and only the time by which they are later than usual: silence may be death, and a far server
 * is no congestion. Of several servers the quickest counts, so that one slow server slows no other down.
 */
final class ElectionTimeoutScaler {

  static final int MAX_FACTOR = 16;

  /** So few groups are not the cause of an overload. */
  static final int MIN_GROUPS = 16;

  /** The factor is halved after so many rounds in which less would have done. */
  static final int CALM_ROUNDS_TO_HALVE = 4;

  /** An election takes about so many round trips. */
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

  /** The last delay of that server says nothing any more. */
  void silent(String server) {
    delays.remove(server);
  }

  /** Called once a round. Returns the factor from now on. */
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
