package io.rafty.vertx.service.internal.state;

/** Limits how deeply collections are nested, because a restore is recursive, and each write walks up to the root. */
final class NestingLimit {

  /** A command fails if it nests collections more deeply, because a restore could then overflow the stack. */
  static final int MAX_DEPTH = 250;

  private NestingLimit() {
  }

  /**
   * Updates the heights of a collection's owners after it has been placed in the state. If {@code checked} is true,
   * throws if the collection is nested too deeply. The stored height is only an upper bound, so the exact height is
   * computed if that bound exceeds the limit.
   */
  static void placed(StoredCollection collection, boolean checked) {
    int depth = 0;
    for (StoredCollection owner = collection.owner; owner != null; owner = owner.owner) {
      depth++;
    }
    if (checked && depth + collection.height > MAX_DEPTH && depth + measure(collection) > MAX_DEPTH) {
      throw new UnstorableException(collection.serializer.field() + " would be part of more than " + MAX_DEPTH
        + " nested collections: keep the elements in a map, and link them by their keys");
    }
    int height = collection.height;
    for (StoredCollection owner = collection.owner; owner != null; owner = owner.owner) {
      owner.height = Math.max(owner.height, ++height);
    }
  }

  private static int measure(StoredCollection collection) {
    collection.height = 0;
    if (collection.serializer.isNesting()) {
      collection.forEachElement((slot, element) -> collection.serializer.forEachNested(element, true,
        nested -> collection.height = Math.max(collection.height, measure(nested) + 1)));
    }
    return collection.height;
  }
}
