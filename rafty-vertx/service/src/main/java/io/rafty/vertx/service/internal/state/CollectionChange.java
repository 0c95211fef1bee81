package io.rafty.vertx.service.internal.state;

import org.jspecify.annotations.Nullable;

/**
 * One change of a collection.
 *
 * @param key the key in a map or set; the index in a sequence, or a {@code BitSet} of several indexes
 * @param old the data needed to undo the change: the previous value or {@link #ABSENT}, or all previous content
 */
record CollectionChange(Operation operation, StoredCollection target, Object key, @Nullable Object value,
                        @Nullable Object old)
  implements Runnable {

  /** The previous value of a key that was not in its map. */
  static final Object ABSENT = new Object();

  @SuppressWarnings("ReferenceEquality") // a marker, which no equals of the application may be asked about
  static boolean isAbsent(@Nullable Object value) {
    return value == ABSENT;
  }

  /** The kinds of changes, with their names in the log. */
  enum Operation {
    PUT("put"), REMOVE("remove"), SET("set"), INSERT("insert"), DELETE("delete"), DELETE_ALL("deleteAll"),
    CLEAR("clear");

    final String text;

    Operation(String text) {
      this.text = text;
    }
  }

  /** Undoes the change. */
  @Override
  public void run() {
    markInIndexes();
    target.undo(this);
  }

  /**
   * False if the change has replaced the whole content of its collection, because the new content is not recorded. Also
   * false for the state's own record, whose collections get other owners when it is replaced.
   */
  boolean canBeRedone() {
    return operation != Operation.CLEAR && operation != Operation.DELETE_ALL
      && !target.serializer.store().isRoot(target);
  }

  /** Repeats the change after it was undone. */
  void redo() {
    markInIndexes();
    target.redo(this);
  }

  /**
   * Tells the indexes that this entry is changing. That is not needed when a top-level map is cleared, because the map
   * then gets a new tree, which its indexes detect.
   */
  void markInIndexes() {
    StateStore store = target.serializer.store();
    if (operation != Operation.CLEAR || (target.owner != null && !store.isRoot(target.owner))) {
      store.indexes().changing(target, key, value);
    }
  }

  /**
   * Returns the position of an element in the changed collection: its key in a map, or the element itself in a
   * sequence. See {@link StoredCollection#slot}.
   */
  Object slotOf(Object element) {
    return target instanceof StoredMap ? key : element;
  }
}
