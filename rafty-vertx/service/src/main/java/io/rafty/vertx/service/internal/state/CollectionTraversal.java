package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.Json;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Visits the elements of one collection within one transaction. Its position can be stored, and resumed in a later
 * transaction.
 */
public final class CollectionTraversal {

  /** A view whose elements a migration can visit. */
  interface View {

    Source source();
  }

  /**
   * The elements of a view.
   *
   * @param collection the collection behind the view; null if the view shows only a part of it, or reorders it
   * @param elementAt returns the element for a key, or for an index in a sequence
   */
  record Source(@Nullable StoredCollection collection, Function<Object, @Nullable Object> elementAt) {
  }

  private final StateStore store;
  private final Source source;
  /** The stored collection; null for a list that is not stored, such as a copy that a constructor has made. */
  private final @Nullable StoredCollection collection;
  private final Collection<?> elements;
  /** The key or index of the last element that was visited. */
  private @Nullable Object position;
  /** The key at which a backfill ends; null for any other traversal. */
  private @Nullable Object lastKey;
  private long visited;

  private CollectionTraversal(StateStore store, Collection<?> elements) {
    this.store = store;
    this.elements = elements;
    this.source = elements instanceof View view ? view.source()
      : new Source(null, index -> ((List<?>) elements).get((Integer) index));
    this.collection = source.collection;
  }

  /** Begins before the first element of a top-level collection. Throws for any other collection. */
  public static CollectionTraversal ofSource(StateStore store, Collection<?> elements) {
    CollectionTraversal traversal = new CollectionTraversal(store, elements);
    traversal.path();
    return traversal;
  }

  /**
   * Begins before the first part of an element of this traversal. A list that was computed from the element is
   * rejected, because the next transaction could get another list, in which the position would skip or repeat parts.
   */
  public CollectionTraversal partsOf(@Nullable Object element, Collection<?> parts) {
    CollectionTraversal traversal = new CollectionTraversal(store, parts.isEmpty() ? List.of() : parts);
    if (traversal.collection == null && !parts.isEmpty() && !(parts instanceof List && isFieldOf(element, parts))) {
      throw new UnstorableException("the parts of an element must be a whole list, set or queue within it, or the"
        + " keySet(), values() or entrySet() of a map there, and not a copy: filter the parts in the function");
    }
    return traversal;
  }

  @SuppressWarnings("ReferenceEquality") // identity matters, because an equal list may be a computed copy
  private boolean isFieldOf(@Nullable Object element, Collection<?> list) {
    StateCollectionSerializer serializer = Objects.requireNonNull(collection).serializer;
    List<Object> fields = new ArrayList<>();
    BiConsumer<TypeSerializer, @Nullable Object> collect = (type, value) -> {
      if (value != null) {
        type.forEachContainer(value, (any, container) -> fields.add(container));
      }
    };
    if (element instanceof Map.Entry<?, ?> entry) {
      collect.accept(serializer.key(), entry.getKey());
      collect.accept(serializer.element(), entry.getValue());
    } else {
      collect.accept(elements instanceof Set ? serializer.key() : serializer.element(), element);
    }
    return fields.stream().anyMatch(field -> field == list);
  }

  /** The name of a top-level collection for {@link CollectionAccessBlocker}. */
  public String path() {
    return store.locks().pathOf(collection).orElseThrow(() -> new IllegalArgumentException("the source of a migration"
      + " must be a whole set, list or queue in a field of the state, or the keySet(), values() or entrySet() of a map"
      + " there, and a backfill needs such a whole map itself: filter the elements in its function"));
  }

  /** Lets the open transaction store copies of the collections within this source, as a migration may. */
  public void allowCopies() {
    store.migrating(collection);
  }

  public int size() {
    return elements.size();
  }

