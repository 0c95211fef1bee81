package io.rafty.vertx.service.internal.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Releases the ids of removed collections a few at a time, so that removing a large collection causes no pause. It gets
 * only collections that committed entries have removed, so no later entry can bring them back into the state.
 */
final class RemovedCollectionSweeper {

  /**
   * The remaining elements of a removed or cleared collection. A collection within them is released only if it is still
   * attached to {@code owner}, with an epoch below {@code beforeEpoch}.
   */
  record Elements(StoredCollection owner, long beforeEpoch, Iterator<@Nullable Object> rest) {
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
    if (removed.serializer.isNesting()) {
      add(new Elements(removed, Long.MAX_VALUE, removed.elements()));
    }
  }

  void add(Elements elements) {
    pending.push(elements);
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
        next.owner.serializer.forEachNested(element, true, nested -> {
          if (nested.owner == next.owner && nested.ownerEpoch < next.beforeEpoch) {
            add(nested);
          }
        });
      }
    }
    return !pending.isEmpty();
  }
}
