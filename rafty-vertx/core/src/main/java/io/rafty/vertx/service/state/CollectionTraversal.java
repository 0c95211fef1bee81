package io.rafty.vertx.service.state;

import io.rafty.vertx.service.json.Json;
import io.rafty.vertx.service.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Visits the elements of one top-level collection within one transaction. Its position can be stored, and resumed in a
 * later transaction.
 */
public final class CollectionTraversal {

  /** A view whose elements a migration can visit. */
  interface View {

    Source source();
  }

  /**
   * The elements of a view.
   *
   * @param collection null if the view shows only a part of it, or another order
   * @param elementAt  takes a key, or the index in a sequence
   */
  record Source(@Nullable StoredCollection collection, Function<Object, @Nullable Object> elementAt) {
  }

  private final StateStore store;
  private final Source source;
  private final StoredCollection collection;
  private final String path;
  /** The key or index of the last element that was visited. */
  private @Nullable Object position;

  /** Begins before the first element. Throws an {@link IllegalArgumentException} for any other collection. */
  public CollectionTraversal(StateStore store, Collection<?> elements) {
    this.store = store;
    this.source = elements instanceof View view ? view.source() : new Source(null, key -> key);
    this.path = store.locks().pathOf(source.collection).orElseThrow(() -> new IllegalArgumentException("the source of"
      + " a migration must be a whole set, list or queue in a field of the state, or the keySet(), values() or"
      + " entrySet() of a map there: filter the elements in its function"));
    this.collection = Objects.requireNonNull(source.collection);
  }

  /** The name of the collection for {@link CollectionAccessBlocker}. */
  public String path() {
    return path;
  }

  /** The position as JSON. An element must have been visited. */
  public String position() {
    Object last = Objects.requireNonNull(position);
    return collection instanceof StoredMap ? store.elementCopies().json(collection.shape, last).toString()
      : last.toString();
  }

  /** Continues after a position. */
  public void resumeAfter(String json) {
    position = collection instanceof StoredMap
      ? Json.decode(collection.shape.key(), Buffer.buffer(json), TypeSerializer.Rules.LENIENT) : Integer.valueOf(json);
    if (!position().equals(json)) {
      throw new UnstorableException("the fields of the keys of " + collection.shape.field() + " have changed, and with"
        + " them the order of its elements: deploy a version with the old keys until the migration has ended");
    }
  }

  private @Nullable Object following() {
    if (collection instanceof StoredMap map) {
      return position != null ? map.entries().higherKey(position) : map.entries().isEmpty() ? null
        : map.entries().firstKey();
    }
    int next = position == null ? 0 : (Integer) position + 1;
    return next < ((StoredListOrQueue) collection).size() ? next : null;
  }

  public boolean hasNext() {
    return following() != null;
  }

  /** Passes the next element to the action. Throws if the action's writes could repeat or skip another element. */
  public void visitNext(Consumer<@Nullable Object> action) {
    Object current = Objects.requireNonNull(following());
    position = current;
    int mark = store.mark();
    action.accept(source.elementAt.apply(current));
    for (CollectionChange write : store.writesSince(mark)) {
      if (write.target() == collection && !changesOnly(write, current)) {
        throw new UnstorableException("a migration may only replace the current element of " + collection.shape.field()
          + ", or remove it from a map or set: put other elements into a new collection");
      }
    }
  }

  private boolean changesOnly(CollectionChange write, Object current) {
    return collection instanceof StoredMap
      ? write.operation() != CollectionChange.Operation.CLEAR && collection.isSameSlot(write.key(), current)
      : write.operation() == CollectionChange.Operation.SET && write.key().equals(current);
  }
}
