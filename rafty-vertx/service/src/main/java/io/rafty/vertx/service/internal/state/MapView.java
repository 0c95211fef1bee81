package io.rafty.vertx.service.internal.state;

import io.rafty.vertx.service.internal.json.KeyOrder;
import io.rafty.vertx.service.internal.state.BTreeView.Bounds;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A map of the state, or a range of it, as handlers see it. */
@SuppressWarnings("NullAway") // a map returns null for a missing key
final class MapView extends AbstractMap<Object, Object> implements NavigableMap<Object, Object>, StoredCollection.View {

  private final StoredMap stored;
  /** The range of the map. It is applied anew for each call, because clearing a map replaces its tree. */
  private final Bounds bounds;

  MapView(StoredMap stored) {
    this(stored, Bounds.NONE);
  }

  private MapView(StoredMap stored, Bounds bounds) {
    this.stored = stored;
    this.bounds = bounds;
  }

  @SuppressWarnings("ReferenceEquality") // a view that was reversed twice is not the collection itself
  private boolean isWhole() {
    return bounds == Bounds.NONE;
  }

  private BTreeView range() {
    return isWhole() ? stored.entries() : stored.entries().within(bounds);
  }

  private BTreeView entries() {
    stored.requireReadable();
    return range();
  }

  private Entry<Object, Object> isolated(Entry<Object, Object> entry) {
    if (entry == null) {
      return null;
    }
    Object value = isolatedValue(entry.getValue());
    return stored.serializer.copiesValues() ? new SimpleImmutableEntry<>(isolatedKey(entry.getKey()), value) : entry;
  }

  private Object isolatedKey(Object key) {
    Object copy = stored.serializer.transfer().readKey(stored.serializer, key);
    if (isSet()) {
      stored.serializer.transfer().watch(stored, key, copy, false);
    }
    return copy;
  }

  /** Iterates without reading the values. */
  Iterator<Object> keyIterator() {
    return new TreeIterator<>(entry -> isolatedKey(entry.getKey()));
  }

  /** Fails the handler if the key compares as equal to a different stored key, which a write would affect. */
  void checkTie(Object key) {
    Object other = stored.serializer.rejectsTies() ? stored.storedKey(key) : null;
    if (other != null && !KeyOrder.isSameKey(stored.serializer.key(), other, key)) {
      stored.serializer.store().failHandler("it writes to " + stored.serializer.field() + " with a key for which"
        + " compareTo returns 0 against a different stored key. Maps and sets treat both as the same key: let compareTo"
        + " compare all fields, or declare the field as a SortedMap or SortedSet if that is intended");
    }
  }

  /**
   * Returns the source of a migration that visits the keys, the values or the entries of this map, as selected by
   * {@code part}.
   */
  CollectionTraversal.Source source(Function<Entry<Object, Object>, Object> part) {
    return new CollectionTraversal.Source(whole(),
      key -> part.apply(new WritingEntry(stored.entries().floorEntry(key))));
  }

  private MapView view(BTreeView range) {
    return new MapView(stored, range.bounds());
  }

  @Override
  public @Nullable StoredCollection whole() {
    return isWhole() ? stored : null;
  }

  @Override
  public int size() {
    return entries().size();
  }

  @Override
  public boolean isEmpty() {
    return entries().isEmpty();
  }

  @Override
  public boolean containsKey(Object key) {
    return key != null && entries().containsKey(key);
  }

  @Override
  public Object get(Object key) {
    return key == null ? null : isolatedValue(entries().get(key));
  }

  @Override
  public Object getOrDefault(Object key, Object otherwise) {
    Object value = key == null ? CollectionChange.ABSENT : entries().getOrDefault(key, CollectionChange.ABSENT);
    return CollectionChange.isAbsent(value) ? otherwise : isolatedValue(value);
  }

  @Override
  public Object put(Object key, Object value) {
    stored.requireWritable();
    if (!isWhole()) {
      // the result is unused: this call throws if the key is outside the range
      range().headMap(key, true);
    }
    Object safeKey = stored.serializer.store().elementCopies().safeKey(stored.serializer, key);
    checkTie(key);
    Object old = stored.find(safeKey);
    Object previous = CollectionChange.isAbsent(old) ? null : isSet() ? old
      : stored.serializer.transfer().previous(stored.serializer, old);
    if (isSet()) {
      stored.serializer.transfer().watch(stored, safeKey, key, true);
    }
    stored.put(safeKey, isSet() ? value : stored.serializer.transfer().written(stored, value), old);
    return previous;
  }

