package io.rafty.vertx.service.internal.state;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A list of the state, as handlers see it. */
@SuppressWarnings("NullAway") // a list may contain null
final class ListView extends AbstractList<Object> implements RandomAccess, StoredCollection.View,
  CollectionTraversal.View {

  private final StoredSequence stored;

  ListView(StoredSequence stored) {
    this.stored = stored;
  }

  @Override
  public StoredCollection whole() {
    return stored;
  }

  @Override
  public int size() {
    stored.requireReadable();
    return stored.size();
  }

  @Override
  public Object get(int index) {
    stored.requireReadable();
    return stored.serializer.transfer().read(stored, stored.get(index));
  }

  private Object written(Object element) {
    return stored.serializer.transfer().written(stored, element);
  }

  /** Ignores a write of the same element: a sort sets every element, but only moved elements need to be logged. */
  @Override
  @SuppressWarnings("ReferenceEquality") // equal elements may differ in their stored form
  public Object set(int index, Object element) {
    stored.requireWritable();
    Object old = stored.get(index);
    if (old == element) {
      return element;
    }
    Object previous = stored.serializer.transfer().previous(stored.serializer, old);
    stored.set(index, written(element));
    return previous;
  }

  @Override
  public boolean add(Object element) {
    add(stored.size(), element);
    return true;
  }

  @Override
  public void add(int index, Object element) {
    stored.requireWritable();
    stored.insert(index, written(element));
    modCount++;
  }

  /** Copies the elements before it adds them, because the argument may be a view of this list. */
  @Override
  public boolean addAll(Collection<?> elements) {
    return addAll(stored.size(), elements);
  }

  @Override
  public boolean addAll(int index, Collection<?> elements) {
    return super.addAll(index, new ArrayList<>(elements));
  }

  @Override
  public Object remove(int index) {
    stored.requireWritable();
    Object previous = stored.serializer.transfer().removed(stored, stored.get(index));
    delete(index);
    return previous;
  }

  /** Removes an element without reading it. */
  void delete(int index) {
    stored.requireWritable();
    stored.delete(index);
    modCount++;
  }

  @Override
  public Iterator<Object> iterator() {
    return new Elements();
  }

  @Override
  public boolean remove(Object element) {
    int index = indexOf(element);
    if (index >= 0) {
      delete(index);
    }
    return index >= 0;
  }

  @Override
  public boolean contains(Object element) {
    return indexOf(element) >= 0;
  }

  @Override
  public int indexOf(Object element) {
    return IntStream.range(0, size()).filter(index -> isSame(element, stored.get(index))).findFirst().orElse(-1);
  }

  @Override
  public int lastIndexOf(Object element) {
    return IntStream.iterate(size() - 1, index -> index >= 0, index -> index - 1)
      .filter(index -> isSame(element, stored.get(index))).findFirst().orElse(-1);
  }

  /**
   * Compares mutable values by their content. An array is equal only to itself, so a handler could otherwise not find
   * an array that it has read, since it gets a copy.
   */
  private boolean isSame(Object wanted, Object element) {
    stored.serializer.transfer().requireReadable(stored.serializer, element);
    return Objects.equals(wanted, element) || (stored.serializer.copiesValues() && wanted != null && element != null
      && wanted.getClass() == element.getClass() && stored.serializer.element().compare(wanted, element) == 0);
  }

  /** Tests whether an element {@linkplain #isSame is the same} as any wanted one, without visiting all of those. */
  private Predicate<Object> among(Collection<?> wanted) {
    Objects.requireNonNull(wanted);
    Map<Class<?>, Set<Object>> byClass = new HashMap<>();
    return element -> wanted.contains(element) || (stored.serializer.copiesValues() && element != null
      && byClass.computeIfAbsent(element.getClass(), type -> wanted.stream().filter(type::isInstance)
        .collect(Collectors.toCollection(() -> new TreeSet<Object>(stored.serializer.element()::compare))))
      .contains(element));
  }

  @Override
  public CollectionTraversal.Source source() {
    return new CollectionTraversal.Source(stored, index -> get((Integer) index));
  }

  @Override
  public boolean removeIf(Predicate<? super Object> filter) {
    BitSet matches = new BitSet();
    stored.requireUnlocked();
    for (int index = 0; index < stored.size(); index++) {
      matches.set(index, filter.test(stored.serializer.transfer().read(stored, stored.get(index))));
    }
    return removeAt(matches);
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    return removeIf(among(elements));
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    return removeIf(among(elements).negate());
  }

  @Override
  protected void removeRange(int from, int to) {
    BitSet range = new BitSet();
    range.set(from, to);
    removeAt(range);
  }

  private boolean removeAt(BitSet indexes) {
    stored.requireWritable();
    if (indexes.cardinality() == stored.size()) {
      stored.clear();
    } else {
      stored.deleteAll(indexes);
    }
    modCount += indexes.isEmpty() ? 0 : 1;
    return !indexes.isEmpty();
  }

  @Override
  public void clear() {
    stored.requireWritable();
    stored.clear();
    modCount++;
  }

  /** Advances before it reads an element, so that {@code remove} deletes an element for which {@code next} threw. */
  private final class Elements implements Iterator<Object> {

    private int next;
    private boolean canRemove;
    private int expectedModCount = modCount;

    @Override
    public boolean hasNext() {
      return next != size();
    }

    @Override
    public Object next() {
      requireUnmodified();
      if (next == stored.size()) {
        throw new NoSuchElementException();
      }
      canRemove = true;
      return get(next++);
    }

    @Override
    public void remove() {
      if (!canRemove) {
        throw new IllegalStateException("call next() before remove()");
      }
      requireUnmodified();
      delete(next - 1);
      next--;
      canRemove = false;
      expectedModCount = modCount;
    }

    private void requireUnmodified() {
      if (modCount != expectedModCount || next > stored.size()) {
        throw new ConcurrentModificationException();
      }
    }
  }
}
