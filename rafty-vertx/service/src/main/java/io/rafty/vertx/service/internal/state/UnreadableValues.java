package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.ObjectSerializer;
import io.rafty.vertx.service.internal.json.UnreadableValue;
import io.rafty.vertx.service.internal.json.ValueHooks;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the committed values that their constructors reject, and tracks which collections contain them. A constructor
 * may read the clock or change with a deployment, so it must not decide whether a server can apply its log.
 */
public final class UnreadableValues implements ValueHooks {

  /** The unreadable elements of one collection. */
  private static final class Count {
    private final UnreadableValue first;
    private int values;

    private Count(UnreadableValue first) {
      this.first = first;
    }
  }

  private final Map<StoredCollection, Count> counts = new LinkedHashMap<>();
  private @Nullable UnreadableValue latest;
  private long created;
  /** The value of {@link #created} at the end of the last entry or restore. */
  private long settled;

  UnreadableValues() {
  }

  @Override
  public Object rejected(UnreadableValue value) {
    UnreadableValue kept = latest == null ? value : value.sharingCause(latest);
    latest = kept;
    created++;
    return kept;
  }

  /**
   * Treats a record as unreadable if one of its fields is unreadable, or if its constructor has wrapped a collection
   * with an unreadable element. A snapshot could not read that element through the wrapper.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // another instance means that the constructor has copied the value
  public Object constructed(ObjectSerializer type, @Nullable Object[] values, Object record) {
    if (!mayExist()) {
      return record;
    }
    List<UnreadableValue> hidden = new ArrayList<>(0);
    for (int i = 0; i < values.length; i++) {
      ObjectSerializer.Part part = type.parts().get(i);
      Object given = values[i];
      UnreadableValue direct = UnreadableValue.in(given);
      if (direct != null) {
        hidden.add(direct);
      } else if (given != null && part.serializer().isMutable() && part.get(record) != given) {
        part.serializer().forEachContainer(given, (serializer, view) -> Optional.ofNullable(
          counts.get(((StateCollectionSerializer) serializer).stored(view)))
            .ifPresent(count -> hidden.add(count.first)));
      }
    }
    return hidden.isEmpty() ? record : rejected(hidden.get(0).enclosedBy(type, values));
  }

  /** The number of values that were rejected so far. Callers compare it to detect a new rejection. */
  long created() {
    return created;
  }

  /** The last value that was rejected. */
  UnreadableValue latest() {
    return Objects.requireNonNull(latest);
  }

  /** False if neither the state nor the entry that is being read has an unreadable value. */
  public boolean mayExist() {
    return created != settled || !counts.isEmpty();
  }

  /** Counts the elements of a collection that has just been read. */
  void loaded(StoredCollection collection) {
    collection.elements().forEachRemaining(element -> count(collection, element, 1));
  }

  /** Updates the counts after a committed entry with these writes, or after a restore. */
  void committed(List<CollectionChange> writes) {
    for (int i = 0; i < writes.size() && mayExist(); i++) {
      CollectionChange write = writes.get(i);
      StoredCollection target = write.target();
      if (write.operation() == CollectionChange.Operation.CLEAR) {
        counts.remove(target);
      } else if (counts.containsKey(target)) {
        target.removedBy(write).forEachRemaining(old -> count(target, old, -1));
      }
      count(target, write.value(), 1);
    }
    settled = created;
  }

  private void count(StoredCollection collection, @Nullable Object element, int change) {
    UnreadableValue value = UnreadableValue.in(element);
    if (value != null) {
      Count count = counts.computeIfAbsent(collection, first -> new Count(value));
      count.values += change;
      if (count.values == 0) {
        counts.remove(collection);
      }
    }
  }

  /**
   * Describes an unreadable value of the state, if there is one. While such a value may exist, the caller must first
   * undo the uncommitted entries.
   */
  public Optional<UnreadableValueException> find() {
    for (Iterator<Map.Entry<StoredCollection, Count>> all = counts.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<StoredCollection, Count> next = all.next();
      if (next.getKey().isLive()) {
        UnreadableValue value = next.getValue().first;
        StateCollectionSerializer serializer = next.getKey().serializer;
        return Optional.of(new UnreadableValueException(serializer.field(), value.reason(), value.cause(), true,
          serializer.store().indexes().namesOn(next.getKey())));
      }
      all.remove();
    }
    return Optional.empty();
  }

  /**
   * Names the first unreadable entry of the collection that {@link #find} reports, and the entries that contain that
   * collection. The result is empty if the value is not within any entry.
   */
  public Optional<String> locate() {
    return counts.keySet().stream().filter(StoredCollection::isLive).findFirst().flatMap(collection -> {
      List<String> places = new ArrayList<>();
      describeFirst(collection, element -> UnreadableValue.in(element) != null).ifPresent(places::add);
      for (StoredCollection inner = collection; inner.owner != null; inner = inner.owner) {
        Object container = inner.owner.elementAt(Objects.requireNonNull(inner.slot));
        describeFirst(inner.owner, element -> isSame(element, container)).ifPresent(places::add);
      }
      return Optional.of(String.join(", in ", places)).filter(text -> !text.isEmpty());
    });
  }

  @SuppressWarnings("ReferenceEquality") // equal elements may be in several places
  private static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }

  private static Optional<String> describeFirst(StoredCollection collection, Predicate<@Nullable Object> matches) {
    StateCollectionSerializer serializer = collection.serializer;
    Optional<String> place = Optional.empty();
    if (collection instanceof StoredMap map) {
      place = map.entries().entrySet().stream().filter(entry -> matches.test(entry.getValue())).findFirst()
        .map(entry -> "the entry " + map.shown(entry.getKey()));
    } else if (collection instanceof StoredSequence list && serializer.kind() != StateCollectionSerializer.Kind.CELL) {
      place = IntStream.range(0, list.size()).filter(index -> matches.test(list.get(index))).boxed().findFirst()
        .map(index -> "the index " + index);
    }
    return place.map(text -> text + " of " + serializer.field());
  }
}
