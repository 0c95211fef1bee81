package io.rafty.vertx.explore;

import io.rafty.vertx.internal.protocol.raft.Ready;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The persistent state of a server (Raft paper, figure 2). The entry of index 1 comes first: no log is compacted here.
 */
record Disk(HardState hard, List<LogEntry> entries) {

  static final Disk EMPTY = new Disk(HardState.EMPTY, List.of());

  long term() {
    return hard.term();
  }

  /** True if this entry is on the disk. */
  boolean holds(LogEntry entry) {
    return entry.index() <= entries.size() && entries.get((int) entry.index() - 1).equals(entry);
  }

  Disk after(Ready.Write write) {
    return after(write, parts(write));
  }

  /**
   * The number of parts in which a write reaches the disk: first the hard state, which also truncates the log, then
   * each entry.
   */
  static int parts(Ready.Write write) {
    return 1 + write.entries().size();
  }

  /** The disk after a crash that only the first parts of a write have survived. */
  Disk after(Ready.Write write, int parts) {
    if (parts == 0) {
      return this;
    }
    if (write.entries().isEmpty()) {
      return new Disk(write.hardState(), entries);
    }
    List<LogEntry> written = new ArrayList<>(entries.subList(0, (int) write.entries().get(0).index() - 1));
    written.addAll(write.entries().subList(0, parts - 1));
    return new Disk(write.hardState(), written);
  }
}
