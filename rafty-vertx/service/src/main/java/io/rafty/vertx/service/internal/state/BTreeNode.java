package io.rafty.vertx.service.internal.state;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link BTreeMap}. A slot of a leaf has a key and its value. A slot of a branch has a child, the first key
 * below that child, and the number of entries below it. So a branch never keeps a key that has been removed.
 *
 * <p>Entries are inserted and removed by their position, so no change compares keys. A handler can overflow the stack
 * or the heap at any call or allocation. Each change therefore makes its calls and allocations first, and then only
 * assigns variables, so the tree is valid wherever it is interrupted.
 */
final class BTreeNode {

  /**
   * The maximum number of slots in a node. A larger node makes the tree flatter, but each insertion moves half of a
   * leaf.
   */
  static final int MAX_SIZE = 64;
  /** The root of all empty trees. It is never changed. */
  static final BTreeNode EMPTY = new BTreeNode(0, false, false);

  /** A removal from a node of at most this size tries to merge the node with a neighbor. */
  private static final int SMALL_SIZE = MAX_SIZE / 4;
  /**
   * The maximum size of a merged node. It leaves some room, so that the next insertions do not split the node again.
   */
  private static final int MAX_MERGED_SIZE = MAX_SIZE * 3 / 4;

  /** The key of each slot, followed by its value or child. */
  private @Nullable Object[] items;
  /** The {@link KeyRanks rank} of each key. Either all nodes of a tree have ranks, or none has. */
  private long @Nullable [] ranks;
  /** The number of entries below each child; null in a leaf. */
  private int @Nullable [] counts;
  private int size;

  private BTreeNode(int capacity, boolean hasRanks, boolean isBranch) {
    items = new Object[2 * capacity];
    ranks = hasRanks ? new long[capacity] : null;
    counts = isBranch ? new int[capacity] : null;
  }

  static BTreeNode newLeaf() {
    return new BTreeNode(1, false, false);
  }

  /** Returns a new branch whose only child is this node. */
  BTreeNode newParent() {
    BTreeNode parent = new BTreeNode(2, ranks != null, true);
    parent.addSlot(0, key(0), this, rank(0), countBefore(size));
    return parent;
  }

  /** The number of slots. */
  int size() {
    return size;
  }

  boolean isBranch() {
    return counts != null;
  }

  @SuppressWarnings("NullAway") // a slot in use has a key
  Object key(int slot) {
    return items[2 * slot];
  }

  @Nullable Object value(int slot) {
    return items[2 * slot + 1];
  }

  void setValue(int slot, @Nullable Object value) {
    items[2 * slot + 1] = value;
  }

  BTreeNode child(int slot) {
    return (BTreeNode) Objects.requireNonNull(value(slot));
  }

  /** The number of entries in or below a slot. */
  int count(int slot) {
    return counts == null ? 1 : counts[slot];
  }

  /** The number of entries in or below all earlier slots. */
  int countBefore(int slot) {
    if (counts == null) {
      return slot;
    }
    int sum = 0;
    for (int i = 0; i < slot; i++) {
      sum += counts[i];
    }
    return sum;
  }

  boolean hasRanks() {
    return ranks != null;
  }

  /** Returns 0 if the node has no ranks. */
  long rank(int slot) {
    return ranks == null ? 0 : ranks[slot];
  }

  /**
   * The first slot with at least that rank, or the size if there is no such slot. A scan is faster than a binary
   * search, because the CPU then fetches all cache lines at once, instead of one after the other.
   */
  int firstSlotFrom(long rank) {
    long[] all = Objects.requireNonNull(ranks);
    int slot = 0;
    while (slot < size && all[slot] < rank) {
      slot++;
    }
    return slot;
  }

  /** Computes the ranks of the keys. This node must be a leaf and the root. */
  void addRanks() {
    long[] computed = new long[capacity()];
    for (int slot = 0; slot < size; slot++) {
      computed[slot] = KeyRanks.of(key(slot));
    }
    ranks = computed;
  }

  /** Removes the ranks. This node must be a leaf and the root. */
  void dropRanks() {
    ranks = null;
  }

  /**
   * Inserts an entry in or below this node, which must not be full.
   *
   * @param appends true if the entry becomes the last entry of the tree
   */
  void insert(int position, Object key, @Nullable Object value, long rank, boolean appends) {
    if (counts == null) {
      addSlot(position, key, value, rank, 1);
      return;
    }
    int slot = 0;
    int offset = position;
    while (offset > counts[slot]) {
      offset -= counts[slot++];
    }
    if (child(slot).size == MAX_SIZE) {
      split(slot, appends);
      insert(position, key, value, rank, appends);
      return;
    }
    child(slot).insert(offset, key, value, rank, appends);
    counts[slot]++;
    if (offset == 0) {
      items[2 * slot] = key;
      if (ranks != null) {
        ranks[slot] = rank;
      }
    }
  }

