package io.rafty.vertx.service.internal.state;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A range of an index, and the direction in which it is read. Each step finds its place in the tree again, because the
 * handler may have changed the map since the last step.
 */
public final class IndexScan {

  /** Creates an element of a stream. */
  public interface Mapper<T> {

    /** Creates the stream element for one entry, from its key in the index, and its key and value in the map. */
    T map(Object indexKey, Object key, Object value);
  }

  private record Bound(Object key, boolean inclusive) {
  }

  /** A position in the index. If {@code primary} is null, the position is after all entries with that index key. */
  private record Position(Object key, @Nullable Object primary) {
  }

  private final StoredIndex index;
  private final @Nullable Bound lowest;
  private final @Nullable Bound highest;
  private final boolean descending;
  private final @Nullable Position start;

  private IndexScan(StoredIndex index, @Nullable Bound lowest, @Nullable Bound highest, boolean descending,
                    @Nullable Position start) {
    this.index = index;
    this.lowest = lowest;
    this.highest = highest;
    this.descending = descending;
    this.start = start;
  }

  /** All entries of an index of that state. */
  public static IndexScan of(IndexDefinition definition, Object state) {
    StoredIndexes indexes = definition.mapIn(state).serializer.store().indexes();
    indexes.requireHandler(definition);
    return new IndexScan(indexes.get(definition), null, null, false, null);
  }

  /** The entries with that key. */
  public IndexScan only(Object key) {
    Bound bound = new Bound(index.keys.isolated(key), true);
    return new IndexScan(index, bound, bound, descending, start);
  }

  /** Sets the lower bound. */
  public IndexScan from(Object key, boolean inclusive) {
    return new IndexScan(index, new Bound(index.keys.isolated(key), inclusive), highest, descending, start);
  }

  /** Sets the upper bound. */
  public IndexScan to(Object key, boolean inclusive) {
    return new IndexScan(index, lowest, new Bound(index.keys.isolated(key), inclusive), descending, start);
  }

  /** Begins with the highest keys. */
  public IndexScan descending() {
    return new IndexScan(index, lowest, highest, true, start);
  }

  /** Begins after that entry. */
  public IndexScan after(Object key, Object primary) {
    return new IndexScan(index, lowest, highest, descending, new Position(index.keys.isolated(key), primary));
  }

  /** The entries of the range. */
  public <T> Stream<T> entries(Mapper<T> mapper) {
    return positions(false).map(at -> {
      StoredMap map = index.content().map;
      Object primary = Objects.requireNonNull(at.primary);
      return mapper.map(index.keys.isolated(at.key),
        Objects.requireNonNull(map.serializer.transfer().readKey(map.serializer, primary)),
        Objects.requireNonNull(map.serializer.transfer().read(map, map.entries().get(primary))));
    });
  }

  /** The distinct keys of the range. */
  public Stream<Object> keys() {
    return positions(true).map(at -> index.keys.isolated(at.key));
  }

  /** The number of entries in the range. */
  public long count() {
    if (start != null) {
      return positions(false).count();
    }
    beginLookup();
    long count = 0;
    for (Object primaries : range(index.current().tree).values()) {
      index.content().map.requireReadable();
      count += IndexTree.size(primaries);
    }
    return count;
  }

  @SuppressWarnings("ReferenceEquality") // only(key) uses the same object for both bounds
  private long beginLookup() {
    return index.beginLookup(lowest != null && lowest == highest ? lowest.key : null);
  }

  private Stream<Position> positions(boolean distinctKeys) {
    long began = beginLookup();
    return StreamSupport.stream(new Spliterators.AbstractSpliterator<Position>(Long.MAX_VALUE, Spliterator.ORDERED) {
      private @Nullable Position last = start;

      @Override
      public boolean tryAdvance(Consumer<? super Position> action) {
        IndexTree tree = index.current().tree;
        Position next = next(tree, last);
        while (next != null && !index.hasKeptKey(Objects.requireNonNull(next.primary), next.key, began)) {
          next = next(tree, next);
        }
        if (next == null) {
          return false;
        }
        last = distinctKeys ? new Position(next.key, null) : next;
        action.accept(next);
        return true;
      }
    }, false);
  }

  private NavigableMap<Object, Object> range(IndexTree tree) {
    NavigableMap<Object, Object> all = tree.entries();
    if (lowest == null || highest == null) {
      return lowest != null ? all.tailMap(lowest.key, lowest.inclusive)
        : highest != null ? all.headMap(highest.key, highest.inclusive) : all;
    }
    return index.keys.compare(lowest.key, highest.key) > 0 ? all.subMap(lowest.key, false, lowest.key, false)
      : all.subMap(lowest.key, lowest.inclusive, highest.key, highest.inclusive);
  }

  private @Nullable Position next(IndexTree tree, @Nullable Position after) {
    NavigableMap<Object, Object> range = descending ? range(tree).descendingMap() : range(tree);
    Object sameKey = after == null || after.primary == null ? null : range.get(after.key);
    Object primary = after == null || sameKey == null ? null : tree.next(sameKey, after.primary, descending);
    if (after != null && primary != null) {
      return new Position(after.key, primary);
    }
    Map.Entry<Object, Object> next = after == null ? range.firstEntry() : range.higherEntry(after.key);
    return next == null ? null : new Position(next.getKey(), tree.next(next.getValue(), null, descending));
  }
}
