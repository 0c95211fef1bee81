package io.rafty.vertx.service.internal.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sets the owner of each collection that an entry has stored, moved or removed. */
final class CollectionPlacer {

  /** The undo record that returns a collection to its former place. {@code owner} is null for a new collection. */
  record FormerPlace(CollectionsById ids, StoredCollection collection, @Nullable StoredCollection owner,
                     @Nullable Object slot, int ownerEpoch) implements Runnable {

    @Override
    public void run() {
      collection.owner = owner;
      collection.slot = slot;
      collection.ownerEpoch = ownerEpoch;
      if (owner == null) {
        ids.remove(collection);
      }
    }

    /** True if the collection had a place, and has since been moved or removed. */
    boolean isLeft() {
      return owner != null && (collection.owner != owner
        || !owner.isSameSlot(Objects.requireNonNull(slot), Objects.requireNonNull(collection.slot)));
    }
  }

  private final StateStore store;
  private final CollectionsById ids;
  private final UndoLog undoLog;

  CollectionPlacer(StateStore store, CollectionsById ids, UndoLog undoLog) {
    this.store = store;
    this.ids = ids;
    this.undoLog = undoLog;
  }

  /**
   * Sets the owners of the collections affected by the writes since {@code mark}, and returns what the entry has
   * changed. If {@code checked} is true, throws if a collection is nested too deeply.
   */
  StateChange place(int mark, boolean checked) {
    StateChange change = new StateChange(undoLog.writesSince(mark));
    boolean nests = false;
    for (int i = 0; i < change.writes.size(); i++) {
      nests |= change.writes.get(i).target().serializer.isNesting();
    }
    if (nests) {
      placeNested(change, checked);
    }
    change.undoRecords = undoLog.mark() - mark;
    return change;
  }

  private void placeNested(StateChange change, boolean checked) {
    CollectionMoveTracker moves = new CollectionMoveTracker(store, change.writes, true);
    Map<StoredCollection, List<CollectionMoveTracker.Place>> places = new LinkedHashMap<>();
    moves.affected().forEach(collection -> places.put(collection, moves.livePlaces(collection)));
    for (StoredCollection cleared : moves.cleared()) {
      undoLog.add(() -> cleared.epoch--);
      cleared.epoch++;
    }
    places.forEach(this::move);
    for (StoredCollection placed : places.keySet()) {
      if (placed.owner == null) {
        change.removed.add(placed);
      } else if (placed.isLive()) {
        NestingLimit.placed(placed, checked);
        if (placed.bytes == 0) {
          change.added.add(new StateChange.Added(placed, store.size().ownBytes(placed)));
        }
      }
    }
    for (CollectionChange write : change.writes) {
      StoredCollection target = write.target();
      if (write.operation() == CollectionChange.Operation.CLEAR && target.serializer.isNesting()) {
        change.cleared.add(new RemovedCollectionSweeper.Elements(target, target.epoch, target.removedBy(write)));
      }
    }
  }

  private void move(StoredCollection collection, List<CollectionMoveTracker.Place> places) {
    if (places.size() > 1) {
      throw new UnstorableException("the constructor of a record puts " + collection.serializer.field() + " into two"
        + " fields: keep each argument in its own field");
    }
    undoLog.add(new FormerPlace(ids, collection, collection.owner, collection.slot, collection.ownerEpoch));
    if (places.isEmpty()) {
      collection.owner = null;
    } else {
      collection.attach(places.get(0).owner(), places.get(0).slot());
      ids.add(collection);
    }
  }
}
