package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.internal.memory.ObjectSizes;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The content of a map, a set or an index: a B+ tree that behaves like a {@code TreeMap}. A search in a large
 * {@code TreeMap} misses the CPU's cache at dozens of entries and keys. This tree reads a few arrays of
 * {@link KeyRanks ranks} instead, and takes about half of the heap.
 *
 * <p>Each operation first compares keys to find a <em>position</em>, which is the number of entries before a key, and
 * then uses only that position. So a comparison that throws changes nothing. An inconsistent comparison can misplace or
 * miss a key, but cannot damage the tree.
 */
final class BTreeMap extends BTreeView {

  /** The heap of an empty tree. */
  static final long EMPTY_BYTES = ObjectSizes.object(4, 8);
  /** The heap of a leaf without its slots. */
  static final long LEAF_BYTES = ObjectSizes.object(3, 4) + ObjectSizes.array(0);

  /** A tree with fewer entries has no ranks, because most nested collections are tiny and must take little heap. */
  private static final int MIN_SIZE_FOR_RANKS = 8;

  private record Slot(BTreeNode leaf, int index) {
  }

  private final @Nullable Comparator<Object> order;
  private BTreeNode root = BTreeNode.EMPTY;
  private int size;
  /** Counts insertions and removals, so that iterators can detect them. */
  private int changes;

  /** Creates an empty tree. If {@code order} is null, the keys have their natural order. */
  BTreeMap(@Nullable Comparator<Object> order) {
    this.order = order;
  }

  /**
   * The average heap of an entry, without its key and value. Branches and spare slots add about a third to a slot. The
   * result ignores the shape of the tree, so that servers with the same state have the same estimate.
   */
  static long entryBytes(Object key) {
    return (2L * ObjectSizes.REFERENCE + (KeyRanks.supports(key) ? Long.BYTES : 0)) * 4 / 3;
  }

  @Override
  BTreeMap tree() {
    return this;
  }

  @Override
  Bounds bounds() {
    return Bounds.NONE;
  }

