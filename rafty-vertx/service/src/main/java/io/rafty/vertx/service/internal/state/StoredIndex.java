package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.CommandFailedException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One index on one server. It decides whether a lookup can be answered, and checks what a command has written. */
final class StoredIndex {

  /**
   * A lookup indexes at most this many marked entries, besides those that its own handler has written. With more marked
   * entries, the request is rejected, and the index catches up in the background.
   */
  static final int MAX_ENTRIES_PER_LOOKUP = 16_384;
  /**
   * If a small map is not indexed yet, a request indexes up to this many keys itself, instead of waiting for the
   * background build.
   */
  private static final int MAX_KEYS_BUILT_PER_REQUEST = 32_768;
  /**
   * When its time is up, the upkeep leaves at most this many marked entries for later. If more entries are marked, the
   * upkeep continues, which slows down the applying of the log. Otherwise a follower could fall so far behind that it
   * rejects lookups.
   */
  private static final int MAX_DEFERRED_ENTRIES = MAX_ENTRIES_PER_LOOKUP / 4;
  private static final int KEYS_PER_STEP = 128;
  private static final long UNMEASURED = -1;

  /** An entry that the running handler has changed. */
  private static final class Written {
    private final Object[] keysBefore;
    private final boolean failedBefore;
    /** For each new index key that a lookup has found in this entry, the value of {@link #additions} at that time. */
    private @Nullable Map<Object, Long> addedAt;

    private Written(Object[] keysBefore, boolean failedBefore) {
      this.keysBefore = keysBefore;
      this.failedBefore = failedBefore;
    }
  }

  final IndexDefinition definition;
  final IndexKeys keys;

  private final StateStore store;
  /**
   * The fields of the nested collections that the function has ever read. A write to any other nested collection cannot
   * change the keys of an entry that the function has seen in its current form.
   */
  private final Set<StateCollectionSerializer> readFields = new HashSet<>();
  private IndexContent content;
  /** The index content of the map's tree before a clear. It is kept because an undo may bring that tree back. */
  private @Nullable IndexContent cleared;
  private final NavigableMap<Object, Written> written;
  /** The written entries that contain collections which do not report their changes. */
  private final NavigableSet<Object> unwatched;
  private long additions;
  /** True if the running handler has used the index. */
  private boolean hasLookedUp;
  /** True if the index was up to date when the running handler began. Known only for a unique index. */
  private boolean wasCurrent;
  private long bytesBefore = UNMEASURED;

  StoredIndex(StateStore store, IndexDefinition definition, IndexKeys keys) {
    this.store = store;
    this.definition = definition;
    this.keys = keys;
    StoredMap map = definition.mapIn(store.state());
    this.written = new TreeMap<>(map.serializer.order().comparator());
    this.unwatched = new TreeSet<>(map.serializer.order().comparator());
    this.content = new IndexContent(definition, keys, readFields, written::containsKey, map);
  }

  long bytes() {
    return content.tree.bytes();
  }

  /**
   * True if this index is on the collection. This method runs no application code, so it also works if the state's own
   * record is unreadable.
   */
  boolean isOn(StoredCollection collection) {
    return content.map.serializer == collection.serializer;
  }

  /**
   * Returns the index content for the map's current tree. That content may be out of date. Damaged content is replaced
   * between two handlers, and is then built again.
   */
  @SuppressWarnings("ReferenceEquality") // clearing a map replaces its tree
  IndexContent content() {
    StoredMap map = content.map.isLive() ? content.map : definition.mapIn(store.state());
    if (content.source != map.entries()) {
      followNewTree(map);
    }
    if (content.isDamaged()) {
      if (hasLookedUp || store.indexes().isWriting()) {
        throw new IllegalStateException("the handler has ignored an Error in the index '" + definition.name() + "'");
      }
      content = content.emptied();
    }
    return content;
  }

  @SuppressWarnings("ReferenceEquality") // clearing a map replaces its tree
  private void followNewTree(StoredMap map) {
    IndexContent old = content;
    if (cleared != null && cleared.source == map.entries()) {
      content = cleared;
      cleared = null;
    } else {
      content = new IndexContent(definition, keys, readFields, written::containsKey, map);
      cleared = cleared != null && cleared.source.size() > old.source.size() ? cleared : old;
      if (store.indexes().isWriting()) {
        // the map was cleared, so the running handler has written all of its entries
        content.markAll();
        content.source.keySet().forEach(each -> written.putIfAbsent(each, new Written(IndexTree.NO_KEYS, false)));
      }
    }
  }