  /** The number of elements after the position of an earlier traversal, up to and including this position. */
  public int countSince(CollectionTraversal earlier) {
    Object last = Objects.requireNonNull(position);
    if (collection instanceof StoredMap map) {
      NavigableMap<Object, @Nullable Object> visited = map.entries().headMap(last, true);
      return (earlier.position == null ? visited : visited.tailMap(earlier.position, false)).size();
    }
    return (Integer) last - (earlier.position == null ? -1 : (Integer) earlier.position);
  }

  /** The element at the position. */
  public @Nullable Object current() {
    return source.elementAt.apply(Objects.requireNonNull(position));
  }

  /** The position as JSON. An element must have been visited. */
  public String position() {
    Object last = Objects.requireNonNull(position);
    return collection instanceof StoredMap ? encodeKey(last) : last.toString();
  }

  /** Names the element at a position, for a message. */
  public String describe(String json) {
    return (collection instanceof StoredMap ? "the entry " : "the index ") + json;
  }

  /** The number of elements that this traversal has visited. */
  public long visited() {
    return visited;
  }

  private StoredMap map() {
    return (StoredMap) Objects.requireNonNull(collection);
  }

  private String encodeKey(Object key) {
    return store.elementCopies().json(map().serializer, key).toString();
  }

  private Object decodeKey(String json) {
    return Objects.requireNonNull(
      Json.decode(map().serializer.key(), Buffer.buffer(json), TypeSerializer.Rules.LENIENT));
  }

  /** Begins a backfill of a map that is not empty, and returns the key at which it ends, as JSON. */
  public String beginBackfill() {
    Object largest = map().entries().lastKey();
    lastKey = largest;
    return encodeKey(largest);
  }

  /**
   * Continues a backfill after the key {@code after}, up to and including the key {@code last}. Neither key needs to
   * exist any more. The keys may have gained a field meanwhile, which does not change their order. A backfill has a
   * recorded schema, and the schema check rejects code with any other change to the fields of a key. A changed
   * {@code compareTo} is noticed only if it swaps these two keys, which would end the backfill at once.
   */
  public void resumeBackfill(String after, String last) {
    position = decodeKey(after);
    endAt(last);
    if (map().serializer.order().compare(decodeKey(after), decodeKey(last)) >= 0) {
      throw new UnstorableException("the order of the keys of " + field() + " has changed: deploy a version with the"
        + " old order until the backfill has ended");
    }
  }

  /** Makes a backfill end at this key, which is given as JSON. */
  public void endAt(String last) {
    lastKey = decodeKey(last);
  }

  /**
   * Continues after a position. The keys may have gained a field or a wider type meanwhile. Neither changes their
   * order, and neither can be taken back, so they must not stop the migration.
   */
  public void resumeAfter(String json) {
    position = collection instanceof StoredMap ? decodeKey(json) : Integer.valueOf(json);
    String current = position();
    if (!current.equals(json) && !isExtensionOf(parse(json), parse(current))) {
      throw new UnstorableException("the keys of " + field() + " have changed, and perhaps the order of its elements:"
        + " until the migration has ended, deploy a version that has the old fields in their old order, and a"
        + " constructor that leaves their values as they are");
    }
  }

  private static @Nullable Object parse(String json) {
    return Buffer.buffer(json).toJsonValue();
  }

  /** True if a JSON value has kept all its values, in their order. */
  static boolean isExtensionOf(@Nullable Object before, @Nullable Object after) {
    return switch (before) {
      case JsonObject old when after instanceof JsonObject now ->
        now.fieldNames().stream().filter(old::containsKey).toList().equals(List.copyOf(old.fieldNames()))
          && old.stream().allMatch(field -> isExtensionOf(field.getValue(), now.getValue(field.getKey())));
      case JsonArray old when after instanceof JsonArray now -> old.size() == now.size()
        && IntStream.range(0, old.size()).allMatch(at -> isExtensionOf(old.getValue(at), now.getValue(at)));
      case Number old when after instanceof Number now ->
        new BigDecimal(old.toString()).compareTo(new BigDecimal(now.toString())) == 0;
      case null, default -> Objects.equals(before, after);
    };
  }

