package io.rafty.vertx.service.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Releases the ids of removed collections a few at a time, so that removing a large collection causes no pause. */
final class RemovedCollectionSweeper {

  private record Elements(StateCollectionSerializer shape, Iterator<@Nullable Object> rest) {
  }

  private final CollectionsById ids;
  private final StateSize size;
  private final Deque<Elements> pending = new ArrayDeque<>();

  RemovedCollectionSweeper(CollectionsById ids, StateSize size) {
    this.ids = ids;
    this.size = size;
  }

  void add(StoredCollection removed) {
    removed.owner = null;
    removed.slot = null;
    ids.remove(removed);
    size.removed(removed);
    add(removed.shape, removed.elements());
  }

  /** Adds the former elements of a collection. Their nested collections may have been moved elsewhere. */
  void add(StateCollectionSerializer shape, Iterator<@Nullable Object> elements) {
    if (shape.isNesting()) {
      pending.push(new Elements(shape, elements));
    }
  }

  /** Visits at most {@code steps} elements, and returns true if more are left. */
  boolean sweep(int steps) {
    for (int step = 0; step < steps && !pending.isEmpty(); step++) {
      Elements next = pending.element();
      if (!next.rest.hasNext()) {
        pending.pop();
        continue;
      }
      Object element = next.rest.next();
      if (element != null) {
        next.shape.forEachNested(element, true, nested -> {
          if (nested.owner != null && !nested.isLive()) {
            add(nested);
          }
        });
      }
    }
    return !pending.isEmpty();
  }
}
