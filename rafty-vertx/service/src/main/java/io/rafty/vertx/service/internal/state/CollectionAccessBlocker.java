package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.ObjectSerializer;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import io.rafty.vertx.service.internal.json.UnreachedVersionException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a handler from using certain top-level collections of the state, including everything that they contain. The
 * collections are identified by paths of stored field names, which are stable across renames.
 */
public final class CollectionAccessBlocker {

  private record Outermost(String path, int since, StoredCollection collection) {
  }

  /**
   * Aborts a handler that uses a blocked collection. The handler may catch it, so {@link #guard} also checks a flag.
   */
  private static final class LockedException extends RuntimeException {

    private LockedException() {
      super("the collection is waiting for a migration", null, false, false);
    }
  }

  private final StateStore store;
  /** The last locked collection that the running handler has used; null if there is none. */
  private @Nullable StoredCollection touched;
  private List<String> used = List.of();
  /** The version of each type of collection that lies in a new field. Computed at the first use. */
  private @Nullable IdentityHashMap<TypeSerializer, Integer> newTypes;
  /** The versions whose nested collections the running handler must not use. */
  private Set<Integer> unfilledVersions = Set.of();
  private @Nullable UnreachedVersionException usedUnfilled;

  CollectionAccessBlocker(StateStore store) {
    this.store = store;
  }

  private List<Outermost> outermost() {
    return outermost(ObjectSerializer.Part::storedName);
  }

  private List<Outermost> outermost(Function<ObjectSerializer.Part, String> naming) {
    List<Outermost> all = new ArrayList<>();
    collect(naming, "", 0, store.stateSerializer(), store.storedState(), all);
    return all;
  }

  private static void collect(Function<ObjectSerializer.Part, String> naming, String path, int since,
                              TypeSerializer serializer, @Nullable Object value, List<Outermost> all) {
    if (value instanceof StoredCollection.View view) {
      all.add(new Outermost(path, since, Objects.requireNonNull(view.whole())));
    } else if (value != null && serializer instanceof ObjectSerializer fields) {
      fields.parts().forEach(part -> collect(naming, (path.isEmpty() ? "" : path + ".") + naming.apply(part),
        Math.max(since, part.since()), part.serializer(), part.get(value), all));
    }
  }

  /** Returns the path of a top-level collection, and empty for any other collection. */
  Optional<String> pathOf(@Nullable StoredCollection collection) {
    return outermost().stream().filter(each -> each.collection == collection).map(Outermost::path).findFirst();
  }

  /** The sizes of the top-level collections other than cells, by the paths of their fields in the code. */
  public Map<String, Long> sizesByName() {
    Map<String, Long> sizes = new LinkedHashMap<>();
    outermost(ObjectSerializer.Part::name).stream()
      .filter(each -> each.collection.serializer.kind() != StateCollectionSerializer.Kind.CELL)
      .forEach(each -> sizes.put(each.path, (long) (each.collection instanceof StoredMap map ? map.entries().size()
        : ((StoredSequence) each.collection).size())));
    return sizes;
  }