  @Override
  public @Nullable Comparator<Object> comparator() {
    return order;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean isEmpty() {
    return size == 0;
  }

  // Access by key

  @Override
  public @Nullable Object getOrDefault(Object key, @Nullable Object otherwise) {
    boolean byRank = isComparableByRank(Objects.requireNonNull(key));
    long rank = byRank ? KeyRanks.of(key) : 0;
    BTreeNode node = root;
    while (node.isBranch()) {
      node = node.child(childSlot(search(node, key, byRank, rank)));
    }
    int slot = search(node, key, byRank, rank);
    return slot < 0 ? otherwise : node.value(slot);
  }

  @Override
  public @Nullable Object put(Object key, @Nullable Object value) {
    int position = positionOf(key);
    if (position >= 0) {
      return replaceAt(position, value);
    }
    insertAt(-position - 1, key, value);
    return null;
  }

  @Override
  public @Nullable Object remove(Object key) {
    int position = positionOf(Objects.requireNonNull(key));
    if (position < 0) {
      return null;
    }
    Object old = entryAt(position).getValue();
    removeAt(position);
    return old;
  }

  /** Returns the position of a key. For a missing key, the result is negative, as for {@code Arrays.binarySearch}. */
  int positionOf(Object key) {
    boolean byRank = isComparableByRank(key);
    long rank = byRank ? KeyRanks.of(key) : 0;
    BTreeNode node = root;
    int before = 0;
    while (node.isBranch()) {
      int slot = childSlot(search(node, key, byRank, rank));
      before += node.countBefore(slot);
      node = node.child(slot);
    }
    int slot = search(node, key, byRank, rank);
    return slot < 0 ? slot - before : slot + before;
  }

  /**
   * True if the key can be compared by its rank. A key of another class is compared directly, so that the comparison
   * fails as it does in a {@code TreeMap}.
   */
  private boolean isComparableByRank(Object key) {
    return root.hasRanks() && key.getClass() == root.key(0).getClass();
  }

  /** Like {@code Arrays.binarySearch}. If {@code byRank}, it compares only the keys that have the same rank. */
  private int search(BTreeNode node, Object key, boolean byRank, long rank) {
    int low = 0;
    int high = node.size() - 1;
    if (byRank) {
      low = node.firstSlotFrom(rank);
      high = low - 1;
      while (high + 1 < node.size() && node.rank(high + 1) == rank) {
        high++;
      }
      if (low == high && KeyRanks.isExact(key)) {
        return low;
      }
    }
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int sign = compare(key, node.key(middle));
      if (sign == 0) {
        return middle;
      } else if (sign > 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /**
   * Converts the result of a search in a branch to the slot of the child to descend into. That is the last child that
   * does not begin after the key, or the first child if all children begin after the key.
   */
  private static int childSlot(int found) {
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  @SuppressWarnings("unchecked") // keys without a comparator are comparable
  int compare(Object one, Object other) {
    return order == null ? ((Comparable<Object>) one).compareTo(other) : order.compare(one, other);
  }

  // Access by position

  private Slot slotAt(int position) {
    BTreeNode node = root;
    int offset = Objects.checkIndex(position, size);
    while (node.isBranch()) {
      int slot = 0;
      while (offset >= node.count(slot)) {
        offset -= node.count(slot++);
      }
      node = node.child(slot);
    }
    return new Slot(node, offset);
  }

  Entry<Object, @Nullable Object> entryAt(int position) {
    Slot slot = slotAt(position);
    return new SimpleImmutableEntry<>(slot.leaf.key(slot.index), slot.leaf.value(slot.index));
  }

  /** Replaces the value at a position, and returns the previous value. Iterators stay valid. */
  @Nullable Object replaceAt(int position, @Nullable Object value) {
    Slot slot = slotAt(position);
    Object old = slot.leaf.value(slot.index);
    slot.leaf.setValue(slot.index, value);
    return old;
  }

  /** Inserts a missing key at the position that {@link #positionOf} has found for it. */
  void insertAt(int position, Object key, @Nullable Object value) {
    if (size == 0) {
      // the search has not compared the key, which may be null or of the wrong class
      compare(key, key);
      root = BTreeNode.newLeaf();
    } else if (size == MIN_SIZE_FOR_RANKS - 1 && !root.isBranch() && order == null && KeyRanks.supports(key)) {
      root.addRanks();
    } else if (root.size() == BTreeNode.MAX_SIZE) {
      root = root.newParent();
    }
    changes++;
    root.insert(position, key, value, root.hasRanks() ? KeyRanks.of(key) : 0, position == size);
    size++;
  }

  void removeAt(int position) {
    changes++;
    if (size == 1) {
      root = BTreeNode.EMPTY;
      size = 0;
      return;
    }
    root.remove(position);
    size--;
    while (root.isBranch() && root.size() == 1) {
      root = root.child(0);
    }
    if (size < MIN_SIZE_FOR_RANKS && !root.isBranch()) {
      root.dropRanks();
    }
  }

  /** Iterates over the positions from {@code start} to before {@code end}, without comparing keys. */
  Iterator<Entry<Object, @Nullable Object>> iterator(int start, int end, boolean descending) {
    return new EntryIterator(descending ? end - 1 : start, end - start, descending ? -1 : 1);
  }

  private final class EntryIterator implements Iterator<Entry<Object, @Nullable Object>> {

    private final int step;
    private int position;
    private int remaining;
    /** The leaf and the index of the next entry. If the index is outside the leaf, they must be found again. */
    private BTreeNode leaf = BTreeNode.EMPTY;
    private int index;
    private boolean mayRemove;
    private int expectedChanges = changes;

    private EntryIterator(int position, int remaining, int step) {
      this.position = position;
      this.remaining = remaining;
      this.step = step;
    }

    @Override
    public boolean hasNext() {
      return remaining > 0;
    }

    @Override
    public Entry<Object, @Nullable Object> next() {
      if (remaining <= 0) {
        throw new NoSuchElementException();
      }
      requireUnchanged();
      if (index < 0 || index >= leaf.size()) {
        Slot slot = slotAt(position);
        leaf = slot.leaf;
        index = slot.index;
      }
      Entry<Object, @Nullable Object> entry = new SimpleImmutableEntry<>(leaf.key(index), leaf.value(index));
      index += step;
      position += step;
      remaining--;
      mayRemove = true;
      return entry;
    }

    @Override
    public void remove() {
      if (!mayRemove) {
        throw new IllegalStateException("call next() before remove()");
      }
      requireUnchanged();
      removeAt(position - step);
      position -= step > 0 ? 1 : 0;
      leaf = BTreeNode.EMPTY;
      mayRemove = false;
      expectedChanges = changes;
    }

    private void requireUnchanged() {
      if (expectedChanges != changes) {
        throw new ConcurrentModificationException();
      }
    }
  }
}
