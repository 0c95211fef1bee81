package io.rafty.vertx.log;

import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import java.util.List;

/** Forwards everything to another log, so that tests can change or observe some operations. */
public class ForwardingLog implements Log {

  private final Log log;

  /** Forwards to this log. */
  public ForwardingLog(Log log) {
    this.log = log;
  }

  @Override
  public Future<RecoveredLog> open() {
    return log.open();
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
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
  public Future<Long> check(long fromIndex, long maxBytes) {
    return log.check(fromIndex, maxBytes);
  }

  @Override
  public Future<Void> close() {
    return log.close();
  }
}
