package io.rafty.vertx.service;

import io.rafty.vertx.service.internal.state.IndexScan;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Some entries of an {@link Index}, ordered by the index's key, and then by the map's key. A range is immutable, and
 * valid only in the handler or query that has created it.
 *
 * <p>A range shows the writes that the handler has made so far, and its streams are lazy. The handler may change the
 * map while it reads a stream. The stream then leaves out the keys that an entry has gained or lost since it began.
 *
 * @param <I> the type of the index's keys
 * @param <K> the type of the map's keys
 * @param <V> the type of the map's values
 */
@SuppressWarnings("unchecked") // the scan has the types of its index
public final class IndexRange<I, K, V> {

  /**
   * An entry of the map, under one of its keys in the index.
   *
   * @param indexKey the key in the index
   * @param key the key in the map
   * @param value the value in the map
   * @param <I> the type of the index's keys
   * @param <K> the type of the map's keys
   * @param <V> the type of the map's values
   */
  public record Entry<I, K, V>(I indexKey, K key, V value) {
  }

  private final IndexScan scan;

  IndexRange(IndexScan scan) {
    this.scan = scan;
  }

  /** Returns a copy of this range with the given lower bound, which replaces any previous lower bound. */
  public IndexRange<I, K, V> from(I key, boolean inclusive) {
    return new IndexRange<>(scan.from(Objects.requireNonNull(key, "key"), inclusive));
  }

  /** Returns a copy of this range with the given upper bound, which replaces any previous upper bound. */
  public IndexRange<I, K, V> to(I key, boolean inclusive) {
    return new IndexRange<>(scan.to(Objects.requireNonNull(key, "key"), inclusive));
  }

  /** Returns the same entries, beginning with the highest keys. */
  public IndexRange<I, K, V> descending() {
    return new IndexRange<>(scan.descending());
  }

  /** Returns the entries that follow the last entry of a page, even if that entry no longer exists. */
  public IndexRange<I, K, V> after(I indexKey, K key) {
    return new IndexRange<>(
      scan.after(Objects.requireNonNull(indexKey, "indexKey"), Objects.requireNonNull(key, "key")));
  }

  /** The value of the first entry. */
  public Optional<V> first() {
    return values().findFirst();
  }

  /** The values of the entries. A value appears once for each of its keys in this range. */
  public Stream<V> values() {
    return scan.entries((indexKey, key, value) -> (V) value);
  }

  /** The entries, with their keys. */
  public Stream<Entry<I, K, V>> entries() {
    return scan.entries((indexKey, key, value) -> new Entry<>((I) indexKey, (K) key, (V) value));
  }

  /** The distinct keys of the index in this range. */
  public Stream<I> keys() {
    return (Stream<I>) scan.keys();
  }

  /** The number of entries. Without {@link #after}, this visits only the distinct keys. */
  public long count() {
    return scan.count();
  }
}
