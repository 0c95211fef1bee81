package io.rafty.vertx.service.state;

import io.rafty.vertx.service.json.ObjectSerializer;
import io.rafty.vertx.service.json.ValueHooks;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * Observes the fields that an entry leaves out, because their version is not reached. Losing them is documented, unless
 * the command has moved data there, which then would be nowhere.
 */
final class DiscardedFields implements ValueHooks {

  private final List<CollectionChange> writes;
  private final Supplier<CollectionMoveTracker> moves;
  private final HandlerWarnings warnings;

  private boolean checkedRemovals;

  DiscardedFields(List<CollectionChange> writes, Supplier<CollectionMoveTracker> moves,
                  HandlerWarnings warnings) {
    this.writes = writes;
    this.moves = moves;
    this.warnings = warnings;
  }

  @Override
  public boolean observesOmitted() {
    return true;
  }

  @Override
  public void omitted(ObjectSerializer.Part field, Object value) {
    warnings.discarded("a write to " + field.label());
    field.serializer().forEachContainer(value, (type, container) ->
      check(field, (StateCollectionSerializer) type, container));
  }

  private void check(ObjectSerializer.Part field, StateCollectionSerializer serializer, Object container) {
    Collection<?> elements = serializer.elementsOf(container);
    if (elements.isEmpty()) {
      return;
    }
    StoredCollection stored = serializer.stored(container);
    if (stored != null && stored.id != StoredCollection.NO_ID) {
      // in its only other place, it would be stored too
      if (moves.get().livePlaces(stored).size() < 2) {
        throw new EarlyMoveException(stored.serializer.field(), field);
      }
      return;
    }
    // a new cell is usually a counter
    if (serializer.kind() != StateCollectionSerializer.Kind.CELL && !checkedRemovals) {
      checkedRemovals = true;
      NetWrites.losingElements(writes).filter(old -> old.id != StoredCollection.NO_ID).findFirst().ifPresent(old -> {
        throw new EarlyMoveException(old.serializer.field(), field);
      });
    }
    for (Object element : serializer.isNesting() ? elements : List.of()) {
      if (element != null) {
        serializer.element().forEachContainer(element, (type, nested) ->
          check(field, (StateCollectionSerializer) type, nested));
      }
    }
  }
}
