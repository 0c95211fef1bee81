package io.rafty.vertx.service.internal.state;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Predicate;

/** A queue of the state, as handlers see it. Like an {@code ArrayDeque}, it rejects null. */
@SuppressWarnings("NullAway") // poll and peek return null for an empty queue
final class DequeView extends AbstractCollection<Object>
  implements Deque<Object>, StoredCollection.View, CollectionTraversal.View {

  private final ListView list;

  DequeView(StoredSequence stored) {
    this.list = new ListView(stored);
  }

  @Override
  public StoredCollection whole() {
    return list.whole();
  }

  @Override
  public CollectionTraversal.Source source() {
    return list.source();
  }

  @Override
  public boolean contains(Object element) {
    return list.contains(element);
  }

  @Override
  public boolean remove(Object element) {
    return list.remove(element);
  }

  @Override
  public int size() {
    return list.size();
  }

  @Override
  public Iterator<Object> iterator() {
    return list.iterator();
  }

  @Override
  public Iterator<Object> descendingIterator() {
    ListIterator<Object> backwards = list.listIterator(size());
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return backwards.hasPrevious();
      }

      @Override
      public Object next() {
        return backwards.previous();
      }

      @Override
      public void remove() {
        backwards.remove();
      }
    };
  }

  @Override
  public Spliterator<Object> spliterator() {
    return list.spliterator();
  }

  @Override
  public void addFirst(Object element) {
    list.add(0, Objects.requireNonNull(element));
  }

  @Override
  public void addLast(Object element) {
    list.add(Objects.requireNonNull(element));
  }

  @Override
  public boolean add(Object element) {
    return offerLast(element);
  }

  @Override
  public boolean offer(Object element) {
    return offerLast(element);
  }

  @Override
  public boolean offerFirst(Object element) {
    addFirst(element);
    return true;
  }

  @Override
  public boolean offerLast(Object element) {
    addLast(element);
    return true;
  }

  @Override
  public void push(Object element) {
    addFirst(element);
  }

  @Override
  public Object peekFirst() {
    return isEmpty() ? null : list.get(0);
  }

  @Override
  public Object peekLast() {
    return isEmpty() ? null : list.get(size() - 1);
  }

  @Override
  public Object peek() {
    return peekFirst();
  }

  @Override
  public Object pollFirst() {
    return isEmpty() ? null : list.remove(0);
  }

  @Override
  public Object pollLast() {
    return isEmpty() ? null : list.remove(size() - 1);
  }

  @Override
  public Object poll() {
    return pollFirst();
  }

  private static Object required(Object element) {
    if (element == null) {
      throw new NoSuchElementException("the queue is empty");
    }
    return element;
  }

  @Override
  public Object getFirst() {
    return required(peekFirst());
  }

  @Override
  public Object getLast() {
    return required(peekLast());
  }

  @Override
  public Object element() {
    return getFirst();
  }

  @Override
  public Object removeFirst() {
    return required(pollFirst());
  }

  @Override
  public Object removeLast() {
    return required(pollLast());
  }

  @Override
  public Object remove() {
    return removeFirst();
  }

  @Override
  public Object pop() {
    return removeFirst();
  }

  @Override
  public boolean removeFirstOccurrence(Object element) {
    return list.remove(element);
  }

  @Override
  public boolean removeLastOccurrence(Object element) {
    int index = list.lastIndexOf(element);
    return index >= 0 && list.remove(index) != null;
  }

  @Override
  public boolean removeIf(Predicate<? super Object> filter) {
    return list.removeIf(filter);
  }

  @Override
  public boolean removeAll(Collection<?> elements) {
    return list.removeAll(elements);
  }

  @Override
  public boolean retainAll(Collection<?> elements) {
    return list.retainAll(elements);
  }

  @Override
  public void clear() {
    list.clear();
  }
}
