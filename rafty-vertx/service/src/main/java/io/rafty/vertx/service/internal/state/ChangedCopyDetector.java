package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.Fingerprint;
import io.rafty.vertx.service.internal.json.MutableValues;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fails a handler that has changed its copy of a mutable value, such as a {@code JsonObject}, without putting it back.
 * Nothing is lost if the handler has stored the new content anywhere in the state, or if the original has left the
 * state. The time is linear in the size of the values that the handler reads and writes.
 */
final class ChangedCopyDetector {

  /** The memory of a {@link Copy}, and of its entries in the list and the maps. */
  private static final int COPY_BYTES = 96;

  /** A mutable value that the handler holds. */
  private static final class Copy {
    private final Transfer transfer;
    private final TypeSerializer serializer;
    private final Object value;
    private final long hash;
    /** The previous copy from the same element of the state. */
    private @Nullable Copy sibling;
    private boolean isPutBack;
    /** True if the handler has changed this copy, and has then put back another copy, which lacks the change. */
    private boolean isPassedOver;
    /** True if the handler has changed this copy, and has then read the element again, without the change. */
    private boolean isReadAgain;

    private Copy(Transfer transfer, TypeSerializer serializer, Object value, long hash) {
      this.transfer = transfer;
      this.serializer = serializer;
      this.value = value;
      this.hash = hash;
    }

    private long hashNow() {
      return new Fingerprint(serializer, value).hash();
    }

    /** A codec that gives another text for each call, as encryption does, cannot reveal a change. */
    private boolean isChanged() {
      long now = hashNow();
      return now != hash && now == hashNow();
    }
  }

  /** One read or write of an element. {@code stored} is the object that the collection holds. */
  private record Transfer(StoredCollection collection, Object stored) {
  }

  private final StateStore store;
  private final List<Copy> copies = new ArrayList<>();
  /** The latest copy for each of the handler's values, and for each element of the state. */
  private final IdentityHashMap<Object, Copy> byValue = new IdentityHashMap<>(4);
  private final IdentityHashMap<Object, Copy> byElement = new IdentityHashMap<>(4);
  /** For each hash, the number of written values with that content that no copy has claimed as its own write. */
  private final Map<Long, Integer> unclaimed = new HashMap<>();

  ChangedCopyDetector(StateStore store) {
    this.store = store;
  }

  /** Called when an element has been copied, either for the state or for the handler. */
  void watch(StoredCollection collection, Object stored, Object ofHandler, boolean isWrite) {
    Transfer transfer = new Transfer(collection, stored);
    forEachValue(collection.serializer.element(), ofHandler, false, (serializer, value) -> {
      Fingerprint content = new Fingerprint(serializer, value);
      store.statementLimit().count();
      store.statementLimit().allocating(COPY_BYTES + content.bytes());
      Copy copy = new Copy(transfer, serializer, value, content.hash());
      copies.add(copy);
      copy.sibling = byElement.put(stored, copy);
      Copy earlier = byValue.put(value, copy);
      if (isWrite && earlier != null) {
        unclaimed.merge(copy.hash, -1, Integer::sum);
        putBack(earlier);
      }
    });
  }

  /** Checks only the copies of the previous read, so that the time stays linear. */
  @SuppressWarnings("ReferenceEquality") // two reads of one element are equal
  void beforeRead(@Nullable Object stored) {
    Copy latest = byElement.get(stored);
    for (Copy copy = latest; latest != null && copy != null && copy.transfer == latest.transfer; copy = copy.sibling) {
      copy.isReadAgain = !copy.isPutBack && copy.isChanged();
    }
  }

  /** True if the handler holds a copy of this element of the state. */
  boolean hasCopyOf(@Nullable Object stored) {
    return byElement.containsKey(stored);
  }

  @SuppressWarnings("ReferenceEquality") // two reads of one element are equal
  private void putBack(Copy copy) {
    copy.isPutBack = true;
    for (Copy other = byElement.remove(copy.transfer.stored); other != null; other = other.sibling) {
      other.isPassedOver = other.transfer != copy.transfer && !other.isPutBack && other.isChanged();
    }
  }

