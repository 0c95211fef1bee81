package io.rafty.vertx.service.internal.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The records that undo the uncommitted changes of a state, oldest first.
 *
 * <p>For a query, the writes can also be <em>hidden</em>: they are taken out of the collections, but keep their
 * records, so that they can be redone. The ids and the owners of the collections are not hidden.
 */
final class UndoLog {

  /** After an undo of more records than this, the list is trimmed to release its memory. */
  private static final int MAX_RETAINED_RECORDS = 1 << 16;
  /**
   * No more records than this are hidden. A plain transaction has two. Each batch may be followed by a query, which
   * hides all records again, so without a limit the work would be quadratic in the number of uncommitted writes.
   */
  private static final int MAX_HIDDEN_RECORDS = 1024;

  private final ArrayList<Runnable> records = new ArrayList<>();
  /** The records before this position belong to committed entries. */
  private int first;
  /** How many of the newest records are hidden. It is also right after an error has interrupted a method. */
  private int hidden;

  void add(Runnable record) {
    records.add(record);
  }

  /** The position of the next record. It is valid until the next {@link #dropOldest}. */
  int mark() {
    return records.size() - first;
  }

  void undo(int mark) {
    boolean shrinks = mark() - mark > MAX_RETAINED_RECORDS;
    while (mark() > mark) {
      // the record stays until it has run, so that the next undo repeats it after an OutOfMemoryError
      Runnable newest = records.getLast();
      if (hidden == 0 || !(newest instanceof CollectionChange)) {
        newest.run();
      }
      records.removeLast();
      hidden -= hidden > 0 ? 1 : 0;
    }
    if (shrinks) {
      records.trimToSize();
    }
  }

  /** Hides all writes. Returns false, without any change, if they must be undone instead. */
  boolean hide() {
    if (hidden < mark() && !canHide()) {
      return false;
    }
    for (; hidden < mark(); hidden++) {
      if (records.get(records.size() - hidden - 1) instanceof CollectionChange write) {
        write.run();
      }
    }
    return true;
  }

  /**
   * A write to a nested collection finds its entry in an indexed map through the owners of that collection. It would
   * mark the wrong entry, or none, if the collection or one of its owners has been moved or removed since the write.
   */
  private boolean canHide() {
    if (mark() > MAX_HIDDEN_RECORDS) {
      return false;
    }
    Set<StoredCollection> written = new HashSet<>();
    for (int i = first; i < records.size(); i++) {
      Runnable record = records.get(i);
      if (record instanceof CollectionChange write) {
        if (!write.canBeRedone()) {
          return false;
        }
        for (StoredCollection each = write.target(); each != null && written.add(each); ) {
          each = each.owner;
        }
      } else if (record instanceof CollectionPlacer.FormerPlace former && written.contains(former.collection())
        && former.isLeft()) {
        return false;
      }
    }
    return true;
  }

  /** Redoes the hidden writes before a mark. */
  void show(int mark) {
    for (; mark() - hidden < mark; hidden--) {
      if (records.get(records.size() - hidden) instanceof CollectionChange write) {
        write.redo();
      }
    }
  }

  /** Merges the repeated writes of each key or cell since a mark, and returns about how many bytes that frees. */
  long mergeOverwrites(int mark) {
    Map<StoredCollection, Map<Object, Integer>> positions = new HashMap<>();
    // change the log only at the end, because a compareTo may throw, or the heap may run out
    List<Runnable> kept = new ArrayList<>();
    long freed = 0;
    for (Runnable record : records.subList(first + mark, records.size())) {
      Integer earlier = record instanceof CollectionChange write ? overwritten(write, kept.size(), positions) : null;
      if (earlier == null) {
        kept.add(record);
        continue;
      }
      CollectionChange older = (CollectionChange) kept.get(earlier);
      CollectionChange newer = (CollectionChange) record;
      CollectionChange merged =
        new CollectionChange(older.operation(), older.target(), older.key(), newer.value(), older.old());
      kept.set(earlier, merged);
      freed += StateSize.ofUndoRecord(older) + StateSize.ofUndoRecord(newer) - StateSize.ofUndoRecord(merged);
    }
    for (int i = 0; i < kept.size(); i++) {
      records.set(first + mark + i, kept.get(i));
    }
    while (mark() > mark + kept.size()) {
      records.remove(records.size() - 1);
    }
    return freed;
  }

  /**
   * Returns the position of the earlier write that this write overwrites, or null if there is none. Also updates
   * {@code positions}, which tracks the earlier writes by collection and key.
   */
  private static @Nullable Integer overwritten(CollectionChange write, int position,
                                               Map<StoredCollection, Map<Object, Integer>> positions) {
    StoredCollection target = write.target();
    if (write.operation() == CollectionChange.Operation.PUT
      || target.serializer.kind() == StateCollectionSerializer.Kind.CELL) {
      return positions.computeIfAbsent(target, NetWrites::newKeys).putIfAbsent(write.key(), position);
    } else if (write.operation() == CollectionChange.Operation.REMOVE && positions.containsKey(target)) {
      positions.get(target).remove(write.key());
    } else {
      positions.remove(target);
    }
    return null;
  }

  List<CollectionChange> writesSince(int mark) {
    List<CollectionChange> writes = new ArrayList<>(mark() - mark);
    for (int i = first + mark; i < records.size(); i++) {
      if (records.get(i) instanceof CollectionChange write) {
        writes.add(write);
      }
    }
    return writes;
  }

  /** Makes the oldest changes permanent. */
  void dropOldest(int count) {
    first += count;
    if (first == records.size()) {
      records.clear();
      first = 0;
    } else if (first > records.size() / 2) {
      records.subList(0, first).clear();
      first = 0;
    }
  }
}
