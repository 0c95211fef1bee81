package io.rafty.vertx.examples.capabilities;

import io.rafty.vertx.spi.DiskUsage;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Wraps a log, and measures how many nanoseconds it takes until entries are durable. */
// tag::log[]
final class TimedLog implements Log {

  private final Log log;
  private final LongConsumer nanos;

  TimedLog(Log log, LongConsumer nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    long begun = System.nanoTime();
    return log.append(hardState, entries).onSuccess(durable -> nanos.accept(System.nanoTime() - begun));
  }

  @Override
  public Future<RecoveredLog> open() {
    return log.open();
  }

  @Override
  public Future<List<LogEntry>> read(long fromIndex, int maxEntries, long maxBytes) {
    return log.read(fromIndex, maxEntries, maxBytes);
  }

  @Override
  public Future<Long> check(long fromIndex, long maxBytes) {
    return log.check(fromIndex, maxBytes);
  }

  @Override
  public Future<Void> compact(long index, long term) {
    return log.compact(index, term);
  }

  @Override
  public Future<Void> eraseOnCompaction() {
    return log.eraseOnCompaction();
  }

  @Override
  public Future<Void> close() {
    return log.close();
  }

  @Override
  public boolean inMemory() {
    return log.inMemory();
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return log.usage();
  }
}
// end::log[]
