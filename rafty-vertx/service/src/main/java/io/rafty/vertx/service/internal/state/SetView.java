package io.rafty.vertx.service.internal.state;

import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** A set of the state, or the keys of a map, as handlers see them. */
@SuppressWarnings("NullAway") // navigation returns null if there is no such element
final class SetView extends AbstractSet<Object>
  implements NavigableSet<Object>, StoredCollection.View, CollectionTraversal.View {

  private final MapView map;
  /** False for the keys of a map, to which nothing can be added. */
  private final boolean isSet;

  SetView(MapView map, boolean isSet) {
    this.map = map;
    this.isSet = isSet;
  }

  @Override
  public @Nullable StoredCollection whole() {
    return isSet ? map.whole() : null;
  }

  @Override
  public CollectionTraversal.Source source() {
    return map.source(Map.Entry::getKey);
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean isEmpty() {
    return map.isEmpty();
  }

  @Override
  public boolean contains(Object element) {
    return map.containsKey(element);
  }

  @Override
  public boolean add(Object element) {
    if (!isSet) {
      throw new UnsupportedOperationException("put the key into its map instead");
    }
    if (contains(element)) {
      map.checkTie(element);
      return false;
    }
    return map.put(element, true) == null;
  }

  @Override
  public boolean remove(Object element) {
    boolean present = contains(element);
    map.delete(element);
    return present;
  }

  @Override
  public void clear() {
    map.clear();
  }

  @Override
  public Iterator<Object> iterator() {
    return map.keyIterator();
  }

  @Override
  public Iterator<Object> descendingIterator() {
    return descendingSet().iterator();
  }

  @Override
  public Comparator<Object> comparator() {
    return map.comparator();
  }

  @Override
  public Object pollFirst() {
    return polled(isEmpty() ? null : first());
  }

  @Override
  public Object pollLast() {
    return polled(isEmpty() ? null : last());
  }

  private Object polled(Object element) {
    if (element != null) {
      map.delete(element);
    }
    return element;
  }

  @Override
  public Object first() {
    return map.firstKey();
  }

  @Override
  public Object last() {
    return map.lastKey();
  }

  @Override
  public Object lower(Object element) {
    return map.lowerKey(element);
  }

  @Override
  public Object floor(Object element) {
    return map.floorKey(element);
  }

  @Override
  public Object ceiling(Object element) {
    return map.ceilingKey(element);
  }

  @Override
  public Object higher(Object element) {
    return map.higherKey(element);
  }

  @Override
  public SetView descendingSet() {
    return new SetView(map.descendingMap(), isSet);
  }

  @Override
  public SetView subSet(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
    return new SetView(map.subMap(from, fromInclusive, to, toInclusive), isSet);
  }

  @Override
  public SetView subSet(Object from, Object to) {
    return new SetView(map.subMap(from, to), isSet);
  }

  @Override
  public SetView headSet(Object to, boolean inclusive) {
    return new SetView(map.headMap(to, inclusive), isSet);
  }

  @Override
  public SetView headSet(Object to) {
    return new SetView(map.headMap(to), isSet);
  }

  @Override
  public SetView tailSet(Object from, boolean inclusive) {
    return new SetView(map.tailMap(from, inclusive), isSet);
  }

  @Override
  public SetView tailSet(Object from) {
    return new SetView(map.tailMap(from), isSet);
  }
}