  /**
   * Splits a full child in the middle. If keys are being appended, the child is split at its end instead, so that
   * ascending keys fill their nodes.
   */
  @SuppressWarnings("NullAway") // a branch has counts
  private void split(int slot, boolean appends) {
    BTreeNode left = child(slot);
    int kept = appends ? MAX_SIZE - 1 : MAX_SIZE / 2;
    BTreeNode right = left.copy(kept, appends ? MAX_SIZE : capacityFor(MAX_SIZE - kept));
    int moved = right.countBefore(right.size);
    addSlot(slot + 1, right.key(0), right, right.rank(0), moved);
    counts[slot] -= moved;
    left.size = kept;
    // the tree is valid again, and the rest only releases memory
    Arrays.fill(left.items, 2 * kept, 2 * MAX_SIZE, null);
    left.resize(capacityFor(kept));
  }

  /** Removes an entry in or below this node, which must keep at least one entry. */
  void remove(int position) {
    if (counts == null) {
      removeSlot(position);
      return;
    }
    int slot = 0;
    int offset = position;
    while (offset >= counts[slot]) {
      offset -= counts[slot++];
    }
    BTreeNode child = child(slot);
    if (counts[slot] == 1) {
      removeSlot(slot);
    } else if (child.size <= SMALL_SIZE && (mergeWithNext(slot - 1) || mergeWithNext(slot))) {
      remove(position);
    } else {
      child.remove(offset);
      counts[slot]--;
      if (offset == 0) {
        items[2 * slot] = child.items[0];
        if (ranks != null && child.ranks != null) {
          ranks[slot] = child.ranks[0];
        }
      }
    }
  }

  /**
   * Merges the child at a slot with the next child. Returns false if either child is missing, or they are too large.
   */
  @SuppressWarnings("NullAway") // a branch has counts
  private boolean mergeWithNext(int slot) {
    if (slot < 0 || slot + 1 == size || child(slot).size + child(slot + 1).size > MAX_MERGED_SIZE) {
      return false;
    }
    BTreeNode merged = child(slot).copy(0, capacityFor(child(slot).size + child(slot + 1).size));
    merged.append(child(slot + 1), 0);
    int moved = counts[slot + 1];
    removeSlot(slot + 1);
    items[2 * slot + 1] = merged;
    counts[slot] += moved;
    return true;
  }

  private void addSlot(int slot, Object key, @Nullable Object item, long rank, int count) {
    if (size == capacity()) {
      resize(capacityFor(size + 1));
    }
    System.arraycopy(items, 2 * slot, items, 2 * slot + 2, 2 * (size - slot));
    items[2 * slot] = key;
    items[2 * slot + 1] = item;
    if (ranks != null) {
      for (int i = size; i > slot; i--) {
        ranks[i] = ranks[i - 1];
      }
      ranks[slot] = rank;
    }
    if (counts != null) {
      for (int i = size; i > slot; i--) {
        counts[i] = counts[i - 1];
      }
      counts[slot] = count;
    }
    size++;
  }

  private void removeSlot(int slot) {
    if (2 * (size - 1) < capacity()) {
      resize(Math.max(size, capacityFor(size - 1)));
    }
    System.arraycopy(items, 2 * slot + 2, items, 2 * slot, 2 * (size - slot - 1));
    size--;
    items[2 * size] = null;
    items[2 * size + 1] = null;
    if (ranks != null) {
      for (int i = slot; i < size; i++) {
        ranks[i] = ranks[i + 1];
      }
    }
    if (counts != null) {
      for (int i = slot; i < size; i++) {
        counts[i] = counts[i + 1];
      }
    }
  }

  private int capacity() {
    return items.length / 2;
  }

  /**
   * Returns the capacity for a number of slots. The arrays grow and shrink with their content, so the heap per entry
   * hardly depends on the history of a tree.
   */
  private static int capacityFor(int slots) {
    return Math.min(MAX_SIZE, slots + slots / 2);
  }

  private void resize(int capacity) {
    if (capacity != capacity()) {
      BTreeNode resized = copy(0, capacity);
      items = resized.items;
      ranks = resized.ranks;
      counts = resized.counts;
    }
  }

  /** Returns a new node with the slots from {@code first} on. */
  private BTreeNode copy(int first, int capacity) {
    BTreeNode copy = new BTreeNode(capacity, ranks != null, counts != null);
    copy.append(this, first);
    return copy;
  }

  /** Appends the slots of another node from {@code first} on. This node must not be part of a tree yet. */
  private void append(BTreeNode other, int first) {
    int slots = other.size - first;
    System.arraycopy(other.items, 2 * first, items, 2 * size, 2 * slots);
    if (ranks != null) {
      System.arraycopy(Objects.requireNonNull(other.ranks), first, ranks, size, slots);
    }
    if (counts != null) {
      System.arraycopy(Objects.requireNonNull(other.counts), first, counts, size, slots);
    }
    size += slots;
  }
}
