package io.rafty.vertx.service.state;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Warns about a mutable collection that a handler has left in two places. Each place gets its own copy. A collection
 * that Kotlin declares as read-only is exempt, because {@code copy()} shares it, and no handler can change it.
 */
final class SharedCollectionDetector {

  /**
   * The collection classes whose size cannot change, so that sharing them causes no warning. Kotlin's {@code listOf}
   * and {@code emptyList} return them, and many constants in Java use them.
   */
  private static final Set<String> FIXED_SIZE = Set.of("java.util.Arrays$ArrayList", "java.util.Collections$CopiesList",
    "kotlin.collections.EmptyList", "kotlin.collections.EmptySet", "kotlin.collections.EmptyMap");

  private record Shared(String field, List<String> places) {
  }

  private final CollectionMoveTracker moves;
  private final IdentityHashMap<Object, Shared> byIdentity = new IdentityHashMap<>();
  private final List<Shared> inOrder = new ArrayList<>();

  private SharedCollectionDetector(CollectionMoveTracker moves) {
    this.moves = moves;
  }

  /**
   * Warns about each collection that ends up in two places. It follows the writes in order, because a collection that
   * was written twice may only have moved.
   */
  static void report(List<CollectionChange> writes, CollectionMoveTracker moves, HandlerWarnings warnings) {
    SharedCollectionDetector detector = new SharedCollectionDetector(moves);
    writes.forEach(detector::follow);
    for (StoredCollection stored : List.copyOf(moves.affected())) {
      if (!stored.serializer.isReadOnly()) {
        detector.inOrder.add(new Shared(stored.serializer.field(),
          moves.livePlaces(stored).stream().map(place -> place.owner().serializer.field()).toList()));
      }
    }
    detector.inOrder.stream().filter(shared -> shared.places.size() > 1).forEach(shared ->
      warnings.mistake("it stores one collection of " + shared.field + " in two places, in "
        + String.join(" and in ", new LinkedHashSet<>(shared.places)) + ". Each place gets its own copy, so a later"
        + " change shows in only one: store it once and its key in the other place, or store a copy"));
  }

  private void follow(CollectionChange write) {
    StoredCollection target = write.target();
    if (!target.serializer.isNesting() || (moves.affected().contains(target) && moves.livePlaces(target).isEmpty())) {
      return;
    }
    String place = target.serializer.field();
    target.removedBy(write).forEachRemaining(old -> forEachOwn(target.serializer, old, places -> places.remove(place)));
    forEachOwn(target.serializer, write.value(), places -> places.add(place));
  }

  /**
   * For each mutable collection that the handler has created within an element, passes the list of its places to the
   * action.
   */
  private void forEachOwn(StateCollectionSerializer owner, @Nullable Object element, Consumer<List<String>> action) {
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
        action.accept(byIdentity.computeIfAbsent(container, first -> {
          inOrder.add(new Shared(serializer.field(), new ArrayList<>()));
          return inOrder.get(inOrder.size() - 1);
        }).places);
      }
      if (serializer.isNesting()) {
        serializer.elementsOf(container).forEach(each -> forEachOwn(serializer, each, action));
      }
    });
  }
}
