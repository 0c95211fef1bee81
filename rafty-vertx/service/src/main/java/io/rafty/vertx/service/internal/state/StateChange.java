package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.List;

/**
 * What one entry has done to the collections. It is recorded when the entry ends, so that its commit does not depend on
 * the later entries that may have been evaluated by then.
 */
public final class StateChange {

  /** A collection that was added to the state, and its size in bytes at the end of the entry. */
  record Added(StoredCollection collection, long bytes) {
  }

  final List<CollectionChange> writes;
  final List<Added> added = new ArrayList<>(0);
  /** The collections that have left the state. */
  final List<StoredCollection> removed = new ArrayList<>(0);
  /** The former elements of the collections that were cleared. */
  final List<RemovedCollectionSweeper.Elements> cleared = new ArrayList<>(0);
  int undoRecords;

  StateChange(List<CollectionChange> writes) {
    this.writes = writes;
  }
}
