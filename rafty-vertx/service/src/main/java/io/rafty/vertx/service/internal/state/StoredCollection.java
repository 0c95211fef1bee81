package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The content of a map, set, list, queue or cell in the state, and its place in the tree of collections. Handlers see
 * it through a view that implements the JDK interface.
 */
abstract sealed class StoredCollection permits StoredMap, StoredSequence {

  /**
   * The id of a collection to which no entry has assigned an id yet, for example because older data lacks its field.
   */
  static final long NO_ID = 0;

  /** How the running handler may use a collection. */
  enum Access {
    OPEN,
    /** The handler may use the collection. Its first use is recorded by changing the access to {@link #OPEN}. */
    WATCHED,
    LOCKED
  }

  /** A view of a collection. */
  interface View {

    /** Returns the collection behind this view, or null if the view shows only a part of it, or reorders it. */
    @Nullable StoredCollection whole();
  }

  final StateCollectionSerializer serializer;
  /** The id of this collection, which is the same on all servers and is never reused. */
  final long id;
  /** The collection whose element contains this collection; null for the root, and once this collection is removed. */
  @Nullable StoredCollection owner;
  /** The key of the containing element if the owner is a map, and otherwise that element itself. */
  @Nullable Object slot;
  /** The {@link #epoch} of the owner when this collection was attached to it. */
  int ownerEpoch;
  /** Counts how often this collection was cleared, which removes all nested collections without visiting them. */
  int epoch;
  /** An upper bound of the depth to which other collections are nested in this collection. */
  int height;
  /** The number of the last snapshot that has finished with this collection. */
  int doneInSnapshot;
  /** This collection's share of the {@link StateSize}; 0 unless the collection is in the committed state. */
  long bytes;
  Access access = Access.OPEN;

  StoredCollection(StateCollectionSerializer serializer, long id) {
    this.serializer = serializer;
    this.id = id;
    this.doneInSnapshot = serializer.store().snapshotNumber();
  }

  /**
   * True if the collection is part of the state. While a handler runs, the result refers to the state in which the
   * handler began.
   */
  final boolean isLive() {
    StoredCollection current = this;
    for (StoredCollection next = owner; next != null && current.ownerEpoch == next.epoch; next = next.owner) {
      current = next;
    }
    return serializer.store().isRoot(current);
  }

  final void requireUnlocked() {
    serializer.store().statementLimit().count();
    if (access != Access.OPEN) {
      serializer.store().locks().touched(this);
    } else if (id == NO_ID) {
      serializer.store().locks().usedWithoutId(serializer);
    }
  }

  final void requireReadable() {
    serializer.store().indexes().reading(this);
    requireUnlocked();
  }

  final void requireWritable() {
    requireUnlocked();
    serializer.store().requireWritable(this);
  }

  /** Makes this collection a part of an element of its new owner. */
  final void attach(StoredCollection newOwner, Object newSlot) {
    owner = newOwner;
    ownerEpoch = newOwner.epoch;
    slot = newSlot;
  }

  /** Passes the slot and value of each non-null element. */
  abstract void forEachElement(BiConsumer<Object, Object> action);

  /** Returns an iterator over the elements. The collection must not change while the iterator is in use. */
  abstract Iterator<@Nullable Object> elements();

  /** The elements that a write has removed. */
  abstract Iterator<@Nullable Object> removedBy(CollectionChange write);

  abstract @Nullable Object elementAt(Object slotOfElement);

  abstract boolean isSameSlot(Object one, Object other);

  /**
   * Records a write of the element in each of these slots, if it is still there.
   *
   * @param repeated true if the handler may have added one of these elements a second time
   */
  abstract void rewrite(List<Object> slots, boolean repeated);

  abstract void clear();

  abstract void undo(CollectionChange write);

  /** Repeats an undone write that {@linkplain CollectionChange#canBeRedone can be redone}. */
  abstract void redo(CollectionChange write);

  /** Returns a view of the current content that later writes do not affect. */
  abstract Frozen freeze();

  /** The content of a collection when a snapshot began. */
  interface Frozen {

    /** Writes the next element or entry, or returns false at the end. */
    boolean writeNext(JsonGenerator out, TypeSerializer.Rules rules) throws IOException;
  }
}
