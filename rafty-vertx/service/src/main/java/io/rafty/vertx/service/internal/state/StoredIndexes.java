package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.TypeSerializers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one state. They include the writes of uncommitted entries, and treat an undo like any other change.
 */
public final class StoredIndexes {

  /** The set that collects the fields which the running index function reads; null if no index function is running. */
  @Nullable Set<StateCollectionSerializer> readFields;
  /** True while a lookup updates an index, on the stack of its handler or query. */
  boolean isInLookup;

  private final StateStore store;
  private final List<StoredIndex> all = new ArrayList<>(0);
  /** The thread of the running handler or query; null if none is running. */
  private @Nullable Thread user;
  private boolean writing;
  /**
   * The exception that the running handler got for an index that is not ready. It is kept because a handler that
   * catches it must still fail.
   */
  private @Nullable IndexNotReadyException notReady;

  StoredIndexes(StateStore store) {
    this.store = store;
  }

  /** Adds an index. Throws an {@link IllegalArgumentException} if the index is not on a map of the state. */
  public void add(IndexDefinition definition, Supplier<TypeSerializers> serializers) {
    all.add(new StoredIndex(store, definition, new IndexKeys(serializers)));
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  @SuppressWarnings("ReferenceEquality")
  StoredIndex get(IndexDefinition definition) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).definition == definition) {
        return all.get(i);
      }
    }
    throw new UnstorableException("the service does not have the index '" + definition.name() + "': keep the index in a"
      + " constant, and pass that constant to Service.index");
  }

  long bytes() {
    long bytes = 0;
    for (int i = 0; i < all.size(); i++) {
      bytes += all.get(i).bytes();
    }
    return bytes;
  }

  /** Called before each read of a collection. */
  void reading(StoredCollection collection) {
    Set<StateCollectionSerializer> fields = readFields;
    if (fields != null) {
      fields.add(collection.serializer);
    }
  }

  /** The names of the indexes of a collection. */
  List<String> namesOn(StoredCollection collection) {
    return all.stream().filter(index -> index.isOn(collection)).map(index -> index.definition.name()).toList();
  }

  /** Marks the top-level entry that a write or its undo changes. It runs no code of an index. */
  void changing(StoredCollection target, Object key, @Nullable Object value) {
    if (all.isEmpty()) {
      return;
    }
    StoredCollection top = target;
    Object primary = key;
    while (top.owner != null && !store.isRoot(top.owner)) {
      primary = Objects.requireNonNull(top.slot);
      top = top.owner;
    }
    if (top instanceof StoredMap map) {
      boolean unwatched = writing && value != null && target.serializer.isNesting() && isUnwatched(target, key, value);
      for (int i = 0; i < all.size(); i++) {
        all.get(i).mark(map, primary, target, unwatched);
      }
    }
  }

  /**
   * True if a value that a handler stores contains a collection whose later changes would not mark the value's entry: a
   * JDK collection, or a collection from another place in the state.
   */
  private static boolean isUnwatched(StoredCollection target, Object key, Object value) {
    boolean[] unwatched = {false};
    target.serializer.element().forEachContainer(value, (type, container) -> {
      StateCollectionSerializer nested = (StateCollectionSerializer) type;
      StoredCollection stored = nested.stored(container);
      unwatched[0] |= stored == null ? nested.isNesting() || !StateCollectionSerializer.isFrozen(container)
        : stored.owner != target
          || (target instanceof StoredMap && !target.isSameSlot(Objects.requireNonNull(stored.slot), key));
    });
    return unwatched[0];
  }

  // Handlers

  /** Called before a handler or query. It may use the indexes until {@link #end}. */
  public void begin(boolean writes) {
    user = Thread.currentThread();
    notReady = null;
    for (int i = 0; writes && i < all.size(); i++) {
      all.get(i).prepare();
    }
    writing = writes;
  }

  /** Throws if the handler has needed an index that is not ready, even if it has caught that exception. */
  public void requireReady() {
    if (notReady != null) {
      throw notReady;
    }
  }

  /** Checks the entry that is being evaluated: see {@link StoredIndex#checkWrites}. */
  public void checkWrites() {
    store.statementLimit().upkeep(() -> all.forEach(StoredIndex::checkWrites));
  }

  /** Called before the first write of a command whose {@link #growth} is needed. */
  public void measure() {
    all.forEach(StoredIndex::measure);
  }

  /** The bytes that a measured command has added to the indexes. They are complete after {@link #checkWrites}. */
  public long growth() {
    long bytes = 0;
    for (int i = 0; i < all.size(); i++) {
      bytes += all.get(i).growth();
    }
    return bytes;
  }

  /** Called after each {@link #begin}. */
  public void end() {
    user = null;
    writing = false;
    notReady = null;
    readFields = null;
    for (int i = 0; i < all.size(); i++) {
      all.get(i).forgetWrites();
    }
  }

  boolean isWriting() {
    return writing;
  }

  void requireHandler(IndexDefinition index) {
    if (!Thread.currentThread().equals(user)) {
      throw new IllegalStateException("the index '" + index.name() + "' can be used only by a handler or query, while"
        + " that runs, and on its thread");
    }
  }

  IndexNotReadyException notReady(IndexDefinition index) {
    IndexNotReadyException failure = new IndexNotReadyException(index.name());
    notReady = failure;
    return failure;
  }

  // Between handlers

  /** Indexes the entries that have changed and continues the builds, while {@code mayBuild} returns true. */
  public void maintain(BooleanSupplier mayBuild) {
    for (StoredIndex index : all) {
      index.maintain(mayBuild);
    }
  }

  /** True if changed entries are still waiting for {@link #maintain} to index them. */
  public boolean isBehind() {
    return all.stream().anyMatch(StoredIndex::isBehind);
  }

  /** The names of the indexes that are not built yet, or are too far behind their maps for a lookup. */
  public List<String> building() {
    return all.stream().filter(StoredIndex::isBuilding).map(index -> index.definition.name()).toList();
  }

  /** How far the builds of all indexes have come, in percent; 0 if no index is {@link #building}. */
  public int builtPercent() {
    return all.stream().noneMatch(StoredIndex::isBuilding) ? 0
      : (int) Math.min(99, 100 * all.stream().mapToDouble(StoredIndex::builtPart).average().orElse(0));
  }

  /** The first failure of a function, or the first duplicate in a unique index. */
  public Optional<IndexFailedException> problem() {
    return all.stream().flatMap(index -> index.problem().stream()).findFirst();
  }
}
