package io.rafty.vertx.service.state;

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
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A map of the state, or a range of it, as handlers see it. */
@SuppressWarnings("NullAway") // a map returns null for a missing key
final class MapView extends AbstractMap<Object, Object> implements NavigableMap<Object, Object>, StoredCollection.View {

  private static final UnaryOperator<NavigableMap<Object, Object>> WHOLE = UnaryOperator.identity();

  private final StoredMap stored;
  /** Applied at each call, because a map that is cleared gets a new tree. */
  private final UnaryOperator<NavigableMap<Object, Object>> range;

  MapView(StoredMap stored) {
    this(stored, WHOLE);
  }

  private MapView(StoredMap stored, UnaryOperator<NavigableMap<Object, Object>> range) {
    this.stored = stored;
    this.range = range;
  }

  private NavigableMap<Object, Object> entries() {
    stored.requireUnlocked();
    return range.apply(stored.entries());
  }

  private Entry<Object, Object> isolated(Entry<Object, Object> entry) {
    return entry == null || !stored.shape.copiesValues() ? entry : new SimpleImmutableEntry<>(
      stored.shape.isolatedKey(entry.getKey()), isolatedValue(entry.getValue()));
  }

  /** The source of a migration that gets a part of each entry. */
  CollectionTraversal.Source source(Function<Entry<Object, Object>, Object> part) {
    return new CollectionTraversal.Source(whole(),
      key -> part.apply(new WritingEntry(stored.entries().floorEntry(key))));
  }

  private MapView view(UnaryOperator<NavigableMap<Object, Object>> narrower) {
    MapView view = new MapView(stored, all -> narrower.apply(range.apply(all)));
    // rejects invalid bounds now
    view.entries();
    return view;
  }

  @Override
  public @Nullable StoredCollection whole() {
    return range == WHOLE ? stored : null;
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
    return entries().containsKey(key);
  }

  @Override
  public Object get(Object key) {
    return isolatedValue(entries().get(key));
  }

  @Override
  public Object getOrDefault(Object key, Object otherwise) {
    Object value = entries().getOrDefault(key, CollectionChange.ABSENT);
    return value == CollectionChange.ABSENT ? otherwise : isolatedValue(value);
  }

  @Override
  public Object put(Object key, Object value) {
    stored.requireWritable();
    if (range != WHOLE) {
      // rejects a key outside the range
      entries().headMap(key, true);
    }
    return orNull(stored.put(stored.shape.store().elementCopies().safeKey(stored.shape, key), isolatedValue(value)));
  }

  @Override
  public Object remove(Object key) {
    stored.requireWritable();
    return range == WHOLE || containsKey(key) ? orNull(stored.remove(key)) : null;
  }

  /** The values behind the elements of a set have no serializer. */
  private Object isolatedValue(Object value) {
    return stored.shape.kind() == StateCollectionSerializer.Kind.SET ? value : stored.shape.isolatedElement(value);
  }

  private Object orNull(Object old) {
    return old == CollectionChange.ABSENT ? null : isolatedValue(old);
  }

  @Override
  public void clear() {
    stored.requireWritable();
    if (range == WHOLE) {
      stored.clear();
    } else {
      List.copyOf(entries().keySet()).forEach(stored::remove);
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
      remove(entry.getKey());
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
    return view(NavigableMap::descendingMap);
  }

  @Override
  public MapView subMap(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
    return view(all -> all.subMap(from, fromInclusive, to, toInclusive));
  }

  @Override
  public MapView subMap(Object from, Object to) {
    return subMap(from, true, to, false);
  }

  @Override
  public MapView headMap(Object to, boolean inclusive) {
    return view(all -> all.headMap(to, inclusive));
  }

  @Override
  public MapView headMap(Object to) {
    return headMap(to, false);
  }

  @Override
  public MapView tailMap(Object from, boolean inclusive) {
    return view(all -> all.tailMap(from, inclusive));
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
    return stored.shape.isolatedKey(entries().firstKey());
  }

  @Override
  public Entry<Object, Object> lastEntry() {
    return isolated(entries().lastEntry());
  }

  @Override
  public Object lastKey() {
    return stored.shape.isolatedKey(entries().lastKey());
  }

  @Override
  public Entry<Object, Object> lowerEntry(Object key) {
    return isolated(entries().lowerEntry(key));
  }

  @Override
  public Object lowerKey(Object key) {
    return stored.shape.isolatedKey(entries().lowerKey(key));
  }

  @Override
  public Entry<Object, Object> floorEntry(Object key) {
    return isolated(entries().floorEntry(key));
  }

  @Override
  public Object floorKey(Object key) {
    return stored.shape.isolatedKey(entries().floorKey(key));
  }

  @Override
  public Entry<Object, Object> ceilingEntry(Object key) {
    return isolated(entries().ceilingEntry(key));
  }

  @Override
  public Object ceilingKey(Object key) {
    return stored.shape.isolatedKey(entries().ceilingKey(key));
  }

  @Override
  public Entry<Object, Object> higherEntry(Object key) {
    return isolated(entries().higherEntry(key));
  }

  @Override
  public Object higherKey(Object key) {
    return stored.shape.isolatedKey(entries().higherKey(key));
  }

  private final class Entries extends AbstractSet<Entry<Object, Object>> implements CollectionTraversal.View {

    @Override
    public Iterator<Entry<Object, Object>> iterator() {
      return new EntryIterator();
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

  private final class EntryIterator implements Iterator<Entry<Object, Object>> {

    private final NavigableMap<Object, Object> tree = stored.entries();
    private final Iterator<Entry<Object, Object>> iterator = entries().entrySet().iterator();
    private Object lastKey;

    @Override
    public boolean hasNext() {
      return iterator.hasNext();
    }

    @Override
    public Entry<Object, Object> next() {
      requireSameTree();
      Entry<Object, Object> entry = iterator.next();
      lastKey = entry.getKey();
      return new WritingEntry(entry);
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

  private final class WritingEntry extends SimpleEntry<Object, Object> {

    private WritingEntry(Entry<Object, Object> entry) {
      super(isolated(entry));
    }

    @Override
    public Object setValue(Object value) {
      put(getKey(), value);
      return super.setValue(value);
    }
  }
}
