package io.rafty.vertx.shared;

import java.util.Optional;

/**
 * A change of one entry of a {@link RaftMap}.
 *
 * @param kind     what happened to the entry
 * @param key      the key of the entry
 * @param value    the new value; empty if the entry is gone
 * @param revision the number of the change: larger than that of every change before, in all maps of the cluster
 */
public record MapChange<K, V>(Kind kind, K key, Optional<V> value, long revision) {

  /** What happened to an entry. */
  public enum Kind {
    // snapshots contain the ordinals, so the order must stay
    /** It was added or replaced. */
    PUT,
    /** It was removed. */
    REMOVED,
    /** Its time to live is over, or its server has not renewed the lease. */
    EXPIRED
  }
}
