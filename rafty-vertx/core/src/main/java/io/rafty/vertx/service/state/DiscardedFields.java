package io.rafty.vertx.service.state;

import io.rafty.vertx.service.json.ObjectSerializer;
import io.rafty.vertx.service.json.ValueHooks;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * Observes the fields that a log entry leaves out, because not all members have reached their version. Dropping their
 * values is documented behavior. A command that has moved existing data into such a field is rejected, because that
 * data would be lost.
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
      // nothing is lost if the collection is also stored in a second place
      if (moves.get().livePlaces(stored).size() < 2) {
        throw new EarlyMoveException(stored.serializer.field(), field);
      }
      return;
    }
    // a new cell is usually a counter, and not data that the command has removed elsewhere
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