  /** Converts stored paths to the paths of the same fields in the code, which differ after a rename. */
  public Set<String> namesOf(Set<String> paths) {
    return outermost(ObjectSerializer.Part::name).stream()
      .filter(each -> pathOf(each.collection).filter(paths::contains).isPresent()).map(Outermost::path)
      .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The paths of the collections that are new in a version. */
  public List<String> newIn(int version) {
    return outermost().stream().filter(each -> each.since == version).map(Outermost::path).toList();
  }

  /** Like {@link #newIn}, but also has the collections whose elements contain a collection that is new. */
  public List<String> containingNewIn(int version) {
    return outermost().stream().filter(each -> each.since == version || each.collection.serializer.contains(type ->
      type instanceof StateCollectionSerializer && newTypes().getOrDefault(type, 0) == version))
      .map(Outermost::path).toList();
  }

  /** The paths of the collections that the running handler has changed since a mark, at any depth. */
  public List<String> writtenSince(int mark) {
    Set<StoredCollection> written = new HashSet<>();
    for (CollectionChange write : store.writesSince(mark)) {
      if (store.isRoot(write.target())) {
        // the first write to a collection without an id rewrites the whole state record, which hides what has changed,
        // so report all collections that the handler has used
        return used;
      }
      for (StoredCollection each = write.target(); each != null && written.add(each); ) {
        each = each.owner;
      }
    }
    return outermost().stream().filter(each -> written.contains(each.collection)).map(Outermost::path).toList();
  }

  /**
   * Runs a handler. If the handler uses a locked collection, this method throws a rejection instead.
   *
   * @param rejection creates the exception from the path of that collection
   */
  public <T> T guard(Set<String> locked, Supplier<T> handler, Function<String, ? extends RuntimeException> rejection) {
    if (locked.isEmpty()) {
      return handler.get();
    }
    List<Outermost> all = outermost().stream().filter(each -> locked.contains(each.path)).toList();
    all.forEach(each -> each.collection.access = StoredCollection.Access.LOCKED);
    touched = null;
    try {
      T result = handler.get();
      if (touched == null) {
        return result;
      }
    } catch (Throwable thrown) {
      if (touched == null) {
        throw thrown;
      }
    } finally {
      all.forEach(each -> each.collection.access = StoredCollection.Access.OPEN);
    }
    throw rejection.apply(all.stream().filter(each -> each.collection == touched).findFirst().orElseThrow().path);
  }

  /**
   * Runs a handler, and throws if it has used a nested collection that is new in one of these versions. A migration has
   * yet to fill that collection, so it would pass as empty, and the migration would undo a removal from it.
   */
  public <T> T guardNested(Set<Integer> versions, Supplier<T> handler) {
    usedUnfilled = null;
    try {
      return withUnfilled(versions, handler);
    } finally {
      requireNoUnfilledUse();
    }
  }

  private void requireNoUnfilledUse() {
    if (usedUnfilled != null) {
      throw usedUnfilled;
    }
  }

  /** Copies or encodes a value for a handler. That is no use of its collections for {@link #guardNested}. */
  public <T> T passingOn(Supplier<T> work) {
    return unfilledVersions.isEmpty() ? work.get() : withUnfilled(Set.of(), work);
  }

  /** Encodes the answer of a query. An answer that is a collection of the state is a use of that collection. */
  public <T> T answering(@Nullable Object answer, Supplier<T> encoder) {
    if (answer instanceof StoredCollection.View view) {
      Optional.ofNullable(view.whole()).ifPresent(StoredCollection::requireUnlocked);
    }
    return passingOn(encoder);
  }

  private <T> T withUnfilled(Set<Integer> versions, Supplier<T> work) {
    Set<Integer> before = unfilledVersions;
    unfilledVersions = versions;
    try {
      return work.get();
    } finally {
      unfilledVersions = before;
    }
  }

  /** Called for each use of a collection without an id, which includes those of an unreached version. */
  void usedWithoutId(StateCollectionSerializer type) {
    if (unfilledVersions.isEmpty() || (store.isInTransaction() && !store.isCalledByHandler())) {
      return;
    }
    int since = newTypes().getOrDefault(type, 0);
    if (unfilledVersions.contains(since)) {
      usedUnfilled = new UnreachedVersionException("uses " + type.field() + " before its migration", since);
    }
  }

  private IdentityHashMap<TypeSerializer, Integer> newTypes() {
    if (newTypes == null) {
      IdentityHashMap<TypeSerializer, Integer> found = new IdentityHashMap<>();
      store.stateSerializer().forEachType(type -> {
        if (type instanceof ObjectSerializer fields) {
          fields.parts().forEach(part -> addNewType(part.serializer(), part.since(), found));
        }
      });
      newTypes = found;
    }
    return newTypes;
  }

  /** Also adds the fields of a new record. The elements of a new collection do not exist yet. */
  private static void addNewType(TypeSerializer type, int since, IdentityHashMap<TypeSerializer, Integer> found) {
    if (since > found.getOrDefault(type, 0)) {
      found.put(type, since);
      if (type instanceof ObjectSerializer) {
        type.children().forEach(field -> addNewType(field, since, found));
      }
    }
  }

  /** Runs a handler, and records for {@link #used} which collections it uses. */
  public <T> T watch(Supplier<T> handler) {
    List<Outermost> watched =
      outermost().stream().filter(each -> each.collection.access == StoredCollection.Access.OPEN).toList();
    watched.forEach(each -> each.collection.access = StoredCollection.Access.WATCHED);
    try {
      return handler.get();
    } finally {
      used = watched.stream().filter(each -> each.collection.access == StoredCollection.Access.OPEN)
        .map(Outermost::path).toList();
      watched.forEach(each -> each.collection.access = StoredCollection.Access.OPEN);
    }
  }

  /** The paths of the collections that the last watched handler has read or changed. */
  public List<String> used() {
    return used;
  }

  /**
   * Called when a handler uses a collection that is not open. Records the use of a watched collection, and throws for
   * any other collection.
   */
  void touched(StoredCollection collection) {
    if (collection.access == StoredCollection.Access.WATCHED) {
      collection.access = StoredCollection.Access.OPEN;
      return;
    }
    touched = collection;
    throw new LockedException();
  }
}
