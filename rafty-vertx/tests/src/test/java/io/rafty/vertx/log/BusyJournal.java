package io.rafty.vertx.log;

import io.rafty.vertx.internal.node.Env;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.LogEntry;
import io.vertx.core.Future;
import java.util.List;

/** The log of a group whose server has other busy groups, so that its entries go through the journal. */
public final class BusyJournal extends ForwardingLog {

  private static final int LIMIT = 16 << 10;
  private static final long CHECKPOINT_MILLIS = 10_000;

  private final Journal journal;

  /** Creates the journal and the log of one process. */
  public BusyJournal(Env env, Disk ofJournal, Disk ofGroup, int segmentBytes) {
    this(env, new Journal(ofJournal, LIMIT, env.random().nextLong()), ofGroup, segmentBytes);
  }

  private BusyJournal(Env env, Journal journal, Disk ofGroup, int segmentBytes) {
    super(new JournaledLog(journal, "simulated", ofGroup, segmentBytes));
    this.journal = journal;
    checkpoints(env);
  }

  private void checkpoints(Env env) {
    env.schedule(CHECKPOINT_MILLIS, () -> {
      journal.checkpoint();
      checkpoints(env);
    });
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    journal.alternates("another");
    return super.append(hardState, entries);
  }

  @Override
  public Future<Void> close() {
    return super.close().eventually(journal::close);
  }
}
