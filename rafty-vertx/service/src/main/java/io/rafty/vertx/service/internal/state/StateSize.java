package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.internal.memory.ObjectSizes;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.ValueSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The estimate of the heap that the collections of a state retain. Each live collection knows its own bytes, without
 * those of the collections within it, so that neither a move nor a {@code clear()} has to visit any element.
 */
final class StateSize {

  /** The heap of an entry in a JDK map, which is also about the size of an undo record. */
  private static final long JDK_ENTRY = ObjectSizes.object(5, 1);
  /** The heap per element of a list. The ring buffer grows by half, so it has a quarter of spare slots on average. */
  private static final long SLOT = ObjectSizes.REFERENCE * 5L / 4;
  private static final long ID = ObjectSizes.REFERENCE + 2L;
  /**
   * The heap of a map without its entries. An empty map has no leaf, and any other map has at least one leaf, so
   * counting half a leaf keeps the error small in both cases.
   */
  private static final long MAP = ID + ObjectSizes.object(5, 32) + ObjectSizes.object(4, 0) + BTreeMap.EMPTY_BYTES
    + BTreeMap.LEAF_BYTES / 2;
  private static final long SET = MAP + ObjectSizes.object(1, 1);
  private static final long LIST = ID + ObjectSizes.object(5, 48) + ObjectSizes.array(0) + ObjectSizes.object(1, 4);
  /**
   * A replaced value that grows by at most this many bytes does not count as growth, unless the check is exact. A
   * counter grows that much when it becomes too large for the JVM's cache of boxed numbers.
   */
  private static final long SAME_SIZE_BYTES = 24;

  private final StateStore store;
  private long total;

  StateSize(StateStore store) {
    this.store = store;
  }

  long total() {
    return total;
  }

  void reset() {
    total = 0;
  }

  /** Counts a collection that a restore has read. */
  void added(StoredCollection collection) {
    added(collection, ownBytes(collection));
  }

  /**
   * Counts a collection that has become part of the committed state. A collection that has only moved is already
   * counted.
   */
  void added(StoredCollection collection, long bytes) {
    if (collection.bytes == 0) {
      change(collection, bytes);
    }
  }

  void removed(StoredCollection collection) {
    change(collection, -collection.bytes);
  }

  /** Counts a committed write. A collection that the same entry has created is measured when it is added. */
  void writing(CollectionChange write) {
    if (write.target().bytes != 0) {
      change(write.target(), delta(write));
    }
  }

  /** Like {@link #writing}, for a put that has no undo record. */
  void put(StoredMap map, Object key, @Nullable Object value, @Nullable Object old) {
    if (map.bytes != 0) {
      change(map, deltaOfPut(map.serializer, key, value, old));
    }
  }

  private void change(StoredCollection collection, long bytes) {
    collection.bytes += bytes;
    total += bytes;
  }

  private long delta(CollectionChange write) {
    StateCollectionSerializer serializer = write.target().serializer;
    return switch (write.operation()) {
      case PUT -> deltaOfPut(serializer, write.key(), write.value(), write.old());
      case REMOVE -> -ofEntry(serializer, write.key(), write.old());
      case SET -> ofReplacement(serializer, write.value(), write.old());
      case INSERT -> SLOT + ofElement(serializer, write.value());
      case DELETE, DELETE_ALL -> {
        long bytes = 0;
        for (Iterator<@Nullable Object> removed = write.target().removedBy(write); removed.hasNext(); ) {
          bytes -= SLOT + ofElement(serializer, removed.next());
        }
        yield bytes;
      }
      case CLEAR -> Math.min(0, ofEmpty(serializer) - write.target().bytes);
    };
  }

  private long deltaOfPut(StateCollectionSerializer serializer, Object key, @Nullable Object value,
    @Nullable Object old) {
    return CollectionChange.isAbsent(old) ? ofEntry(serializer, key, value) : ofReplacement(serializer, value, old);
  }

  private long ofEntry(StateCollectionSerializer serializer, Object key, @Nullable Object value) {
    return BTreeMap.entryBytes(key) + ofKey(serializer, key) + ofElement(serializer, value);
  }

  private long ofReplacement(StateCollectionSerializer serializer, @Nullable Object element, @Nullable Object old) {
    return serializer.kind() == StateCollectionSerializer.Kind.SET ? 0
      : ValueSizes.growth(serializer.element(), element, old, this::unlessLive);
  }

  private long ofKey(StateCollectionSerializer serializer, Object key) {
    return ValueSizes.of(serializer.key(), key, (nested, container) -> ofContent(nested, container, true));
  }

  private long ofElement(StateCollectionSerializer serializer, @Nullable Object element) {
    return serializer.kind() == StateCollectionSerializer.Kind.SET ? 0
      : ValueSizes.of(serializer.element(), element, this::unlessLive);
  }

  /**
   * Returns 0 for a stored collection, which has its own estimate. Any other collection is immutable, and counts as
   * part of the element that contains it.
   */
  private long unlessLive(TypeSerializer serializer, Object container) {
    return ((StateCollectionSerializer) serializer).stored(container) != null ? 0
      : ofContent(serializer, container, false);
  }