  private String field() {
    return Objects.requireNonNull(collection).serializer.field();
  }

  private @Nullable Object following() {
    if (collection instanceof StoredMap map) {
      Object key = position != null ? map.entries().higherKey(position) : map.entries().isEmpty() ? null
        : map.entries().firstKey();
      return key == null || lastKey == null || map.serializer.order().compare(key, lastKey) <= 0 ? key : null;
    }
    int next = position == null ? 0 : (Integer) position + 1;
    return next < elements.size() ? next : null;
  }

  public boolean hasNext() {
    return following() != null;
  }

  /** Passes the next element to the action. Throws if the action's writes could repeat or skip another element. */
  public void visitNext(Consumer<@Nullable Object> action) {
    Object current = Objects.requireNonNull(following());
    position = current;
    visited++;
    int mark = store.mark();
    action.accept(source.elementAt.apply(current));
    for (CollectionChange write : store.writesSince(mark)) {
      boolean changesOther = write.target() == collection && !changesOnly(write, current);
      if (lastKey != null && (changesOther || isWithinOtherEntry(write.target(), current))) {
        throw new UnstorableException("in " + field() + ", a backfill may only change, replace or remove the current"
          + " entry: change other entries with commands, or when the backfill visits them");
      } else if (changesOther) {
        throw new UnstorableException("a migration may only replace the current element of " + field() + ", or remove"
          + " it from a map or set: put other elements into a new collection");
      }
    }
  }

  private boolean isWithinOtherEntry(StoredCollection nested, Object current) {
    Object key = keyOfOwner(nested);
    return key != null && !map().isSameSlot(key, current);
  }

  /** Returns the key of this map's entry that contains the nested collection at any depth, or null if no entry does. */
  private @Nullable Object keyOfOwner(StoredCollection nested) {
    for (StoredCollection each = nested; each.owner != null; each = each.owner) {
      if (each.owner == collection) {
        return each.slot;
      }
    }
    return null;
  }

  /** The keys of the entries of this map that were written since a mark, at any depth, and still exist. */
  public List<Object> keysWrittenSince(int mark) {
    Set<Object> keys = new TreeSet<>(map().serializer.order()::compare);
    for (CollectionChange write : store.writesSince(mark)) {
      boolean isPut = write.target() == collection && write.operation() == CollectionChange.Operation.PUT;
      Object key = isPut ? write.key() : keyOfOwner(write.target());
      if (key != null && map().entries().containsKey(key)) {
        keys.add(key);
      }
    }
    return List.copyOf(keys);
  }

  /** The element of a map with that key, which must exist. */
  public @Nullable Object elementAt(Object key) {
    return source.elementAt.apply(key);
  }

  /** Throws if the collection itself has been written since a mark, while the parts of an element were visited. */
  public void requireUnchanged(int mark) {
    if (store.writesSince(mark).stream().anyMatch(write -> write.target() == collection)) {
      throw new UnstorableException("a migration that visits the parts of an element must not write to " + field()
        + " itself: change the parts, and replace or remove the elements in a later migration");
    }
  }

  /**
   * Throws unless the next transaction would get the same collection of parts, because the position is valid only in
   * that collection.
   */
  public void requireSameCollection(Collection<?> next) {
    if (new CollectionTraversal(store, next).collection != collection) {
      throw new UnstorableException("a migration must not replace or move the collection whose parts it visits: change"
        + " the parts, and replace that collection in a later migration");
    }
  }

  private boolean changesOnly(CollectionChange write, Object current) {
    return collection instanceof StoredMap map
      ? write.operation() != CollectionChange.Operation.CLEAR && map.isSameSlot(write.key(), current)
      : write.operation() == CollectionChange.Operation.SET && write.key().equals(current);
  }
}
