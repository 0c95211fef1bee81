package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.KeyOrder;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the writes of a handler, each as an array: the operation, the id of the collection, the key or index, and the
 * value. Values are encoded as they are when the handler has returned. A collection of the state within a value is
 * moved by its id, unless it is also in another place: then it is copied, like the handler's own collections.
 */
final class WriteEncoder implements NestedCollectionWriter {

  /**
   * The spliterator of {@code Set.of(element)}, of a singleton, and of their views. It claims an order, although such a
   * set has none.
   */
  private static final Class<?> SINGLETON = Collections.singleton(0).spliterator().getClass();

  private final StateStore store;
  private final List<CollectionChange> writes;
  private Optional<CollectionMoveTracker> placements = Optional.empty();
  /** Greater than 0 while a value is being written whose collections must all be copied instead of moved. */
  private int copying;
  /** The mutable collections whose content has been written; null while there is none. */
  private @Nullable Set<Object> written;
  private boolean mayShare;

  WriteEncoder(StateStore store, List<CollectionChange> writes) {
    this.store = store;
    this.writes = writes;
  }

  /** Encodes the writes, and returns true if none was dropped, merged or split. */
  boolean encode(JsonGenerator out, TypeSerializer.Rules rules) throws IOException {
    List<CollectionChange> net = NetWrites.of(writes);
    for (CollectionChange write : net) {
      if (write.target().id != StoredCollection.NO_ID) {
        try {
          encode(out, write, rules);
        } catch (RuntimeException e) {
          throw UnstorableException.naming(write.target().serializer.field(), e);
        }
      }
    }
    if (mayShare) {
      SharedCollectionDetector.requireNoneShared(store, writes, moves());
    }
    return net.size() == writes.size();
  }

  private void encode(JsonGenerator out, CollectionChange write, TypeSerializer.Rules rules) throws IOException {
    StateCollectionSerializer serializer = write.target().serializer;
    out.writeStartArray();
    out.writeString(write.operation().text);
    out.writeNumber(write.target().id);
    switch (write.operation()) {
      case PUT -> serializer.writeEntry(out, write.key(), write.value(), rules);
      case REMOVE -> writeKey(out, serializer.key(), write.key(), rules);
      case SET, INSERT -> {
        out.writeNumber((Integer) write.key());
        serializer.element().write(out, write.value(), rules);
      }
      case DELETE -> out.writeNumber((Integer) write.key());
      case DELETE_ALL -> writeRanges(out, (BitSet) write.key());
      default -> { }
    }
    out.writeEndArray();
  }

  private static void writeRanges(JsonGenerator out, BitSet indexes) throws IOException {
    for (int from = indexes.nextSetBit(0); from >= 0; from = indexes.nextSetBit(indexes.nextClearBit(from))) {
      out.writeNumber(from);
      out.writeNumber(indexes.nextClearBit(from));
    }
  }

  @Override
  public void write(JsonGenerator out, StateCollectionSerializer serializer, Object value, TypeSerializer.Rules rules)
      throws IOException {
    StoredCollection stored = serializer.stored(value);
    boolean live = stored != null && stored.isLive();
    boolean copies = stored != null && live && (copying > 0 || moves().livePlaces(stored).size() > 1);
    if (stored != null && live && !copies && stored.access == StoredCollection.Access.LOCKED) {
      // the state record is rewritten for the first write to another field, which does not use this collection
      stored.access = StoredCollection.Access.OPEN;
      try {
        write(out, serializer, value, rules);
      } finally {
        stored.access = StoredCollection.Access.LOCKED;
      }
      return;
    } else if (stored != null) {
      stored.requireUnlocked();
    }
    if (stored != null && live && !copies && stored.id != StoredCollection.NO_ID) {
      out.writeNumber(stored.id);
      return;
    }
    requireNaturalOrder(serializer, value);
    if (copying == 0) {
      mayShare |= copies || (!live && isWrittenAgain(value));
    }
    copying += copies ? 1 : 0;
    serializer.writeContent(out, serializer.mayBeConstructorCopy(value) ? StoredCollection.NO_ID
      : store.newId(), value, rules);
    copying -= copies ? 1 : 0;
  }

  /**
   * Writes a key with copies of its collections. A key or set element never changes, so it cannot own a collection of
   * the state.
   */
  @Override
  public void writeKey(JsonGenerator out, TypeSerializer serializer, Object key, TypeSerializer.Rules rules)
      throws IOException {
    copying++;
    serializer.write(out, key, rules);
    copying--;
  }

  private boolean isWrittenAgain(Object collection) {
    if (StateCollectionSerializer.isImmutable(collection)) {
      return false;
    } else if (written == null) {
      written = Collections.newSetFromMap(new IdentityHashMap<>(4));
    }
    return !written.add(collection);
  }

  private CollectionMoveTracker moves() {
    if (placements.isEmpty()) {
      placements = Optional.of(new CollectionMoveTracker(store, writes, false));
    }
    return placements.get();
  }

  private static void requireNaturalOrder(StateCollectionSerializer serializer, Object value) {
    if (value instanceof Map<?, ?> map ? hasOwnOrder(map.keySet(), serializer.isOfKotlin())
      : value instanceof Set<?> set && hasOwnOrder(set, serializer.isOfKotlin())) {
      throw new UnstorableException(serializer.field() + " got a " + value.getClass().getName()
        + " with its own order, but"
        + " the maps and sets of a state are in their natural order: use a List to keep the order, or else a HashMap"
        + " or HashSet");
    }
  }

  /**
   * True if a set has an order that the state would lose. The spliterator is asked, because it also reveals the order
   * behind an unmodifiable view.
   */
  private static boolean hasOwnOrder(Set<?> set, boolean sortsLinked) {
    Spliterator<?> elements = set.spliterator();
    if (!elements.hasCharacteristics(Spliterator.SORTED) && !(set instanceof SortedSet)) {
      return !sortsLinked && elements.hasCharacteristics(Spliterator.ORDERED) && elements.getClass() != SINGLETON;
    }
    Comparator<?> order = set instanceof SortedSet<?> sorted ? sorted.comparator() : elements.getComparator();
    return !KeyOrder.isStandard(order);
  }
}
