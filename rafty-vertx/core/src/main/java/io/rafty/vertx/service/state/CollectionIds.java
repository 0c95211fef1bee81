package io.rafty.vertx.service.state;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds a collection by its id. Ids are consecutive, so pages need little memory, and no table is ever resized. */
final class CollectionIds {

  private static final int PAGE = 32;

  private final TreeMap<Long, @Nullable StoredCollection[]> pages = new TreeMap<>();

  @Nullable StoredCollection get(long id) {
    @Nullable StoredCollection[] page = pages.get(id / PAGE);
    return page == null ? null : page[(int) (id % PAGE)];
  }

  void add(StoredCollection collection) {
    if (collection.id != StoredCollection.NO_ID) {
      pages.computeIfAbsent(collection.id / PAGE, page -> new StoredCollection[PAGE])[(int) (collection.id % PAGE)] =
        collection;
    }
  }

  void remove(StoredCollection collection) {
    @Nullable StoredCollection[] page = pages.get(collection.id / PAGE);
    if (page != null && page[(int) (collection.id % PAGE)] == collection) {
      page[(int) (collection.id % PAGE)] = null;
      for (StoredCollection other : page) {
        if (other != null) {
          return;
        }
      }
      pages.remove(collection.id / PAGE);
    }
  }
}
