package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.UnreadableValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes keys and elements between the collections and application code. A mutable value is copied in both directions,
 * so that the state never changes unnoticed, and an unreadable value never leaves its collection.
 */
final class ElementTransfer {

  private final StateStore store;
  /** Null until the running handler gets or writes an element that may contain a mutable value. */
  private @Nullable ChangedCopyDetector changedCopies;
  /** True while the library itself reads the state through its views. */
  private boolean direct;

  ElementTransfer(StateStore store) {
    this.store = store;
  }

  /**
   * Runs library code that reads through the views. That code gets the stored objects themselves, without copies or
   * checks.
   */
  <T> T directly(Supplier<T> reader) {
    boolean before = direct;
    direct = true;
    try {
      return reader.get();
    } finally {
      direct = before;
    }
  }

  /** Returns an element of the state for application code. */
  @Nullable Object read(StoredCollection collection, @Nullable Object element) {
    if (changedCopies != null && store.isCalledByHandler()) {
      changedCopies.beforeRead(element);
    }
    return watchedCopy(collection, element);
  }

  private @Nullable Object watchedCopy(StoredCollection collection, @Nullable Object element) {
    Object copy = previous(collection.serializer, element);
    watch(collection, element, copy, false);
    return copy;
  }

  /** Like {@link #previous}. A handler that has read the element may go on to move it without its own changes. */
  @Nullable Object removed(StoredCollection collection, @Nullable Object element) {
    return changedCopies != null && changedCopies.hasCopyOf(element) ? watchedCopy(collection, element)
      : previous(collection.serializer, element);
  }

  /**
   * Returns an element that is about to be replaced or removed, so that the handler may change it freely. Call it
   * before the write, because it throws for an unreadable element.
   */
  @Nullable Object previous(StateCollectionSerializer serializer, @Nullable Object element) {
    requireReadable(serializer, element);
    if (element == null || direct || !serializer.copiesValues()) {
      return element;
    }
    try {
      return isolate(serializer, element);
    } catch (UnreadableValueException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new UnreadableValueException(serializer.field(), "its constructor or codec throws "
        + e.getClass().getName(), e, false);
    }
  }

  private Object isolate(StateCollectionSerializer serializer, Object element) {
    return store.locks().passingOn(() -> serializer.element().isolate(element));
  }

  void requireReadable(StateCollectionSerializer serializer, @Nullable Object element) {
    UnreadableValue unreadable = UnreadableValue.in(element);
    if (unreadable != null && !direct) {
      throw new UnreadableValueException(serializer.field(), unreadable.reason(), unreadable.cause(), true);
    }
  }

  /** Returns the object to store for an element that application code has written. Mutable values are copied. */
  @Nullable Object written(StoredCollection collection, @Nullable Object element) {
    if (element == null || !collection.serializer.copiesValues()) {
      return element;
    }
    Object copy = isolate(collection.serializer, element);
    watch(collection, copy, element, true);
    return copy;
  }

  /** Returns a key of the state for application code. */
  @Nullable Object readKey(StateCollectionSerializer serializer, @Nullable Object key) {
    return key == null || direct || !serializer.copiesValues() ? key : serializer.key().isolate(key);
  }

  /** Watches the handler's version of an element, if it is a copy. Queries and index functions may change theirs. */
  @SuppressWarnings("ReferenceEquality") // an element without mutable values is not copied
  void watch(StoredCollection collection, @Nullable Object stored, @Nullable Object ofHandler, boolean isWrite) {
    if (stored != ofHandler && stored != null && ofHandler != null && collection.serializer.copiesValues()
      && store.isCalledByHandler()) {
      if (changedCopies == null) {
        changedCopies = new ChangedCopyDetector(store);
      }
      changedCopies.watch(collection, stored, ofHandler, isWrite);
    }
  }

  /** Throws if the handler that began at a mark has changed a copy without putting it back. */
  void requireNoLostChange(int mark) {
    if (changedCopies != null) {
      changedCopies.requireNoLoss(mark);
    }
  }

  void forgetCopies() {
    changedCopies = null;
  }
}
