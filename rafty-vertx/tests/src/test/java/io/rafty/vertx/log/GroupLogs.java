package io.rafty.vertx.log;

import io.rafty.vertx.spi.Log;

/** The logs of a server's groups and their journal, on any disks. */
public final class GroupLogs {

  private final Journal journal;

  /** Creates the journal. */
  public GroupLogs(Disk ofJournal, int limit) {
    this.journal = new Journal(ofJournal, limit, 1);
  }

  /** Creates the log of a group. */
  public Log of(String group, Disk ofGroup, int segmentBytes) {
    return new JournaledLog(journal, group, ofGroup, segmentBytes);
  }

  /** As {@link Journal#checkpoint}. */
  public void checkpoint() {
    journal.checkpoint();
  }
}
