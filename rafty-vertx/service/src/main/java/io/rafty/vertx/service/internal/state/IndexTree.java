package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.internal.memory.ObjectSizes;
import io.rafty.vertx.service.internal.json.KeyOrder;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The content of an index: for each of its keys, the primary keys of the entries. It remembers the keys of each entry,
 * so that removing an entry does not depend on the application's function.
 */
final class IndexTree {

  static final Object[] NO_KEYS = {};

  private static final long BUCKET = BTreeMap.EMPTY_BYTES + BTreeMap.LEAF_BYTES;

  /** The index keys of an entry that has more than one key. */
  @SuppressWarnings("ArrayRecordComponent") // the record is never compared
  private record Several(Object[] keys) {
  }

  private final IndexKeys keys;
  private final KeyOrder primaryOrder;
  /**
   * Maps each index key to a primary key. If several entries share the index key, the value is a bucket instead, which
   * is a tree of their primary keys.
   */
  private BTreeMap entriesByKey;
  /** Maps each primary key to its index key, or to {@link Several} if the entry has more than one index key. */
  private final BTreeMap keysByEntry;
  /** The index keys that several entries share; null unless the index is unique. */
  private final @Nullable NavigableSet<Object> duplicates;
  private long bytes;

  IndexTree(IndexKeys keys, KeyOrder primaryOrder, boolean unique) {
    this.keys = keys;
    this.primaryOrder = primaryOrder;
    this.entriesByKey = new BTreeMap(keys);
    this.keysByEntry = new BTreeMap(primaryOrder.comparator());
    this.duplicates = unique ? new TreeSet<>(keys) : null;
  }

  long bytes() {
    return bytes;
  }

  /** The keys of an entry, in their order. */
  Object[] keysOf(Object primary) {
    Object known = keysByEntry.get(primary);
    return known == null ? NO_KEYS : known instanceof Several several ? several.keys : new Object[] {known};
  }

  /** Replaces the index keys of an entry, and returns its previous keys. The new keys must be distinct and sorted. */
  Object[] put(Object primary, Object[] next) {
    Object[] old = keysOf(primary);
    if (Arrays.equals(old, next, keys)) {
      return old;
    }
    for (Object key : old) {
      if (Arrays.binarySearch(next, key, keys) < 0) {
        remove(key, primary);
      }
    }
    for (int i = 0; i < next.length; i++) {
      int kept = Arrays.binarySearch(old, next[i], keys);
      next[i] = kept >= 0 ? old[kept] : add(next[i], primary);
    }
    if (next.length == 0) {
      keysByEntry.remove(primary);
    } else {
      keysByEntry.put(primary, next.length == 1 ? next[0] : new Several(next));
    }
    bytes += bytesOfKeys(primary, next.length) - bytesOfKeys(primary, old.length);
    return old;
  }

  /**
   * Removes an entry after a failed comparison has interrupted {@link #put}. It scans the whole index, because it must
   * not compare index keys.
   */
  void purge(Object primary) {
    bytes -= bytesOfKeys(primary, keysOf(primary).length);
    keysByEntry.remove(primary);
    Set<Object> noLongerShared = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int position = entriesByKey.size() - 1; position >= 0; position--) {
      Map.Entry<Object, @Nullable Object> entry = entriesByKey.entryAt(position);
      Object primaries = Objects.requireNonNull(entry.getValue());
      if ((primaries instanceof BTreeMap || primaryOrder.compare(primaries, primary) == 0)
        && removeAt(position, primary)) {
        noLongerShared.add(entry.getKey());
      }
    }
    if (duplicates != null) {
      duplicates.removeIf(noLongerShared::contains);
    }
  }

  private static long bytesOfKeys(Object primary, int count) {
    return count == 0 ? 0 : BTreeMap.entryBytes(primary)
      + (count == 1 ? 0 : ObjectSizes.object(1, 0) + ObjectSizes.array((long) count * ObjectSizes.REFERENCE));
  }

  /**
   * Adds an entry under an index key. Returns the instance of that key which is stored in the tree, so that all entries
   * can share it.
   */
  private Object add(Object key, Object primary) {
    if (entriesByKey.isEmpty()) {
      // the class of the keys is known now, and a tree is faster if it knows that they have their natural order
      entriesByKey = new BTreeMap(keys.treeOrder());
    }
    int position = entriesByKey.positionOf(key);
    if (position < 0) {
      entriesByKey.insertAt(-position - 1, key, primary);
      bytes += BTreeMap.entryBytes(key) + keys.bytes(key);
      return key;
    }
    Map.Entry<Object, @Nullable Object> present = entriesByKey.entryAt(position);
    if (present.getValue() instanceof BTreeMap bucket) {
      bucket.put(primary, StoredMap.PRESENT);
      bytes += BTreeMap.entryBytes(primary);
      return present.getKey();
    }
    BTreeMap bucket = new BTreeMap(primaryOrder.comparator());
    bucket.put(Objects.requireNonNull(present.getValue()), StoredMap.PRESENT);
    bucket.put(primary, StoredMap.PRESENT);
    entriesByKey.replaceAt(position, bucket);
    bytes += BUCKET + 2 * BTreeMap.entryBytes(primary);
    if (duplicates != null) {
      duplicates.add(present.getKey());
    }
    return present.getKey();
  }

  private void remove(Object key, Object primary) {
    int position = entriesByKey.positionOf(key);
    // only an inconsistent compareTo can miss the key
    if (position >= 0 && removeAt(position, primary) && duplicates != null) {
      duplicates.remove(key);
    }
  }

  /** Removes an entry from the index key at a position. Returns true if that leaves the key with a single entry. */
  private boolean removeAt(int position, Object primary) {
    Map.Entry<Object, @Nullable Object> entry = entriesByKey.entryAt(position);
    if (!(entry.getValue() instanceof BTreeMap bucket)) {
      entriesByKey.removeAt(position);
      bytes -= BTreeMap.entryBytes(entry.getKey()) + keys.bytes(entry.getKey());
      return false;
    } else if (bucket.remove(primary) == null) {
      return false;
    } else if (bucket.size() > 1) {
      bytes -= BTreeMap.entryBytes(primary);
      return false;
    }
    entriesByKey.replaceAt(position, bucket.firstKey());
    bytes -= BUCKET + 2 * BTreeMap.entryBytes(primary);
    return true;
  }

  /** Maps each index key to its primary keys, in a form that can be passed to {@link #size} and {@link #next}. */
  NavigableMap<Object, Object> entries() {
    return entriesByKey;
  }

  /** The keys that several entries have, if the index is unique. */
  NavigableSet<Object> duplicates() {
    return duplicates == null ? Collections.emptyNavigableSet() : duplicates;
  }

  /** The primary keys of the entries that share a key. */
  Set<Object> entriesWith(Object duplicate) {
    return ((BTreeMap) Objects.requireNonNull(entriesByKey.get(duplicate))).keySet();
  }

  static int size(Object primaries) {
    return primaries instanceof BTreeMap bucket ? bucket.size() : 1;
  }

  /**
   * Returns the primary key that follows {@code after}, or the first primary key if {@code after} is null. Returns null
   * at the end.
   */
  @Nullable Object next(Object primaries, @Nullable Object after, boolean descending) {
    if (primaries instanceof BTreeMap bucket) {
      return after == null ? (descending ? bucket.lastKey() : bucket.firstKey())
        : descending ? bucket.lowerKey(after) : bucket.higherKey(after);
    }
    return after == null || (descending ? primaryOrder.compare(primaries, after) < 0
      : primaryOrder.compare(primaries, after) > 0) ? primaries : null;
  }
}
