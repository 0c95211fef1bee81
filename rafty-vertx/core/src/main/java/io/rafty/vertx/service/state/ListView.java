package io.rafty.vertx.service.state;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Predicate;

/** A list of the state, as handlers see it. */
@SuppressWarnings("NullAway") // a list may contain null
final class ListView extends AbstractList<Object> implements RandomAccess, StoredCollection.View {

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
    return stored.size();
  }

  @Override
  public Object get(int index) {
    return stored.get(index);
  }

  /** A sort sets every element, and only those that it has moved belong into the log. */
  @Override
  public Object set(int index, Object element) {
    stored.requireWritable();
    return stored.get(index) == element ? element : stored.set(index, element);
  }

  @Override
  public void add(int index, Object element) {
    stored.requireWritable();
    stored.insert(index, element);
    modCount++;
  }

  /** Copies first, since the argument may be a view of this list. */
  @Override
  public boolean addAll(Collection<?> elements) {
    return addAll(size(), elements);
  }

  @Override
  public boolean addAll(int index, Collection<?> elements) {
    return super.addAll(index, new ArrayList<>(elements));
  }

  @Override
  public Object remove(int index) {
    stored.requireWritable();
    Object old = stored.delete(index);
    modCount++;
    return old;
  }

  @Override
  public boolean removeIf(Predicate<? super Object> filter) {
    BitSet matches = new BitSet();
    for (int index = 0; index < size(); index++) {
      matches.set(index, filter.test(get(index)));
    }
    return removeAt(matches);
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    return removeIf(elements::contains);
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    Objects.requireNonNull(elements);
    return removeIf(element -> !elements.contains(element));
  }

  @Override
  protected void removeRange(int from, int to) {
    BitSet range = new BitSet();
    range.set(from, to);
    removeAt(range);
  }

  private boolean removeAt(BitSet indexes) {
    stored.requireWritable();
    if (indexes.cardinality() == size()) {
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
}
