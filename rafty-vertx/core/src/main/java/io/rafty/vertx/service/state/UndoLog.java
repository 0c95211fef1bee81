package io.rafty.vertx.service.state;

import java.util.ArrayList;
import java.util.List;

/** The records that undo the changes of a state which are not committed, the oldest first. */
final class UndoLog {

  private final List<Runnable> records = new ArrayList<>();
  /** The records before this position belong to committed entries. */
  private int first;

  void add(Runnable record) {
    records.add(record);
  }

  /** The position of the next record. It is valid until the next {@link #dropOldest}. */
  int mark() {
    return records.size() - first;
  }

  void undo(int mark) {
    while (mark() > mark) {
      records.remove(records.size() - 1).run();
    }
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
