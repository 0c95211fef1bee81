package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.internal.util.Failures;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an {@link IndexTree} in sync with the tree of entries behind a map. A write only marks its entry, which is
 * indexed again later. A map gets a new tree when it is cleared, and gets the old tree back if the clear is undone.
 *
 * <p>Marks and lookups run on a handler's stack, which may overflow at any call. An interrupted change is not repaired,
 * because the repair could overflow too. The content is {@linkplain #isDamaged damaged} instead, and must be replaced.
 */
final class IndexContent {

  /**
   * Once the statement limit has stopped the function for a stored entry, the index is not updated for this long. Each
   * further attempt could block the server for the whole limit again.
   */
  private static final long SUSPENSION_MINUTES = 10;

  /**
   * Records that the statement limit has stopped the function for the entry {@code primary}, at the time {@code at}.
   */
  private record Stop(Object primary, StatementLimitError error, long at) {
  }

  final StoredMap map;
  final NavigableMap<Object, @Nullable Object> source;
  final IndexTree tree;

  private final IndexDefinition definition;
  private final IndexKeys keys;
  /** The fields of the nested collections that the function has read, for any entry. */
  private final Set<StateCollectionSerializer> readFields;
  /** Tells whether the running handler has written an entry. */
  private final Predicate<Object> isWritten;
  private final NavigableSet<Object> marked;
  /**
   * The entries for which the index function has failed. A failure outside a command reuses the exception of the first
   * failed entry.
   */
  private final NavigableMap<Object, Throwable> failed;
  /** The last entry that the build has visited. */
  private @Nullable Object builtUpTo;
  /** The stop that has suspended the updates of the index; null unless they are suspended. */
  private @Nullable Stop stop;
  private boolean built;
  private long builtEntries;
  private long keysIndexed;
  /** The changes that have begun and not ended. Counting them needs neither a call nor an allocation. */
  private int openChanges;

  IndexContent(IndexDefinition definition, IndexKeys keys, Set<StateCollectionSerializer> readFields,
               Predicate<Object> isWritten, StoredMap map) {
    this.definition = definition;
    this.keys = keys;
    this.readFields = readFields;
    this.isWritten = isWritten;
    this.map = map;
    this.source = map.entries();
    this.tree = new IndexTree(keys, map.serializer.order(), definition.unique());
    this.marked = new TreeSet<>(map.serializer.order().comparator());
    this.failed = new TreeMap<>(map.serializer.order().comparator());
    this.built = source.isEmpty();
  }

  void mark(Object primary) {
    // as long as nothing is indexed, the build will find each entry as it is then
    if ((built || keysIndexed > 0) && !isDamaged()) {
      openChanges++;
      marked.add(primary);
      openChanges--;
    }
  }

  /** True if a change was interrupted, so that the trees may be wrong or may disagree. */
  boolean isDamaged() {
    return openChanges > 0;
  }

  void unmark(Object primary) {
    marked.remove(primary);
  }

  /** Marks all entries of a small map, which makes a separate build unnecessary. */
  void markAll() {
    openChanges++;
    marked.addAll(source.keySet());
    built = true;
    openChanges--;
  }

  boolean isBuilt() {
    return built;
  }

  /** The part of the map that the build has indexed, from 0 to 1. It is an estimate, because the map keeps changing. */
  double builtPart() {
    return built ? 1 : Math.min(1, builtEntries / (source.size() + 1.0));
  }

  /** True if the index certainly has the keys of an entry as it is now. */
  boolean isCurrent(Object primary) {
    return built && !isDamaged() && !marked.contains(primary);
  }

  int markedEntries() {
    return marked.size();
  }

  /** True if the index must not be updated, because its function was recently stopped for an existing entry. */
  boolean isSuspended() {
    if (stop != null && (!source.containsKey(stop.primary)
      || limit().now() - stop.at > TimeUnit.MINUTES.toMillis(SUSPENSION_MINUTES))) {
      stop = null;
    }
    return stop != null;
  }

  /** Returns an empty copy that must be built again. The copy is suspended if this index is suspended. */
  IndexContent emptied() {
    IndexContent empty = new IndexContent(definition, keys, readFields, isWritten, map);
    empty.stop = stop;
    return empty;
  }

  private StatementLimit limit() {
    return map.serializer.store().statementLimit();
  }

  /**
   * Indexes at most {@code maxEntries} marked entries, and passes each primary key with its previous index keys to the
   * callback.
   */
  void indexMarked(long maxEntries, BiConsumer<Object, Object[]> indexed) {
    for (long left = maxEntries; left > 0 && !marked.isEmpty(); left--) {
      Object primary = marked.first();
      Object[] previous = index(primary);
      openChanges++;
      indexed.accept(primary, previous);
      marked.pollFirst();
      openChanges--;
    }
  }

  /** Indexes marked entries until {@code maxKeys} more keys are indexed. An entry without keys counts as one key. */
  void catchUp(int maxKeys) {
    for (long end = keysIndexed + maxKeys; keysIndexed < end && !marked.isEmpty(); ) {
      index(marked.first());
      marked.pollFirst();
    }
  }

  /** Continues the build until it has indexed {@code maxKeys} more keys. An entry without keys counts as one key. */
  void build(int maxKeys) {
    if (built) {
      return;
    }
    Iterator<Map.Entry<Object, @Nullable Object>> rest =
      (builtUpTo == null ? source : source.tailMap(builtUpTo, false)).entrySet().iterator();
    for (long end = keysIndexed + maxKeys; keysIndexed < end && rest.hasNext(); ) {
      Map.Entry<Object, @Nullable Object> entry = rest.next();
      index(entry.getKey(), entry.getValue());
      builtUpTo = entry.getKey();
      builtEntries++;
    }
    built = !rest.hasNext();
  }

  /** Indexes an entry now, and returns its previous keys. */
  Object[] index(Object primary) {
    Map.Entry<Object, @Nullable Object> entry = source.floorEntry(primary);
    return entry == null || map.serializer.order().compare(entry.getKey(), primary) != 0 ? index(primary, null)
      : index(entry.getKey(), entry.getValue());
  }

  private Object[] index(Object primary, @Nullable Object value) {
    Object[] next = IndexTree.NO_KEYS;
    Throwable failure = null;
    try {
      next = value == null ? next : callFunction(value);
    } catch (StatementLimitError stopped) {
      // suspend the index only for a stored entry. In any other case the running handler is at fault, and fails
      if (limit().isInUpkeep() && !isWritten.test(primary)) {
        stop = new Stop(primary, stopped, limit().now());
      }
      throw stopped;
    } catch (Throwable thrown) {
      if (mayBeFaultOfHandler(thrown)) {
        throw thrown;
      }
      failure = thrown;
    }
    openChanges++;
    if (failure == null) {
      failed.remove(primary);
    } else {
      fail(primary, failure);
    }
    Object[] previous = replaceKeys(primary, next);
    openChanges--;
    return previous;
  }

  /**
   * True if the stack or the heap has run out during a lookup, even if a constructor or codec has wrapped that error.
   * Such an error says nothing about the entry. If the entry is at fault, it fails again when it is indexed between two
   * handlers.
   */
  private boolean mayBeFaultOfHandler(Throwable thrown) {
    return Failures.causes(thrown).anyMatch(VirtualMachineError.class::isInstance)
      && map.serializer.store().indexes().isInLookup;
  }

  private Object[] replaceKeys(Object primary, Object[] next) {
    keysIndexed += Math.max(1, next.length);
    try {
      return tree.put(primary, next);
    } catch (Throwable thrown) {
      if (mayBeFaultOfHandler(thrown)) {
        throw thrown;
      }
      // the compareTo method of a key has failed against another key
      tree.purge(primary);
      if (next.length > 0) {
        fail(primary, thrown);
      }
      return IndexTree.NO_KEYS;
    }
  }

  private void fail(Object primary, Throwable thrown) {
    boolean isNew = map.serializer.store().indexes().isWriting() || failed.isEmpty();
    failed.put(primary, isNew ? thrown : failed.firstEntry().getValue());
  }

  private Object[] callFunction(Object value) {
    StateStore store = map.serializer.store();
    limit().beginIndexFunction();
    try {
      store.indexes().readFields = readFields;
      return store.readOnly(() -> keysOf(value));
    } finally {
      store.indexes().readFields = null;
      limit().requireNotStopped();
    }
  }

  private Object[] keysOf(Object value) {
    Iterable<?> given = definition.keys()
      .apply(Objects.requireNonNull(map.serializer.transfer().read(map, value)));
    List<Object> all = new ArrayList<>(2);
    for (Object key : given == null ? List.of() : given) {
      if (key != null) {
        all.add(keys.isolated(key));
      }
    }
    if (all.size() == 1) {
      // comparing the key with itself finds most failures of compareTo before they can interrupt a change of the tree
      keys.compare(all.get(0), all.get(0));
      return all.toArray();
    }
    Set<Object> distinct = new TreeSet<>(keys);
    distinct.addAll(all);
    return distinct.toArray();
  }

  boolean hasFailed(Object primary) {
    return failed.containsKey(primary);
  }

  /** The primary key of an entry for which the function has failed. */
  Optional<Object> firstFailed() {
    return failed.isEmpty() ? Optional.empty() : Optional.of(failed.firstKey());
  }

  IndexFailedException failure(Object primary, boolean stored) {
    Throwable cause = Objects.requireNonNull(failed.get(primary));
    return new IndexFailedException("the index '" + definition.name() + "' fails for the entry " + map.shown(primary)
      + " of " + map.serializer.field() + ", because " + (cause instanceof UnstorableException ? cause.getMessage()
      : "its function or the comparison of its key throws " + cause.getClass().getName())
      + (!stored ? "" : cause instanceof UnreadableValueException
        ? ". Until then, the index is disabled: lookups fail, and a unique index accepts no new keys"
        : ". Deploy a corrected function, or replace or remove that entry"), cause, stored);
  }

  /** If the index is suspended, says where the statement limit has stopped the function, and what to do. */
  Optional<IndexFailedException> suspension() {
    return Optional.ofNullable(isSuspended() ? stop : null).map(last -> new IndexFailedException("the function of the"
      + " index '" + definition.name() + "' was stopped at the entry " + map.shown(last.primary) + " of "
      + map.serializer.field() + ", because it took too long. Deploy code without an endless loop in that function, or"
      + " without that index. This server tries again after " + SUSPENSION_MINUTES + " minutes, or when that entry is"
      + " removed", last.error, true));
  }

  /**
   * Returns a suspension, a failure or a duplicate. Marked entries do not count, because the index is behind for them:
   * they may have passed their key on to another entry, or no longer have the value for which the function failed.
   */
  Optional<IndexFailedException> problem() {
    return suspension()
      .or(() -> unmarked(failed.keySet()).findFirst().map(primary -> failure(primary, true)))
      .or(() -> tree.duplicates().stream().filter(key -> unmarked(tree.entriesWith(key)).limit(2).count() == 2)
        .findFirst().map(this::duplicate));
  }

  private Stream<Object> unmarked(Set<Object> primaries) {
    return primaries.stream().filter(primary -> !marked.contains(primary));
  }

  IndexFailedException duplicate(Object key) {
    return new IndexFailedException("the unique index '" + definition.name() + "' has the same key for the entries "
      + unmarked(tree.entriesWith(key)).limit(2).map(map::shown).collect(Collectors.joining(" and ")) + " of "
      + map.serializer.field() + ", which were stored without that index. Change or remove all but one of them", null,
        true);
  }
}