  /** Called when the handler that began at a mark has returned. */
  void requireNoLoss(int mark) {
    List<Copy> changed = new ArrayList<>();
    for (Copy copy : copies) {
      store.statementLimit().count();
      if (!copy.isPutBack && copy.isChanged()) {
        changed.add(copy);
      }
    }
    if (changed.isEmpty()) {
      return;
    }
    List<CollectionChange> writes = store.writesSince(mark);
    forgetRemoved(changed, writes);
    if (!changed.isEmpty()) {
      writes.forEach(this::countWrittenValues);
    }
    for (Copy copy : changed) {
      if (unclaimed.merge(copy.hashNow(), -1, Integer::sum) < 0) {
        String type = copy.value instanceof Buffer ? "Buffer" : copy.value.getClass().getSimpleName();
        throw new UnstorableException("it changes a " + type + " of " + copy.transfer.collection.serializer.field()
          + " without putting it back. The state has its own copy, so the change is lost: put the value back, or call"
          + " copy() before you change it");
      }
    }
  }

  /**
   * Drops the copies of elements that the handler has removed or replaced, also with their collection. A copy stays if
   * the replacement may come from a later read, which lacked its change.
   */
  private void forgetRemoved(List<Copy> changed, List<CollectionChange> writes) {
    Set<@Nullable Object> present = Collections.newSetFromMap(new IdentityHashMap<>());
    changed.forEach(copy -> present.add(copy.transfer.stored));
    Set<@Nullable Object> replaced = Collections.newSetFromMap(new IdentityHashMap<>());
    writes.stream().filter(write -> write.target().serializer.copiesValues())
      .forEach(write -> write.target().removedBy(write).forEachRemaining(element -> {
        if (present.remove(element) && write.value() != null) {
          replaced.add(element);
        }
      }));
    CollectionMoveTracker moves = new CollectionMoveTracker(store, writes, false);
    changed.removeIf(copy -> !copy.isPassedOver && !(copy.isReadAgain && replaced.contains(copy.transfer.stored))
      && (!present.contains(copy.transfer.stored) || hasLeftItsSet(copy.transfer)
        || moves.livePlaces(copy.transfer.collection).isEmpty()));
  }

  @SuppressWarnings("ReferenceEquality") // the handler may have added an equal element
  private static boolean hasLeftItsSet(Transfer transfer) {
    return transfer.collection.serializer.kind() == StateCollectionSerializer.Kind.SET
      && ((StoredMap) transfer.collection).storedKey(transfer.stored) != transfer.stored;
  }

  private void countWrittenValues(CollectionChange write) {
    StateCollectionSerializer collection = write.target().serializer;
    boolean isSet = collection.kind() == StateCollectionSerializer.Kind.SET;
    if (collection.copiesValues() && write.value() != null) {
      forEachValue(collection.element(), isSet ? write.key() : write.value(), true, (serializer, value) -> {
        store.statementLimit().count();
        new Fingerprint(serializer, value, hash -> unclaimed.merge(hash, 1, Integer::sum));
      });
    }
  }

  /**
   * Passes each mutable value of an element to the action, except those in the collections of the state.
   *
   * @param withOwnCollections false to leave out the handler's mutable collections. Their values are not copied, but
   *     are stored as they are when the handler returns
   */
  private static void forEachValue(TypeSerializer type, @Nullable Object element, boolean withOwnCollections,
                                   BiConsumer<TypeSerializer, Object> action) {
    if (element == null) {
      return;
    }
    MutableValues.forEach(type, element, action);
    type.forEachContainer(element, (serializer, container) -> {
      StateCollectionSerializer nested = (StateCollectionSerializer) serializer;
      if (nested.copiesValues() && !(container instanceof StoredCollection.View)
        && (withOwnCollections || StateCollectionSerializer.isImmutable(container))) {
        nested.elementsOf(container).forEach(each -> forEachValue(nested.element(), each, withOwnCollections, action));
      }
    });
  }
}
