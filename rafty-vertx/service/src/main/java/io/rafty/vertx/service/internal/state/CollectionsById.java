package io.rafty.vertx.service.internal.state;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds a collection by its id. The ids are consecutive, so they are grouped into small arrays, called pages. That
 * needs little memory, and no large table is ever resized.
 */
final class CollectionsById {

  private static final int IDS_PER_PAGE = 32;

  private final TreeMap<Long, @Nullable StoredCollection[]> pages = new TreeMap<>();

  @Nullable StoredCollection get(long id) {
    @Nullable StoredCollection[] page = pages.get(id / IDS_PER_PAGE);
    return page == null ? null : page[(int) (id % IDS_PER_PAGE)];
  }

  void add(StoredCollection collection) {
    if (collection.id != StoredCollection.NO_ID) {
      pages.computeIfAbsent(collection.id / IDS_PER_PAGE,
        page -> new StoredCollection[IDS_PER_PAGE])[(int) (collection.id % IDS_PER_PAGE)] =
        collection;
    }
  }

  void remove(StoredCollection collection) {
    @Nullable StoredCollection[] page = pages.get(collection.id / IDS_PER_PAGE);
    if (page != null && page[(int) (collection.id % IDS_PER_PAGE)] == collection) {
      page[(int) (collection.id % IDS_PER_PAGE)] = null;
      for (StoredCollection other : page) {
        if (other != null) {
          return;
        }
      }
      pages.remove(collection.id / IDS_PER_PAGE);
    }
  }
}
