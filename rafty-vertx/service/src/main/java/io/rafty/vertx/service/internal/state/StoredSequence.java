package io.rafty.vertx.service.internal.state;

import com.fasterxml.jackson.core.JsonGenerator;
import io.rafty.vertx.service.internal.json.TypeSerializer;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a list, a queue or a cell, in a ring buffer whose free slots lie at the latest insertion or deletion.
 * A write moves only the elements between that gap and its own position, so a run of writes moves each element once:
 * in a handler, in an undo, and on a follower.
 *
 * <p>After recording a write in the undo log, the code calls no other method until the write is complete, so that not
 * even a stack overflow can leave the write half done.
 */
final class StoredSequence extends StoredCollection {

  private static final Object[] EMPTY = {};
  private static final int MAX_COPIES_PER_DELETE = 16;
  /** So many scattered elements are deleted singly, because the undo record of a copy keeps the whole old buffer. */
  private static final int MAX_SINGLE_DELETES = 32;

  /** A buffer that has been replaced, and no longer changes. */
  @SuppressWarnings("ArrayRecordComponent") // records of this type are never compared
  private record Content(@Nullable Object[] array, int head, int size, int gap) {

    Iterator<@Nullable Object> at(IntStream indexes) {
      return indexes.<@Nullable Object>mapToObj(index -> array[position(index)]).iterator();
    }

    int position(int index) {
      return (head + Math.floorMod(index - gap, size)) % array.length;
    }
  }

  private @Nullable Object[] array;
  /** The position of the first element after the free slots. */
  private int head;
  private int size;
  /** The index of the element at {@link #head}; 0 if there is none. */
  private int gap;
  /** Where the next {@link #rewrite} begins to search. A migration changes the elements in their order. */
  private int lastRewritten;

  StoredSequence(StateCollectionSerializer serializer, long id, Collection<?> elements) {
    super(serializer, id);
    this.array = elements.isEmpty() ? EMPTY : elements.toArray(new Object[0]);
    this.size = array.length;
  }

  int size() {
    return size;
  }

  @Nullable Object get(int index) {
    return array[position(Objects.checkIndex(index, size))];
  }

  private int position(int index) {
    return wrap(head + (index < gap ? index - gap + size : index - gap));
  }

  private int wrap(int position) {
    return position < array.length ? position : position - array.length;
  }

  private Content content() {
    return new Content(array, head, size, gap);
  }

  @Nullable Object set(int index, @Nullable Object value) {
    Object old = get(index);
    store(index, value, new CollectionChange(CollectionChange.Operation.SET, this, index, value, old));
    return old;
  }

  void insert(int index, @Nullable Object value) {
    Objects.checkIndex(index, size + 1);
    insert(index, value, new CollectionChange(CollectionChange.Operation.INSERT, this, index, value, null));
  }

  @Nullable Object delete(int index) {
    Object old = get(index);
    delete(index, new CollectionChange(CollectionChange.Operation.DELETE, this, index, null, old));
    return old;
  }

  /** Removes any number of elements in one pass. */
  void deleteAll(BitSet indexes) {
    Objects.checkFromToIndex(0, indexes.length(), size);
    int count = indexes.cardinality();
    // deleting single elements at either end moves no other elements, but each deletion needs its own undo record
    boolean atEnd = indexes.nextSetBit(0) == size - count || indexes.length() == count;
    if (count <= 2 || ((atEnd || count <= MAX_SINGLE_DELETES) && count < size / MAX_COPIES_PER_DELETE)) {
      int removed = 0;
      boolean fromFront = indexes.length() == count;
      for (int index = indexes.length() - 1; removed++ < count; index = indexes.previousSetBit(index - 1)) {
        delete(fromFront ? 0 : index);
      }
      return;
    }
    @Nullable Object[] kept = new Object[size - count];
    for (int from = indexes.nextClearBit(0), to = 0; from < size; from = indexes.nextClearBit(from + 1)) {
      kept[to++] = get(from);
    }
    replace(CollectionChange.Operation.DELETE_ALL, indexes, kept);
  }

  @Override
  void clear() {
    if (size > 0) {
      replace(CollectionChange.Operation.CLEAR, 0, EMPTY);
    }
  }

  private void replace(CollectionChange.Operation operation, Object key, @Nullable Object[] elements) {
    serializer.store().frozen(this);
    record(new CollectionChange(operation, this, key, null, content()));
    array = elements;
    head = 0;
    size = elements.length;
    gap = 0;
  }

  /** Records a write in the undo log. The argument is null during an undo or a redo, which is not recorded. */
  private void record(@Nullable CollectionChange write) {
    if (write != null) {
      serializer.store().record(write);
    }
  }

  private void store(int index, @Nullable Object value, @Nullable CollectionChange write) {
    int at = position(index);
    saveForSnapshot(at, 1);
    record(write);
    array[at] = value;
  }

  private void insert(int index, @Nullable Object value, @Nullable CollectionChange write) {
    if (size == array.length) {
      grow();
    }
    moveGap(index == size ? 0 : index);
    int at = wrap(head + (index == 0 ? array.length - 1 : size));
    saveForSnapshot(at, 1);
    record(write);
    array[at] = value;
    head = index == 0 ? at : head;
    gap = index == 0 || index == size ? 0 : index + 1;
    size++;
  }

  private void delete(int index, @Nullable CollectionChange write) {
    if (gap != (index + 1) % size) {
      moveGap(index);
    }
    int at = position(index);
    int newHead = at == head ? wrap(head + 1) : head;
    saveForSnapshot(at, 1);
    record(write);
    array[at] = null;
    head = newHead;
    size--;
    gap = index == size ? 0 : index;
  }