  /** Called between handlers. Indexes changed entries and continues the build, while {@code mayBuild} returns true. */
  void maintain(BooleanSupplier mayBuild) {
    IndexContent current = content();
    if (hasWork()) {
      upkeep(() -> {
        int overdue = current.markedEntries() - MAX_DEFERRED_ENTRIES;
        current.indexMarked(Math.min(overdue, MAX_ENTRIES_PER_LOOKUP), (primary, previous) -> { });
        do {
          current.catchUp(KEYS_PER_STEP);
        } while (current.markedEntries() > 0 && mayBuild.getAsBoolean());
        while (!current.isBuilt() && mayBuild.getAsBoolean()) {
          current.build(KEYS_PER_STEP);
        }
      });
    }
    if (current.markedEntries() > current.source.size() + MAX_ENTRIES_PER_LOOKUP && current.isSuspended()) {
      // the marks of removed entries would otherwise fill the heap
      content = current.emptied();
    }
    if (!store.hasUncommittedWrites()) {
      cleared = null;
    }
  }

  private boolean hasWork() {
    return (!content.isBuilt() || content.markedEntries() > 0) && !content.isSuspended();
  }

  /**
   * Runs work that does not count toward the handler's time. If the statement limit stops the index function for a
   * stored entry, the handler continues.
   */
  private void upkeep(Runnable work) {
    store.statementLimit().upkeep(() -> {
      try {
        work.run();
      } catch (StatementLimitError stopped) {
        if (!content.isSuspended()) {
          throw stopped;
        }
      }
    });
  }

  /** True if changed entries are waiting for {@link #maintain}. */
  boolean isBehind() {
    return content().markedEntries() > 0 && !content.isSuspended();
  }

  /** True if lookups must wait for {@link #maintain}, because the index is not built yet or is far behind its map. */
  boolean isBuilding() {
    return (!content().isBuilt() || content.markedEntries() > MAX_ENTRIES_PER_LOOKUP) && !content.isSuspended();
  }

  double builtPart() {
    return content.builtPart();
  }

  /** Marks an entry before {@code target} changes. The target is a top-level map, or a collection within its entry. */
  void mark(StoredMap map, Object primary, StoredCollection target, boolean isUnwatched) {
    if (isUnwatched && content.map == map) {
      unwatched.add(primary);
    }
    // skip a write that the index function does not read. That is known only if the entry is up to date in the index
    if (target != map && !readFields.contains(target.serializer) && content.map == map && content.isCurrent(primary)) {
      return;
    }
    if (cleared != null && cleared.map == map) {
      cleared.mark(primary);
    }
    if (content.map != map || content.isDamaged()) {
      return;
    }
    content.mark(primary);
    if (store.indexes().isWriting()) {
      written.computeIfAbsent(primary, first -> new Written(
        definition.unique() ? content.tree.keysOf(primary) : IndexTree.NO_KEYS, content.hasFailed(primary)));
    }
  }

  /** Called before the handler of a command runs. Brings a unique index up to date, if that is possible. */
  void prepare() {
    content();
    wasCurrent = definition.unique() && update(MAX_ENTRIES_PER_LOOKUP, true);
  }

  /** Records the size of the index. Called after {@link #prepare}, if the {@link #growth} is needed. */
  void measure() {
    bytesBefore = update(MAX_ENTRIES_PER_LOOKUP, true) ? bytes() : UNMEASURED;
  }

  /**
   * The bytes that the running command has added to the index, or 0 if {@link #measure} was not called. The figure is
   * complete after {@link #checkWrites}.
   */
  long growth() {
    return bytesBefore == UNMEASURED ? 0 : bytes() - bytesBefore;
  }

  /** Called after the handler. */
  void forgetWrites() {
    written.clear();
    unwatched.clear();
    hasLookedUp = false;
    bytesBefore = UNMEASURED;
  }

  /**
   * Indexes at most {@code maxEntries} marked entries, and returns true if the index is then up to date.
   *
   * @param isUpkeep false if the work counts toward the time of the handler
   */
  private boolean update(long maxEntries, boolean isUpkeep) {
    IndexContent current = content();
    if (hasWork() && current.markedEntries() <= maxEntries) {
      Runnable work = () -> {
        if (current.source.size() <= MAX_ENTRIES_PER_LOOKUP) {
          current.build(MAX_KEYS_BUILT_PER_REQUEST);
        }
        current.indexMarked(maxEntries, this::recordAdditions);
      };
      if (isUpkeep) {
        upkeep(work);
      } else {
        work.run();
      }
    }
    return current.isBuilt() && current.markedEntries() == 0;
  }

