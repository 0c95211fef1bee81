package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.Entry;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds most entries of the maps without a search in their tree, which misses the CPU's cache at dozens of objects.
 * Each key has two slots, and a third key with the same slots evicts one. So keys that were chosen to collide cost no
 * more than that search, and resizing needs no rehashing, because it may forget all entries.
 */
final class EntryCache {

  /**
   * With 2 to 4 slots for each entry, at least 9 of 10 lookups of existing keys are hits. The slots then take at most
   * 16 bytes for each entry, which {@link Entry#heapBytes} includes.
   */
  private static final int SLOTS_PER_ENTRY = 3;
  private static final int MIN_SLOTS = 16;
  /** Allocating an array of this length takes a few milliseconds. */
  private static final int MAX_SLOTS = 1 << 21;
  /** 2^32 divided by the golden ratio. Multiplying by it spreads a hash over the highest bits. */
  private static final int SPREAD = 0x9E3779B9;

  private final CRC32C checksum = new CRC32C();
  private @Nullable Entry[] slots = new Entry[MIN_SLOTS];

  /** Returns null if the entry is not cached, whether or not it exists. */
  @Nullable Entry get(String map, byte[] key) {
    int first = firstSlot(map, key);
    for (int slot = first; slot < first + 2; slot++) {
      Entry entry = slots[slot];
      if (entry != null && entry.compareTo(map, key) == 0) {
        return entry;
      }
    }
    return null;
  }

  /** Adds an entry that is not cached. */
  void add(Entry entry) {
    int first = firstSlot(entry.map(), entry.keyBytes());
    if (slots[first] != null) {
      slots[first + 1] = slots[first];
    }
    slots[first] = entry;
  }

  /** Must be called for each entry that leaves the tree. */
  void remove(Entry entry) {
    int first = firstSlot(entry.map(), entry.keyBytes());
    for (int slot = first; slot < first + 2; slot++) {
      if (slots[slot] == entry) {
        slots[slot] = null;
      }
    }
  }

  /** Replaces the slots by empty ones if they are a third too many or too few for this number of entries. */
  void fitTo(int entries) {
    int wanted = Math.clamp((long) entries * SLOTS_PER_ENTRY, MIN_SLOTS, MAX_SLOTS);
    if (Math.abs(slots.length - wanted) > wanted / 3) {
      slots = new Entry[wanted];
    }
  }

  private int firstSlot(String map, byte[] key) {
    checksum.reset();
    checksum.update(key);
    long hash = Integer.toUnsignedLong(((int) checksum.getValue() + map.hashCode()) * SPREAD);
    return 2 * (int) ((hash * (slots.length / 2)) >>> Integer.SIZE);
  }
}