  @Override
  public Object remove(Object key) {
    stored.requireWritable();
    Object old = range().get(Objects.requireNonNull(key));
    Object previous = isSet() ? old : stored.serializer.transfer().removed(stored, old);
    delete(key);
    return previous;
  }

  /** Removes a key without reading its value, which may be unreadable. */
  void delete(Object key) {
    stored.requireWritable();
    if (isWhole() || range().containsKey(key)) {
      checkTie(Objects.requireNonNull(key));
      stored.remove(key);
    }
  }

  @Override
  public Object computeIfAbsent(Object key, Function<? super Object, ?> function) {
    Object value = super.computeIfAbsent(key, function);
    // check even if nothing was put, because the caller usually goes on to change the returned value
    checkTie(key);
    return value;
  }

  @Override
  public Object putIfAbsent(Object key, Object value) {
    Object old = super.putIfAbsent(key, value);
    checkTie(key);
    return old;
  }

  private boolean isSet() {
    return stored.serializer.kind() == StateCollectionSerializer.Kind.SET;
  }

  /**
   * Returns a value for application code. The dummy values of a set are returned unchanged, because they have no
   * serializer.
   */
  private Object isolatedValue(Object value) {
    return isSet() ? value : stored.serializer.transfer().read(stored, value);
  }

  @Override
  public void clear() {
    stored.requireWritable();
    if (isWhole()) {
      stored.clear();
    } else {
      List.copyOf(range().keySet()).forEach(stored::remove);
    }
  }

  @Override
  public Entry<Object, Object> pollFirstEntry() {
    return polled(firstEntry());
  }

  @Override
  public Entry<Object, Object> pollLastEntry() {
    return polled(lastEntry());
  }

  private Entry<Object, Object> polled(Entry<Object, Object> entry) {
    if (entry != null) {
      delete(entry.getKey());
    }
    return entry;
  }

  @Override
  public Set<Entry<Object, Object>> entrySet() {
    return new Entries();
  }

  @Override
  public Collection<Object> values() {
    return new Values(super.values());
  }

  @Override
  public NavigableSet<Object> navigableKeySet() {
    return new SetView(this, false);
  }

  @Override
  public NavigableSet<Object> keySet() {
    return navigableKeySet();
  }

  @Override
  public NavigableSet<Object> descendingKeySet() {
    return descendingMap().navigableKeySet();
  }

  @Override
  public MapView descendingMap() {
    return view(entries().descendingMap());
  }

  @Override
  public MapView subMap(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
    return view(entries().subMap(from, fromInclusive, to, toInclusive));
  }

  @Override
  public MapView subMap(Object from, Object to) {
    return subMap(from, true, to, false);
  }

  @Override
  public MapView headMap(Object to, boolean inclusive) {
    return view(entries().headMap(to, inclusive));
  }

  @Override
  public MapView headMap(Object to) {
    return headMap(to, false);
  }

  @Override
  public MapView tailMap(Object from, boolean inclusive) {
    return view(entries().tailMap(from, inclusive));
  }

  @Override
  public MapView tailMap(Object from) {
    return tailMap(from, true);
  }

  @Override
  public Comparator<Object> comparator() {
    return entries().comparator();
  }

  @Override
  public Entry<Object, Object> firstEntry() {
    return isolated(entries().firstEntry());
  }

  @Override
  public Object firstKey() {
    return isolatedKey(entries().firstKey());
  }

  @Override
  public Entry<Object, Object> lastEntry() {
    return isolated(entries().lastEntry());
  }

  @Override
  public Object lastKey() {
    return isolatedKey(entries().lastKey());
  }

  @Override
  public Entry<Object, Object> lowerEntry(Object key) {
    return isolated(entries().lowerEntry(key));
  }

  @Override
  public Object lowerKey(Object key) {
    return isolatedKey(entries().lowerKey(key));
  }