  private static long ofEmpty(StateCollectionSerializer serializer) {
    return switch (serializer.kind()) {
      case MAP -> MAP;
      case SET -> SET;
      case LIST, DEQUE, CELL -> LIST;
    };
  }

  long ownBytes(StoredCollection collection) {
    long bytes = ofEmpty(collection.serializer);
    if (collection instanceof StoredMap map) {
      for (Map.Entry<Object, @Nullable Object> entry : map.entries().entrySet()) {
        bytes += deltaOfPut(map.serializer, entry.getKey(), entry.getValue(), CollectionChange.ABSENT);
      }
      return bytes;
    }
    StoredSequence list = (StoredSequence) collection;
    for (int index = 0; index < list.size(); index++) {
      bytes += SLOT + ofElement(list.serializer, list.get(index));
    }
    return bytes;
  }

  /**
   * Estimates a collection that has no estimate of its own, because it is within a key, or a constructor has copied or
   * wrapped it.
   */
  private long ofContent(TypeSerializer type, Object container, boolean inKey) {
    StateCollectionSerializer serializer = (StateCollectionSerializer) type;
    return store.transfer().directly(() -> {
      long bytes = ofEmpty(serializer) / 2;
      if (container instanceof Map<?, ?> map) {
        bytes += map.keySet().stream().mapToLong(key -> ofKey(serializer, key)).sum();
      }
      for (Object element : serializer.elementsOf(container)) {
        bytes += (container instanceof List ? SLOT : JDK_ENTRY / 2) + (inKey || container instanceof Set
          ? ValueSizes.of(serializer.element(), element, (nested, inner) -> ofContent(nested, inner, true))
          : ofElement(serializer, element));
      }
      return bytes;
    });
  }

  /**
   * Estimates the heap that a handler's write retains while it can still be undone. Collections within the value count
   * as 0, because they may still change.
   */
  @SuppressWarnings("ReferenceEquality") // the same instance takes no more heap
  static long ofUndoRecord(CollectionChange write) {
    StateCollectionSerializer serializer = write.target().serializer;
    long bytes = 2 * JDK_ENTRY;
    if (write.operation() == CollectionChange.Operation.PUT && CollectionChange.isAbsent(write.old())) {
      bytes += ValueSizes.of(serializer.key(), write.key(), (nested, container) -> 0);
    }
    if (write.value() == null || write.value() == write.old()
      || serializer.kind() == StateCollectionSerializer.Kind.SET) {
      return bytes;
    }
    // a new record usually shares most of its fields with the record that it replaces
    Object shared = CollectionChange.isAbsent(write.old()) || write.value() instanceof String ? null : write.old();
    return bytes + Math.max(0,
      ValueSizes.growth(serializer.element(), write.value(), shared, (nested, container) -> 0));
  }

  /**
   * Whether the writes of an uncommitted entry make the state larger.
   *
   * @param otherBytes the bytes that the entry adds outside the collections
   * @param exactly false if a replacement of about the same size does not count as growth
   */
  boolean grows(List<CollectionChange> writes, long otherBytes, boolean exactly) {
    long bytes = otherBytes;
    Set<StoredCollection> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<StoredCollection> created = new ArrayDeque<>();
    for (CollectionChange write : writes) {
      long delta = delta(write);
      boolean replaces = write.operation() == CollectionChange.Operation.SET
        || (write.operation() == CollectionChange.Operation.PUT && !CollectionChange.isAbsent(write.old()));
      bytes += replaces && !exactly && delta <= SAME_SIZE_BYTES ? Math.min(0, delta) : delta;
      forEachNested(write.target(), write.value(), created::add);
    }
    // add only new collections: a collection that the entry has moved is already counted
    for (StoredCollection next = created.poll(); next != null; next = created.poll()) {
      if (next.bytes == 0 && next.isLive() && seen.add(next)) {
        bytes += ownBytes(next);
        StoredCollection owner = next;
        next.elements().forEachRemaining(element -> forEachNested(owner, element, created::add));
      }
    }
    for (int i = 0; i < writes.size() && bytes > 0; i++) {
      CollectionChange write = writes.get(i);
      bytes = minusRemoved(bytes, write.target(), write.target().removedBy(write), seen);
    }
    return bytes > 0;
  }

  /**
   * Subtracts from {@code bytes} the collections that have left the state with these elements. It stops early once the
   * result is no longer positive.
   */
  private long minusRemoved(long bytes, StoredCollection owner, Iterator<@Nullable Object> elements,
                            Set<StoredCollection> seen) {
    long left = bytes;
    while (left > 0 && owner.serializer.isNesting() && elements.hasNext()) {
      List<StoredCollection> nested = new ArrayList<>();
      forEachNested(owner, elements.next(), nested::add);
      for (StoredCollection each : nested) {
        if (!each.isLive() && seen.add(each)) {
          left = minusRemoved(left - each.bytes, each, each.elements(), seen);
        }
      }
    }
    return left;
  }

  private static void forEachNested(StoredCollection owner, @Nullable Object element,
                                    Consumer<StoredCollection> action) {
    if (element != null && owner.serializer.isNesting()) {
      owner.serializer.forEachNested(element, true, action);
    }
  }
}
