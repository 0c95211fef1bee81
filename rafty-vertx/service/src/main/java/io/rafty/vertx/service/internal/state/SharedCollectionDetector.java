package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fails a handler that has left a mutable collection in two places, because each place would get its own copy. A
 * collection that Kotlin declares as read-only is exempt, because {@code copy()} shares it, and no handler can change
 * it. So is a collection that a migration copies from its source.
 */
final class SharedCollectionDetector {

  /**
   * The collection classes whose size cannot change, so that sharing them is allowed. Kotlin's {@code listOf}
   * and {@code emptyList} return them, and many constants in Java use them.
   */
  private static final Set<String> FIXED_SIZE = Set.of("java.util.Arrays$ArrayList", "java.util.Collections$CopiesList",
    "kotlin.collections.EmptyList", "kotlin.collections.EmptySet", "kotlin.collections.EmptyMap");

  /** {@code places} counts how often the collection is in each field. */
  private record Shared(String field, Map<String, Integer> places) {

    void add(String place, int count) {
      places.merge(place, count, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  private final StateStore store;
  private final CollectionMoveTracker moves;
  private final IdentityHashMap<Object, Shared> byIdentity = new IdentityHashMap<>();
  private final List<Shared> inOrder = new ArrayList<>();

  private SharedCollectionDetector(StateStore store, CollectionMoveTracker moves) {
    this.store = store;
    this.moves = moves;
  }

  /**
   * Throws if a collection ends up in two places. It follows the writes in order, because a collection that was written
   * twice may only have moved.
   */
  static void requireNoneShared(StateStore store, List<CollectionChange> writes, CollectionMoveTracker moves) {
    SharedCollectionDetector detector = new SharedCollectionDetector(store, moves);
    writes.forEach(detector::follow);
    for (StoredCollection stored : List.copyOf(moves.affected())) {
      if (!stored.serializer.isReadOnly() && !store.isInMigrationSource(stored)) {
        Shared shared = detector.newShared(stored.serializer);
        moves.livePlaces(stored).forEach(place -> shared.add(place.owner().serializer.field(), 1));
      }
    }
    for (Shared shared : detector.inOrder) {
      if (shared.places.values().stream().mapToInt(Integer::intValue).sum() > 1) {
        throw new UnstorableException("it stores one collection of " + shared.field + " in two places, in "
          + String.join(" and in ", shared.places.keySet()) + ". Each place gets its own copy, so a later change shows"
          + " in only one: store it once and its key in the other place, or store a copy");
      }
    }
  }

  private Shared newShared(StateCollectionSerializer serializer) {
    Shared shared = new Shared(serializer.field(), new LinkedHashMap<>());
    inOrder.add(shared);
    return shared;
  }

  private void follow(CollectionChange write) {
    StoredCollection target = write.target();
    if (!target.serializer.isNesting() || (!store.isRoot(target) && moves.livePlaces(target).isEmpty())) {
      return;
    }
    String place = target.serializer.field();
    target.removedBy(write).forEachRemaining(old -> forEachOwn(target.serializer, old, own -> own.add(place, -1)));
    forEachOwn(target.serializer, write.value(), own -> own.add(place, 1));
  }

  /** Calls the action for each mutable collection that the handler has created within an element. */
  private void forEachOwn(StateCollectionSerializer owner, @Nullable Object element, Consumer<Shared> action) {
    if (element == null) {
      return;
    }
    owner.element().forEachContainer(element, (type, container) -> {
      StateCollectionSerializer serializer = (StateCollectionSerializer) type;
      StoredCollection stored = serializer.stored(container);
      if (serializer.isReadOnly() || (stored != null && stored.isLive())) {
        return;
      }
      if (!StateCollectionSerializer.isImmutable(container) && !FIXED_SIZE.contains(container.getClass().getName())) {
        action.accept(byIdentity.computeIfAbsent(container, first -> newShared(serializer)));
      }
      if (serializer.isNesting()) {
        serializer.elementsOf(container).forEach(each -> forEachOwn(serializer, each, action));
      }
    });
  }
}