  /** Moves the free slots before an element, the shorter way around. No step of this changes the content. */
  private void moveGap(int index) {
    while (gap != index) {
      int ahead = Math.floorMod(index - gap, size);
      boolean forward = ahead <= size - ahead;
      int free = array.length - size;
      int tail = wrap(head + size);
      // each step stops at the end of the array
      int headEnd = head == 0 ? array.length : head;
      int tailEnd = tail == 0 ? array.length : tail;
      int count = forward ? Math.min(ahead, array.length - Math.max(head, tail))
        : Math.min(size - ahead, Math.min(headEnd, tailEnd));
      int from = forward ? head : tailEnd - count;
      int to = forward ? tail : headEnd - count;
      saveForSnapshot(from, count);
      saveForSnapshot(to, count);
      System.arraycopy(array, from, array, to, count);
      head = forward ? (head + count) % array.length : to;
      gap = (forward ? gap + count : gap + size - count) % size;
      int vacated = Math.min(count, free);
      int firstVacated = forward ? from + count - vacated : from;
      Arrays.fill(array, firstVacated, firstVacated + vacated, null);
    }
  }

  private void grow() {
    serializer.store().frozen(this);
    @Nullable Object[] larger = new Object[size + size / 2 + 2];
    System.arraycopy(array, head, larger, 0, size - head);
    System.arraycopy(array, 0, larger, size - head, head);
    array = larger;
    head = 0;
  }

  @SuppressWarnings("ReferenceEquality") // compares instances, not their content
  private void saveForSnapshot(int position, int count) {
    if (serializer.store().frozen(this) instanceof FrozenElements frozen && frozen.content.array == array) {
      frozen.save(position, count);
    }
  }

  @Override
  void undo(CollectionChange write) {
    switch (write.operation()) {
      case SET -> store((Integer) write.key(), write.old(), null);
      case INSERT -> delete((Integer) write.key(), null);
      case DELETE -> insert((Integer) write.key(), write.old(), null);
      default -> {
        Content old = (Content) Objects.requireNonNull(write.old());
        array = old.array;
        head = old.head;
        size = old.size;
        gap = old.gap;
      }
    }
  }

  @Override
  void redo(CollectionChange write) {
    switch (write.operation()) {
      case SET -> store((Integer) write.key(), write.value(), null);
      case INSERT -> insert((Integer) write.key(), write.value(), null);
      default -> delete((Integer) write.key(), null);
    }
  }

  @Override
  void forEachElement(BiConsumer<Object, Object> action) {
    for (int index = 0; index < size; index++) {
      Object element = get(index);
      if (element != null) {
        action.accept(element, element);
      }
    }
  }

  @Override
  Iterator<@Nullable Object> elements() {
    return content().at(IntStream.range(0, size));
  }

  @Override
  Iterator<@Nullable Object> removedBy(CollectionChange write) {
    if (write.old() instanceof Content old) {
      return old.at(write.key() instanceof BitSet indexes ? indexes.stream() : IntStream.range(0, old.size));
    }
    return Collections.<@Nullable Object>singleton(write.old()).iterator();
  }

  @Override
  Object elementAt(Object element) {
    return element;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // compares instances, not their content
  boolean isSameSlot(Object one, Object other) {
    return one == other;
  }

  @Override
  void rewrite(List<Object> elements, boolean repeated) {
    Set<@Nullable Object> wanted = Collections.newSetFromMap(new IdentityHashMap<>());
    wanted.addAll(elements);
    int start = lastRewritten;
    for (int visited = 0, missing = wanted.size(); visited < size && (missing > 0 || repeated); visited++) {
      int index = (start + visited) % size;
      if (wanted.contains(get(index))) {
        set(index, get(index));
        lastRewritten = index;
        missing--;
      }
    }
  }

  @Override
  Frozen freeze() {
    return new FrozenElements(serializer, content());
  }

  /**
   * Reads a sequence for a snapshot. It reads the live buffer, except for the pages that were saved before a write
   * changed them.
   */
  private static final class FrozenElements implements Frozen {

    private static final int ELEMENTS_PER_PAGE = 256;

    private final StateCollectionSerializer serializer;
    private final Content content;
    private final Map<Integer, @Nullable Object[]> pages = new HashMap<>();
    private int next;

    private FrozenElements(StateCollectionSerializer serializer, Content content) {
      this.serializer = serializer;
      this.content = content;
    }

    private void save(int position, int count) {
      int length = content.array.length;
      for (int done = 0; done < count; ) {
        int at = (position + done) % length;
        int start = at / ELEMENTS_PER_PAGE * ELEMENTS_PER_PAGE;
        int end = Math.min(length, start + ELEMENTS_PER_PAGE);
        pages.computeIfAbsent(at / ELEMENTS_PER_PAGE, page -> Arrays.copyOfRange(content.array, start, end));
        done += end - at;
      }
    }

    @Override
    public boolean writeNext(JsonGenerator out, TypeSerializer.Rules rules) throws IOException {
      if (next == content.size) {
        return false;
      }
      int at = content.position(next++);
      @Nullable Object[] page = pages.isEmpty() ? null : pages.get(at / ELEMENTS_PER_PAGE);
      serializer.element().write(out, page == null ? content.array[at] : page[at % ELEMENTS_PER_PAGE], rules);
      return true;
    }
  }
}
