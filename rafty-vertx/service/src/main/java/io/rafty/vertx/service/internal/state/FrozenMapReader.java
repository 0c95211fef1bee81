package io.rafty.vertx.service.internal.state;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a sorted map as it was when this object was created, while the map changes. A write to a key that has not been
 * read yet first saves the old entry, so the memory grows with the writes and not with the map.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class FrozenMapReader<K, V> {

  private final NavigableMap<K, V> map;
  /**
   * The original entries of the keys that were written before they were read. The value is empty if the map did not
   * have the key.
   */
  private final TreeMap<K, Optional<Map.Entry<K, V>>> saved;
  private @Nullable K position;
  private @Nullable Iterator<Map.Entry<K, V>> iterator;
  private Map.@Nullable Entry<K, V> ahead;
  private boolean ended;

  public FrozenMapReader(NavigableMap<K, V> map) {
    this.map = map;
    this.saved = new TreeMap<>(map.comparator());
  }

  @SuppressWarnings("unchecked") // without a comparator, the map itself requires its keys to be Comparable
  private int compare(K one, K other) {
    Comparator<? super K> order = map.comparator();
    return order == null ? ((Comparable<K>) one).compareTo(other) : order.compare(one, other);
  }

  /** Must be called before the key is added, replaced or removed. Other maps are ignored. */
  @SuppressWarnings("ReferenceEquality")
  public void beforeWrite(NavigableMap<K, V> written, K key) {
    if (written != map || ended) {
      return;
    }
    iterator = null;
    ahead = null;
    if ((position == null || compare(key, position) > 0) && !saved.containsKey(key)) {
      saved.put(key, Optional.ofNullable(map.floorEntry(key)).filter(entry -> compare(entry.getKey(), key) == 0));
    }
  }

  /** The next entry, which is valid until the next write; null at the end. */
  public Map.@Nullable Entry<K, V> next() {
    while (!ended) {
      if (iterator == null) {
        iterator = (position == null ? map : map.tailMap(position, false)).entrySet().iterator();
      }
      Map.Entry<K, V> current = ahead == null && iterator.hasNext() ? iterator.next() : ahead;
      ahead = null;
      if (saved.isEmpty() || (current != null && compare(current.getKey(), saved.firstKey()) < 0)) {
        ended = current == null;
        position = current == null ? null : current.getKey();
        return current;
      }
      Map.Entry<K, Optional<Map.Entry<K, V>>> old = saved.pollFirstEntry();
      position = old.getKey();
      ahead = current != null && compare(current.getKey(), old.getKey()) > 0 ? current : null;
      if (old.getValue().isPresent()) {
        return old.getValue().get();
      }
    }
    return null;
  }
}
