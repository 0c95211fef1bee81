package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The content of a map, or of a set whose elements are the keys.
 *
 * <p>A schema cannot show that a {@code compareTo} method or a constructor has changed, so a restore fails if two keys
 * collide. In the log, replacing the value of such a key is written as a removal and an insertion, and the first entry
 * of the term announces this. An insertion that finds its key is then a collision too. For the same reason, the log has
 * no write for a range of a map, whose meaning would depend on {@code compareTo}.
 */
final class StoredMap extends StoredCollection {

  /** The value of each key of a set. */
  static final Object PRESENT = true;

  private static final int MAX_SHOWN_CHARS = 80;

  private BTreeMap entries;

  StoredMap(StateCollectionSerializer serializer, long id, BTreeMap entries) {
    super(serializer, id);
    this.entries = entries;
  }

  /** Returns the tree, which the caller must not change. {@link #clear} replaces it by a new tree. */
  BTreeMap entries() {
    return entries;
  }

  /** Returns a key as JSON for a message, shortened if it is long. */
  String shown(Object key) {
    String json = serializer.store().elementCopies().json(serializer, key).toString();
    return json.length() <= MAX_SHOWN_CHARS ? json : json.substring(0, MAX_SHOWN_CHARS) + "...";
  }

  /** Returns the stored key that compares as equal to the given key, or null. */
  @Nullable Object storedKey(Object key) {
    Object floor = entries.floorKey(key);
    return floor != null && serializer.order().compare(floor, key) == 0 ? floor : null;
  }

  /** Returns the value of a key, or {@link CollectionChange#ABSENT}. */
  @Nullable Object find(Object key) {
    return entries.getOrDefault(key, CollectionChange.ABSENT);
  }

  /** {@code old} is the result of {@link #find}. As in a {@code TreeMap}, a stored key is kept. */
  void put(Object key, @Nullable Object value, @Nullable Object old) {
    Object kept = CollectionChange.isAbsent(old) || serializer.order().isExact() ? key
      : Objects.requireNonNullElse(storedKey(key), key);
    write(new CollectionChange(CollectionChange.Operation.PUT, this, kept, value, old), () -> entries.put(kept, value));
  }

  /** Puts a value permanently. The put is never undone and moves no collection, so it needs no undo record. */
  void putForGood(Object key, @Nullable Object value) {
    saveForSnapshot(key);
    serializer.store().indexes().changing(this, key, value);
    int size = entries.size();
    Object old = entries.put(key, value);
    serializer.store().size().put(this, key, value, entries.size() == size ? old : CollectionChange.ABSENT);
  }

  /** Returns the previous value, or {@link CollectionChange#ABSENT}. */
  @Nullable Object remove(Object key) {
    return remove(key, () -> entries.remove(key));
  }

  /** Removes a key for an iterator, which must perform the removal itself to stay valid. */
  @Nullable Object remove(Object key, Runnable removal) {
    Map.Entry<Object, @Nullable Object> old = entries.floorEntry(Objects.requireNonNull(key));
    if (old == null || serializer.order().compare(old.getKey(), key) != 0) {
      return CollectionChange.ABSENT;
    }
    write(new CollectionChange(CollectionChange.Operation.REMOVE, this, old.getKey(), null, old.getValue()), removal);
    return old.getValue();
  }

  @Override
  void clear() {
    BTreeMap empty = serializer.newTree();
    if (!entries.isEmpty()) {
      serializer.store().frozen(this);
      serializer.store().record(new CollectionChange(CollectionChange.Operation.CLEAR, this, 0, null, entries));
      entries = empty;
    }
  }

  private void write(CollectionChange write, Runnable change) {
    StateStore store = serializer.store();
    try {
      saveForSnapshot(write.key());
      store.record(write);
      change.run();
    } catch (StackOverflowError | OutOfMemoryError interruption) {
      // no method call here: the stack may be exhausted
      store.interrupted = this;
      throw interruption;
    }
  }

  private void saveForSnapshot(Object key) {
    if (serializer.store().frozen(this) instanceof FrozenEntries frozen) {
      frozen.map.beforeWrite(entries, key);
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the key may have changed, so only its identity finds it
  void undo(CollectionChange write) {
    if (write.operation() == CollectionChange.Operation.CLEAR) {
      entries = (BTreeMap) Objects.requireNonNull(write.old());
      return;
    }
    saveForSnapshot(write.key());
    if (CollectionChange.isAbsent(write.old())) {
      int size = entries.size();
      entries.remove(write.key());
      if (entries.size() == size) {
        // an inconsistent compareTo must not leave an uncommitted key
        entries.keySet().removeIf(key -> key == write.key());
      }
    } else {
      entries.put(write.key(), write.old());
    }
  }

  @Override
  void redo(CollectionChange write) {
    saveForSnapshot(write.key());
    if (write.operation() == CollectionChange.Operation.PUT) {
      entries.put(write.key(), write.value());
    } else {
      entries.remove(write.key());
    }
  }

  @Override
  void forEachElement(BiConsumer<Object, Object> action) {
    entries.forEach((key, value) -> {
      if (value != null) {
        action.accept(key, value);
      }
    });
  }

  @Override
  Iterator<@Nullable Object> elements() {
    return entries.values().iterator();
  }

  @Override
  @SuppressWarnings("unchecked") // clear() has recorded a map of this type
  Iterator<@Nullable Object> removedBy(CollectionChange write) {
    if (write.operation() == CollectionChange.Operation.CLEAR) {
      return ((Map<Object, @Nullable Object>) Objects.requireNonNull(write.old())).values().iterator();
    }
    return Collections.<@Nullable Object>singleton(CollectionChange.isAbsent(write.old()) ? null : write.old())
      .iterator();
  }

  @Override
  @Nullable Object elementAt(Object key) {
    return entries.get(key);
  }

  @Override
  boolean isSameSlot(Object one, Object other) {
    return serializer.order().compare(one, other) == 0;
  }

  @Override
  void rewrite(List<Object> keys, boolean repeated) {
    for (Object key : keys) {
      if (entries.containsKey(key)) {
        put(key, find(key), find(key));
      }
    }
  }

  @Override
  Frozen freeze() {
    return new FrozenEntries(serializer, new FrozenMapReader<>(entries));
  }

  private record FrozenEntries(StateCollectionSerializer serializer, FrozenMapReader<Object, @Nullable Object> map)
      implements Frozen {

    @Override
    public boolean writeNext(JsonGenerator out, TypeSerializer.Rules rules) throws IOException {
      Map.Entry<Object, @Nullable Object> entry = map.next();
      if (entry != null) {
        serializer.writeEntry(out, entry.getKey(), entry.getValue(), rules);
      }
      return entry != null;
    }
  }
}
