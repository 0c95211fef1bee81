package io.rafty.vertx.service.internal.state;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link NavigableMap} for a whole {@link BTreeMap}, or for a range of it in either direction. It has no
 * fields, so that a small tree stays small.
 *
 * <p>Handlers use it only through {@link MapView}. The operations that {@link MapView} does not need are unsupported:
 * {@code put} on a range, {@code setValue} on an entry, polling, and the navigable sets of keys.
 */
@SuppressWarnings("NullAway") // navigation returns null if there is no such entry
abstract class BTreeView extends AbstractMap<Object, @Nullable Object>
  implements NavigableMap<Object, @Nullable Object> {

  record Bound(Object key, boolean inclusive) {
  }

  /** The ends of a range, in the order of the tree. An end is null if the range is open there. */
  record Bounds(@Nullable Bound low, @Nullable Bound high, boolean descending) {
    static final Bounds NONE = new Bounds(null, null, false);
  }

  private static final class Range extends BTreeView {

    private final BTreeMap tree;
    private final Bounds bounds;

    private Range(BTreeMap tree, Bounds bounds) {
      this.tree = tree;
      this.bounds = bounds;
    }

    @Override
    BTreeMap tree() {
      return tree;
    }

    @Override
    Bounds bounds() {
      return bounds;
    }
  }

  abstract BTreeMap tree();

  abstract Bounds bounds();

  /** Returns a range of the whole tree. */
  BTreeView within(Bounds other) {
    return new Range(tree(), other);
  }

  /** True if a key is before the range. If {@code closed}, an exclusive bound counts as part of the range. */
  private boolean isBelow(Object key, boolean closed) {
    Bound low = bounds().low;
    return low != null && tree().compare(key, low.key) < (low.inclusive || closed ? 0 : 1);
  }

  private boolean isAbove(Object key, boolean closed) {
    Bound high = bounds().high;
    return high != null && tree().compare(key, high.key) > (high.inclusive || closed ? 0 : -1);
  }

  /** Counts the keys of the whole tree that are smaller than the key, and also an equal key if {@code withEqual}. */
  private int countUpTo(Object key, boolean withEqual) {
    int position = tree().positionOf(key);
    return position < 0 ? -position - 1 : position + (withEqual ? 1 : 0);
  }

  /** The position of the lowest entry of the range. */
  private int start() {
    Bound low = bounds().low;
    return low == null ? 0 : countUpTo(low.key, !low.inclusive);
  }

  /** The position after the highest entry of the range. */
  private int end() {
    Bound high = bounds().high;
    return high == null ? tree().size() : countUpTo(high.key, high.inclusive);
  }

  /** The first or the last entry in the order of this view. */
  private @Nullable Entry<Object, @Nullable Object> outermost(boolean first) {
    return first != bounds().descending ? unlessAbove(start()) : unlessBelow(end() - 1);
  }

  /** The nearest entry after or before a key, in the order of this view. */
  private @Nullable Entry<Object, @Nullable Object> nearest(Object key, boolean after, boolean inclusive) {
    if (after != bounds().descending) {
      return unlessAbove(isBelow(key, false) ? start() : countUpTo(key, !inclusive));
    }
    return unlessBelow((isAbove(key, false) ? end() : countUpTo(key, inclusive)) - 1);
  }

  private @Nullable Entry<Object, @Nullable Object> unlessAbove(int position) {
    Entry<Object, @Nullable Object> entry = position < tree().size() ? tree().entryAt(position) : null;
    return entry == null || isAbove(entry.getKey(), false) ? null : entry;
  }

  private @Nullable Entry<Object, @Nullable Object> unlessBelow(int position) {
    Entry<Object, @Nullable Object> entry = position >= 0 ? tree().entryAt(position) : null;
    return entry == null || isBelow(entry.getKey(), false) ? null : entry;
  }

  private static @Nullable Object keyOrNull(@Nullable Entry<Object, @Nullable Object> entry) {
    return entry == null ? null : entry.getKey();
  }

  private static Object requireKey(@Nullable Entry<Object, @Nullable Object> entry) {
    if (entry == null) {
      throw new NoSuchElementException();
    }
    return entry.getKey();
  }

  /** Returns a part of this view. The bounds are in the order of this view, and null keeps a bound as it is. */
  private BTreeView range(@Nullable Bound from, @Nullable Bound to) {
    Bounds outer = bounds();
    Bound low = narrowed(outer.low, outer.descending ? to : from);
    Bound high = narrowed(outer.high, outer.descending ? from : to);
    // a single bound is compared with itself, which rejects a key of the wrong class
    if (tree().compare((low == null ? high : low).key, (high == null ? low : high).key) > 0
      && low != null && high != null) {
      throw new IllegalArgumentException("the range ends before it begins");
    }
    return within(new Bounds(low, high, outer.descending));
  }

  private @Nullable Bound narrowed(@Nullable Bound outer, @Nullable Bound inner) {
    if (inner != null && (isBelow(inner.key, !inner.inclusive) || isAbove(inner.key, !inner.inclusive))) {
      throw new IllegalArgumentException("the key is outside the range of this view");
    }
    return inner == null ? outer : inner;
  }

  @Override
  public int size() {
    return Math.max(0, end() - start());
  }

  @Override
  public boolean isEmpty() {
    return firstEntry() == null;
  }

  @Override
  public @Nullable Object getOrDefault(Object key, @Nullable Object otherwise) {
    return isBelow(key, false) || isAbove(key, false) ? otherwise : tree().getOrDefault(key, otherwise);
  }

  @Override
  public @Nullable Object get(Object key) {
    return getOrDefault(key, null);
  }

  @Override
  public boolean containsKey(Object key) {
    return !CollectionChange.isAbsent(getOrDefault(key, CollectionChange.ABSENT));
  }

  @Override
  public @Nullable Comparator<Object> comparator() {
    return bounds().descending ? Collections.reverseOrder(tree().comparator()) : tree().comparator();
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> firstEntry() {
    return outermost(true);
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> lastEntry() {
    return outermost(false);
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> lowerEntry(Object key) {
    return nearest(key, false, false);
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> floorEntry(Object key) {
    return nearest(key, false, true);
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> ceilingEntry(Object key) {
    return nearest(key, true, true);
  }

  @Override
  public @Nullable Entry<Object, @Nullable Object> higherEntry(Object key) {
    return nearest(key, true, false);
  }

  @Override
  public Object firstKey() {
    return requireKey(firstEntry());
  }

  @Override
  public Object lastKey() {
    return requireKey(lastEntry());
  }

  @Override
  public @Nullable Object lowerKey(Object key) {
    return keyOrNull(lowerEntry(key));
  }

  @Override
  public @Nullable Object floorKey(Object key) {
    return keyOrNull(floorEntry(key));
  }

  @Override
  public @Nullable Object ceilingKey(Object key) {
    return keyOrNull(ceilingEntry(key));
  }

  @Override
  public @Nullable Object higherKey(Object key) {
    return keyOrNull(higherEntry(key));
  }

  @Override
  public BTreeView descendingMap() {
    return within(new Bounds(bounds().low, bounds().high, !bounds().descending));
  }

  @Override
  public BTreeView subMap(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
    return range(new Bound(from, fromInclusive), new Bound(to, toInclusive));
  }

  @Override
  public BTreeView subMap(Object from, Object to) {
    return subMap(from, true, to, false);
  }

  @Override
  public BTreeView headMap(Object to, boolean inclusive) {
    return range(null, new Bound(to, inclusive));
  }

  @Override
  public BTreeView headMap(Object to) {
    return headMap(to, false);
  }

  @Override
  public BTreeView tailMap(Object from, boolean inclusive) {
    return range(new Bound(from, inclusive), null);
  }

  @Override
  public BTreeView tailMap(Object from) {
    return tailMap(from, true);
  }

  @Override
  public Set<Entry<Object, @Nullable Object>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<Object, @Nullable Object>> iterator() {
        return tree().iterator(start(), end(), bounds().descending);
      }

      @Override
      public int size() {
        return BTreeView.this.size();
      }

      @Override
      public boolean contains(Object other) {
        return other instanceof Entry<?, ?> entry
          && Objects.equals(getOrDefault(entry.getKey(), CollectionChange.ABSENT), entry.getValue());
      }
    };
  }

  @Override
  public Entry<Object, @Nullable Object> pollFirstEntry() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Entry<Object, @Nullable Object> pollLastEntry() {
    throw new UnsupportedOperationException();
  }

  @Override
  public NavigableSet<Object> navigableKeySet() {
    throw new UnsupportedOperationException();
  }

  @Override
  public NavigableSet<Object> descendingKeySet() {
    throw new UnsupportedOperationException();
  }
}
