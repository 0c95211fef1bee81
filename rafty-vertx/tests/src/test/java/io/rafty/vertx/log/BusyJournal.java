package io.rafty.vertx.log;

import io.rafty.vertx.node.Env;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import java.util.List;

/** The log of a group whose server has other busy groups, so that its entries go through the journal. */
public final class BusyJournal implements Log {

  private static final int LIMIT = 16 << 10;
  private static final long CHECKPOINT_MILLIS = 10_000;

  private final Journal journal;
  private final Log log;

  /** Creates the journal and the log of one process. */
  public BusyJournal(Env env, Disk ofJournal, Disk ofGroup, int segmentBytes) {
    journal = new Journal(ofJournal, LIMIT, env.random().nextLong());
    log = new JournaledLog(journal, "simulated", ofGroup, segmentBytes);
    checkpoints(env);
  }

  private void checkpoints(Env env) {
    env.schedule(CHECKPOINT_MILLIS, () -> {
      journal.checkpoint();
      checkpoints(env);
    });
  }

  @Override
  public Future<RecoveredLog> open() {
    return log.open();
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    journal.alternates("another");
    return log.append(hardState, entries);
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    return log.read(fromIndex, maxEntries, maxBytes);
  }

  @Override
  public Future<Void> compact(long index, long term) {
    return log.compact(index, term);
  }

  @Override
  public Future<Void> close() {
    return log.close().eventually(journal::close);
  }
}
