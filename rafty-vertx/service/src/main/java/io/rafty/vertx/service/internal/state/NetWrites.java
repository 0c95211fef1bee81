package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reduces the writes of a handler to the writes that are logged. Only the last write of each key or cell is kept, the
 * writes before a clear of their collection are dropped, and adjacent deletions at an end of a list become one write.
 *
 * <p>If different keys of a map may compare as equal, the replacement of a value is logged as a removal of the stored
 * key, followed by a put. The log then has the new key if the key was replaced too. It also means that a put always
 * adds a key, so a server whose code would merge two keys notices that in the log.
 */
final class NetWrites {

  private static final int MIN_MERGED_DELETES = 3;
  /** Up to this number of writes, comparing each pair of writes is cheaper than building maps. */
  private static final int MAX_COMPARED_WRITES = 6;

  /** The first and the last write to one key or cell. For any other write, both fields refer to that write. */
  private static final class Span {
    private final CollectionChange last;
    private CollectionChange first;
    /** True if the write deletes the last element of a list. */
    private boolean deletesLast;

    private Span(CollectionChange last) {
      this.last = last;
      this.first = last;
    }
  }

  private NetWrites() {
  }

  static List<CollectionChange> of(List<CollectionChange> writes) {
    if (writes.size() == 1 ? !hasInexactKeys(writes.get(0)) : areFewDistinctPuts(writes)) {
      return writes;
    }
    List<Span> spans = spans(writes);
    List<CollectionChange> net = new ArrayList<>(spans.size());
    for (int i = 0; i < spans.size(); i++) {
      Span span = spans.get(i);
      if (span.last.operation() == CollectionChange.Operation.DELETE) {
        i = addDeletes(spans, i, net) - 1;
      } else if (!hasInexactKeys(span.last)) {
        net.add(span.last);
      } else {
        if (!CollectionChange.isAbsent(span.first.old())) {
          net.add(new CollectionChange(CollectionChange.Operation.REMOVE, span.last.target(), span.first.key(), null,
            span.first.old()));
        }
        if (span.last.operation() == CollectionChange.Operation.PUT) {
          net.add(span.last);
        }
      }
    }
    return net;
  }

  private static boolean areFewDistinctPuts(List<CollectionChange> writes) {
    boolean distinct = writes.size() <= MAX_COMPARED_WRITES;
    for (int i = 0; distinct && i < writes.size(); i++) {
      CollectionChange write = writes.get(i);
      distinct = write.operation() == CollectionChange.Operation.PUT && !hasInexactKeys(write);
      for (int earlier = 0; distinct && earlier < i; earlier++) {
        CollectionChange other = writes.get(earlier);
        distinct = other.target() != write.target() || !write.target().isSameSlot(other.key(), write.key());
      }
    }
    return distinct;
  }

  private static boolean hasInexactKeys(CollectionChange write) {
    return write.target() instanceof StoredMap && write.operation() != CollectionChange.Operation.CLEAR
      && !write.target().serializer.order().isExact();
  }

  private static List<Span> spans(List<CollectionChange> writes) {
    Map<StoredCollection, Map<Object, Span>> keys = new HashMap<>();
    Set<StoredCollection> cleared = new HashSet<>();
    Map<StoredCollection, Integer> sizes = new HashMap<>();
    List<Span> spans = new ArrayList<>();
    for (int i = writes.size() - 1; i >= 0; i--) {
      CollectionChange write = writes.get(i);
      StoredCollection target = write.target();
      if (cleared.contains(target)) {
        continue;
      }
      Span span = new Span(write);
      Span later = null;
      if (write.operation() == CollectionChange.Operation.CLEAR) {
        cleared.add(target);
      } else if (target instanceof StoredMap || target.serializer.kind() == StateCollectionSerializer.Kind.CELL) {
        later = keys.computeIfAbsent(target, NetWrites::newKeys).putIfAbsent(write.key(), span);
      } else {
        int sizeAfter = sizes.getOrDefault(target, ((StoredSequence) target).size());
        span.deletesLast = write.operation() == CollectionChange.Operation.DELETE && write.key().equals(sizeAfter);
        sizes.put(target, sizeAfter - growth(write));
      }
      if (later == null) {
        spans.add(span);
      } else {
        later.first = write;
      }
    }
    Collections.reverse(spans);
    return spans;
  }

  private static int growth(CollectionChange write) {
    return switch (write.operation()) {
      case INSERT -> 1;
      case DELETE -> -1;
      case DELETE_ALL -> -((BitSet) write.key()).cardinality();
      default -> 0;
    };
  }

  /** Creates an empty map that orders its keys as {@code target} does. For a cell, the only key is its index. */
  static <V> Map<Object, V> newKeys(StoredCollection target) {
    return new TreeMap<>(target instanceof StoredMap ? target.serializer.order().comparator() : null);
  }

  /**
   * Adds the consecutive deletions that begin at {@code start} to {@code net}, and returns the position after them.
   * They are merged only at an end of the list, because applying a merged range in the middle would copy the whole
   * list.
   */
  private static int addDeletes(List<Span> spans, int start, List<CollectionChange> net) {
    StoredCollection list = spans.get(start).last.target();
    int from = (Integer) spans.get(start).last.key();
    int end = start + 1;
    for (; end < spans.size(); end++) {
      CollectionChange next = spans.get(end).last;
      if (next.operation() != CollectionChange.Operation.DELETE || next.target() != list
        || ((Integer) next.key() != from && (Integer) next.key() != from - 1)) {
        break;
      }
      from = (Integer) next.key();
    }
    boolean atEnd = from == 0 || spans.subList(start, end).stream().anyMatch(span -> span.deletesLast);
    if (end - start < MIN_MERGED_DELETES || !atEnd) {
      spans.subList(start, end).forEach(span -> net.add(span.last));
    } else {
      BitSet range = new BitSet();
      range.set(from, from + end - start);
      net.add(new CollectionChange(CollectionChange.Operation.DELETE_ALL, list, range, null, null));
    }
    return end;
  }
}