  @Override
  public Entry<Object, Object> floorEntry(Object key) {
    return isolated(entries().floorEntry(key));
  }

  @Override
  public Object floorKey(Object key) {
    return isolatedKey(entries().floorKey(key));
  }

  @Override
  public Entry<Object, Object> ceilingEntry(Object key) {
    return isolated(entries().ceilingEntry(key));
  }

  @Override
  public Object ceilingKey(Object key) {
    return isolatedKey(entries().ceilingKey(key));
  }

  @Override
  public Entry<Object, Object> higherEntry(Object key) {
    return isolated(entries().higherEntry(key));
  }

  @Override
  public Object higherKey(Object key) {
    return isolatedKey(entries().higherKey(key));
  }

  private final class Entries extends AbstractSet<Entry<Object, Object>> implements CollectionTraversal.View {

    @Override
    public Iterator<Entry<Object, Object>> iterator() {
      return new TreeIterator<>(WritingEntry::new);
    }

    @Override
    public int size() {
      return MapView.this.size();
    }

    @Override
    public boolean contains(Object entry) {
      return entries().entrySet().contains(entry);
    }

    @Override
    public boolean remove(Object entry) {
      boolean present = contains(entry);
      if (present) {
        delete(((Entry<?, ?>) entry).getKey());
      }
      return present;
    }

    @Override
    public void clear() {
      MapView.this.clear();
    }

    @Override
    public Spliterator<Entry<Object, Object>> spliterator() {
      return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
    }

    @Override
    public CollectionTraversal.Source source() {
      return MapView.this.source(entry -> entry);
    }
  }

  private final class Values extends AbstractCollection<Object> implements CollectionTraversal.View {

    private final Collection<Object> values;

    private Values(Collection<Object> values) {
      this.values = values;
    }

    @Override
    public Iterator<Object> iterator() {
      return values.iterator();
    }

    @Override
    public int size() {
      return values.size();
    }

    @Override
    public void clear() {
      values.clear();
    }

    @Override
    public CollectionTraversal.Source source() {
      return MapView.this.source(Entry::getValue);
    }
  }

  private final class TreeIterator<T> implements Iterator<T> {

    private final NavigableMap<Object, Object> tree = stored.entries();
    private final Iterator<Entry<Object, Object>> iterator = entries().entrySet().iterator();
    private final Function<Entry<Object, Object>, T> part;
    private Object lastKey;

    private TreeIterator(Function<Entry<Object, Object>, T> part) {
      this.part = part;
    }

    @Override
    public boolean hasNext() {
      stored.serializer.store().statementLimit().count();
      return iterator.hasNext();
    }

    @Override
    public T next() {
      requireSameTree();
      Entry<Object, Object> entry = iterator.next();
      lastKey = entry.getKey();
      return part.apply(entry);
    }

    @Override
    public void remove() {
      if (lastKey == null) {
        throw new IllegalStateException("call next() before remove()");
      }
      stored.requireWritable();
      requireSameTree();
      Object key = lastKey;
      lastKey = null;
      stored.remove(key, iterator::remove);
    }

    @SuppressWarnings("ReferenceEquality")
    private void requireSameTree() {
      if (tree != stored.entries()) {
        throw new ConcurrentModificationException("the map was cleared");
      }
    }
  }

  /** Reads its value on demand, so that a handler can select the entry of an unreadable value by its key. */
  private final class WritingEntry implements Entry<Object, Object> {

    private final Object key;
    private Object value;
    private boolean read;

    private WritingEntry(Entry<Object, Object> entry) {
      this.key = isolatedKey(entry.getKey());
      this.value = entry.getValue();
    }

    @Override
    public Object getKey() {
      return key;
    }

    @Override
    public Object getValue() {
      if (!read) {
        value = isolatedValue(value);
        read = true;
      }
      return value;
    }

    @Override
    public Object setValue(Object next) {
      Object old = put(key, next);
      value = next;
      read = true;
      return old;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Entry<?, ?> entry && key.equals(entry.getKey())
        && Objects.equals(getValue(), entry.getValue());
    }

    @Override
    public int hashCode() {
      return key.hashCode() ^ Objects.hashCode(getValue());
    }

    @Override
    public String toString() {
      return key + "=" + getValue();
    }
  }
}