  private void recordAdditions(Object primary, Object[] previous) {
    Written entry = written.get(primary);
    if (entry == null) {
      return;
    }
    for (Object key : content.tree.keysOf(primary)) {
      if (Arrays.binarySearch(previous, key, keys) < 0) {
        entry.addedAt = entry.addedAt == null ? new TreeMap<>(keys) : entry.addedAt;
        entry.addedAt.put(key, ++additions);
      }
    }
  }

  /**
   * Begins a lookup. Returns the current number of {@link #additions}, which is the {@code moment} for
   * {@link #hasKeptKey}.
   */
  long beginLookup(@Nullable Object onlyKey) {
    store.indexes().requireHandler(definition);
    content().map.requireReadable();
    unwatched.forEach(content::mark);
    IndexContent current = current();
    if (onlyKey != null && !current.tree.duplicates().isEmpty() && current.tree.duplicates().contains(onlyKey)) {
      throw current.tree.entriesWith(onlyKey).stream().anyMatch(primary -> hasAdded(primary, onlyKey)) ? conflict()
        : current.duplicate(onlyKey);
    }
    return additions;
  }

  /**
   * Returns the content after indexing all writes so far. Throws if the index is not ready, or its function has failed.
   */
  IndexContent current() {
    store.indexes().requireHandler(definition);
    store.statementLimit().count();
    content();
    // only the first lookup counts as upkeep. Later updates index the handler's own writes, and count as its time.
    // Otherwise an endless loop of writes and lookups could run far beyond the limit
    boolean isUpkeep = !hasLookedUp;
    hasLookedUp = true;
    StoredIndexes indexes = store.indexes();
    try {
      indexes.isInLookup = true;
      if (!update(MAX_ENTRIES_PER_LOOKUP + (long) written.size(), isUpkeep)) {
        throw notCurrent();
      }
    } finally {
      indexes.isInLookup = false;
    }
    Optional<Object> failed = content.firstFailed();
    if (failed.isPresent()) {
      throw content.failure(failed.get(), !written.containsKey(failed.get()));
    }
    return content;
  }

  private RuntimeException notCurrent() {
    return content.suspension().map(RuntimeException.class::cast).orElseGet(() -> store.indexes().notReady(definition));
  }

  /** True if an entry that the tree lists under a key already had that key when the lookup began, and still has it. */
  boolean hasKeptKey(Object primary, Object key, long moment) {
    if (unwatched.contains(primary)) {
      content.mark(primary);
      if (Arrays.binarySearch(current().tree.keysOf(primary), key, keys) < 0) {
        return false;
      }
    }
    Written entry = additions == moment ? null : written.get(primary);
    return entry == null || entry.addedAt == null || entry.addedAt.getOrDefault(key, moment) <= moment;
  }

  private boolean hasAdded(Object primary, Object key) {
    Written entry = written.get(primary);
    return entry != null && Arrays.binarySearch(entry.keysBefore, key, keys) < 0;
  }

  private CommandFailedException conflict() {
    return new CommandFailedException(409, IndexDefinition.DUPLICATE + definition.name(),
      "another entry has the same key in the unique index '" + definition.name() + "'");
  }

  /** Throws if the function fails for an entry that a command has written, or if the command adds a duplicate. */
  void checkWrites() {
    IndexContent current = content();
    for (Object primary : written.keySet()) {
      current.index(primary);
      current.unmark(primary);
      if (current.hasFailed(primary)) {
        throw current.failure(primary, false);
      }
    }
    boolean isSound = wasCurrent && current.tree.duplicates().isEmpty() && current.firstFailed().isEmpty();
    if (definition.unique() && !isSound) {
      written.forEach(this::checkUnique);
    }
  }

  private void checkUnique(Object primary, Written entry) {
    for (Object key : content.tree.keysOf(primary)) {
      if (!wasCurrent) {
        throw notCurrent();
      } else if (!hasAdded(primary, key)) {
        continue;
      } else if (content.tree.duplicates().contains(key)) {
        throw conflict();
      }
      // an entry for which the function has failed may have this key too. Such entries are exempt from the check, so
      // that they can be replaced one at a time
      Optional<Object> unknown = content.firstFailed();
      if (unknown.isPresent() && !entry.failedBefore) {
        throw content.failure(unknown.get(), true);
      }
    }
  }

  /**
   * Returns a failure of the function or a duplicate key, which an operator must correct. The search must skip the
   * marked entries, so it waits while there are very many.
   */
  Optional<IndexFailedException> problem() {
    return content.markedEntries() > MAX_ENTRIES_PER_LOOKUP ? content.suspension() : content.problem();
  }
}
