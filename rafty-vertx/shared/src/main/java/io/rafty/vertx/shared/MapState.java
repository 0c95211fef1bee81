package io.rafty.vertx.shared;

import java.util.Map;

/**
 * The entries of a {@link RaftMap} at one moment.
 *
 * @param revision the revision of this state: a watch from here on misses no change
 * @param entries  the entries, in the order of their keys' bytes
 */
public record MapState<K, V>(long revision, Map<K, V> entries) {
}
