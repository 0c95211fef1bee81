package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Determines where nested collections are after the writes of one command, which may have moved, shared or removed
 * them.
 */
final class CollectionMoveTracker {

  /**
   * A position within {@code owner} that holds a nested collection. {@code clears} is how often the command had cleared
   * the owner by then, so a later clear invalidates the place.
   */
  record Place(StoredCollection owner, int clears, Object slot) {
  }

  private final StateStore store;
  private final boolean decoded;
  /** All places of the collections that the writes have stored or removed. */
  private final Map<StoredCollection, List<Place>> places = new LinkedHashMap<>();
  private final Map<StoredCollection, Integer> clears = new HashMap<>();
  /** Caches the live places of a collection with several places, because each of them asks for all. */
  private final Map<StoredCollection, List<Place>> liveOfShared = new HashMap<>();

  /** Follows the writes, which come from a log entry if {@code decoded}, and otherwise from a handler. */
  CollectionMoveTracker(StateStore store, List<CollectionChange> writes, boolean decoded) {
    this.store = store;
    this.decoded = decoded;
    for (CollectionChange write : writes) {
      if (write.target().serializer.isNesting()) {
        follow(write);
      }
    }
  }

  private void follow(CollectionChange write) {
    StoredCollection target = write.target();
    if (write.operation() == CollectionChange.Operation.CLEAR) {
      clears.merge(target, 1, Integer::sum);
      return;
    }
    target.removedBy(write).forEachRemaining(old -> {
      if (old != null) {
        target.serializer.forEachNested(old, decoded, nested -> remove(nested, target, write.slotOf(old)));
      }
    });
    Object value = write.value();
    if (value != null) {
      add(target, write.slotOf(value), value);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a collection may be in equal places twice, and only one of them is removed
  private void remove(StoredCollection nested, StoredCollection owner, Object slot) {
    List<Place> all = placesOf(nested);
    all.stream().filter(place -> place.owner == owner && place.clears == clearsOf(owner)
      && owner.isSameSlot(place.slot, slot)).findFirst().ifPresent(found -> all.removeIf(place -> place == found));
  }

  private void add(StoredCollection owner, Object slot, Object element) {
    owner.serializer.forEachNested(element, decoded, nested -> {
      boolean isNew = nested.owner == null && !places.containsKey(nested);
      placesOf(nested).add(new Place(owner, clearsOf(owner), slot));
      if (isNew && nested.serializer.isNesting()) {
        nested.forEachElement((innerSlot, inner) -> add(nested, innerSlot, inner));
      }
    });
  }

  private int clearsOf(StoredCollection collection) {
    return clears.getOrDefault(collection, 0);
  }

  private List<Place> placesOf(StoredCollection collection) {
    return places.computeIfAbsent(collection, first -> {
      List<Place> all = new ArrayList<>(2);
      placeBefore(collection).ifPresent(all::add);
      return all;
    });
  }

  private static Optional<Place> placeBefore(StoredCollection collection) {
    StoredCollection owner = collection.owner;
    return owner == null || collection.ownerEpoch != owner.epoch ? Optional.empty()
      : Optional.of(new Place(owner, 0, Objects.requireNonNull(collection.slot)));
  }

  /** The collections that the writes have stored or removed. */
  Set<StoredCollection> affected() {
    return places.keySet();
  }

  Set<StoredCollection> cleared() {
    return clears.keySet();
  }

  /** Returns those places of a collection that are still reachable from the root of the state. */
  List<Place> livePlaces(StoredCollection collection) {
    return placesOf(collection).size() > 1 ? liveOfShared.computeIfAbsent(collection, this::findLivePlaces)
      : findLivePlaces(collection);
  }

  private List<Place> findLivePlaces(StoredCollection collection) {
    Set<StoredCollection> visited = new HashSet<>();
    List<Place> live = new ArrayList<>(1);
    for (Place place : placesOf(collection)) {
      visited.clear();
      if (isLive(place, visited)) {
        live.add(place);
      }
    }
    return live;
  }

  /**
   * True if a place is reachable from the root of the state. {@code visited} is needed because a collection that was
   * moved into its own element forms a cycle.
   */
  private boolean isLive(Place start, Set<StoredCollection> visited) {
    for (Optional<Place> next = Optional.of(start); next.isPresent(); next = placeBefore(next.get().owner)) {
      StoredCollection owner = next.get().owner;
      if (next.get().clears != clearsOf(owner)) {
        return false;
      } else if (store.isRoot(owner)) {
        return true;
      } else if (places.containsKey(owner)) {
        return visited.add(owner) && placesOf(owner).stream().anyMatch(place -> isLive(place, visited));
      }
    }
    return false;
  }
}
