package io.rafty.vertx.sim;

import io.rafty.vertx.internal.util.BuiltInMarker;
import io.rafty.vertx.spi.AppliedMark;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.RecoveredLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records what a log has reported durable: the ground truth for the invariants. The record belongs to the server and
 * outlives its processes. It keeps entries that a snapshot covers, since the snapshot makes them durable.
 */
final class ObservedLog implements Log, BuiltInMarker {

  /** How long the write of an applied mark takes at least, in multiples of {@code maxElectionTimeout}. */
  private static final long MARK_DELAY_IN_ELECTIONS = 5;

  /** The durable content of a server's log, entry {@code i} at position {@code i - 1}. */
  static final class Record {

    private final List<LogEntry> durable = new ArrayList<>();
    private HardState hardState = HardState.EMPTY;
    private long writtenTerm;
    private long baseIndex;
    private long nextBaseIndex;

    List<LogEntry> durable() {
      return durable;
    }

    HardState hardState() {
      return hardState;
    }

    /** The term on the disk, or the one being written. */
    long writtenTerm() {
      return writtenTerm;
    }

    /** The entry before the first one of the log, as last reported durable. */
    long baseIndex() {
      return baseIndex;
    }

    /** The same, as last requested by a compaction. */
    long nextBaseIndex() {
      return nextBaseIndex;
    }

    long termAt(long index) {
      return index < 1 || index > durable.size() ? 0 : durable.get((int) index - 1).term();
    }

    /** Copies the record of another log. */
    void copy(Record other) {
      durable.addAll(other.durable);
      hardState = other.hardState;
      writtenTerm = other.writtenTerm;
      baseIndex = other.baseIndex;
      nextBaseIndex = other.nextBaseIndex;
    }

    void clear() {
      durable.clear();
      writtenTerm = 0;
      hardState = HardState.EMPTY;
      baseIndex = 0;
      nextBaseIndex = 0;
    }
  }

  private final Log log;
  private final Record record;
  private final SimServer server;
  private final SimCluster cluster;
  private List<LogEntry> outstanding = List.of();
  private boolean resetting;

  ObservedLog(Log log, Record record, SimServer server, SimCluster cluster) {
    this.log = log;
    this.record = record;
    this.server = server;
    this.cluster = cluster;
  }

  @Override
  public Future<RecoveredLog> open() {
    server.opening();
    return log.open().compose(recovered -> entries(recovered).map(entries -> {
      cluster.judges().recovered(server, recovered, entries);
      return recovered;
    }));
  }

  private Future<List<LogEntry>> entries(RecoveredLog recovered) {
    return recovered.lastIndex() == recovered.baseIndex()
      ? Future.succeededFuture(List.of())
      : log.read(recovered.baseIndex() + 1, Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  /** Adopts the recovered log. After a crash during a write, it may have more than was reported durable, not less. */
  static void adopt(Record record, RecoveredLog recovered, List<LogEntry> entries) {
    record.durable.clear();
    record.durable.addAll(entries);
    record.hardState = recovered.hardState();
    record.writtenTerm = recovered.hardState().term();
    record.baseIndex = recovered.baseIndex();
    record.nextBaseIndex = recovered.baseIndex();
  }

  @Override
  public Future<Void> append(HardState hardState, List<LogEntry> entries) {
    if (!entries.isEmpty()) {
      cluster.judges().handedToLog(server, entries);
      server.works(loop -> entries.forEach(loop::logged));
      int keep = (int) entries.get(0).index() - 1;
      if (keep < record.durable.size()) {
        cluster.coverage().count("log tails replaced");
        record.durable.subList(keep, record.durable.size()).clear();
      }
    }
    outstanding = entries;
    server.disks().written();
    record.writtenTerm = hardState.term();
    return log.append(hardState, entries).onSuccess(done -> {
      outstanding = List.of();
      record.hardState = hardState;
      for (LogEntry entry : entries) {
        if (record.durable.size() == entry.index() - 1 && !resetting) {
          record.durable.add(entry);
        }
      }
    });
  }

  @Override
  public Future<Void> compact(long index, long term) {
    if (index <= record.nextBaseIndex) {
      return log.compact(index, term);
    }
    record.nextBaseIndex = index;
    List<LogEntry> covered = cluster.judges().covered(server, index, term);
    boolean held = record.termAt(index) == term
      || outstanding.stream().anyMatch(entry -> entry.index() == index && entry.term() == term);
    cluster.coverage().count(!held ? "logs replaced by a snapshot"
      : server.witness() ? "logs of a witness shortened" : "logs compacted");
    if (!held) {
      resetting = true;
      cluster.judges().logReplaced(server, covered);
      // Entries that differ from the snapshot may be lost from now on.
      int same = 0;
      while (same < Math.min(record.durable.size(), covered.size())
        && covered.get(same).equals(record.durable.get(same))) {
        same++;
      }
      record.durable.subList(same, record.durable.size()).clear();
    }
    return log.compact(index, term).onSuccess(done -> {
      record.baseIndex = index;
      if (!held) {
        resetting = false;
        record.durable.clear();
        record.durable.addAll(covered);
      }
    });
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
  public Future<Void> writeAppliedMark(AppliedMark mark) {
    if (!cluster.hasAppliedMarks()) {
      return Future.succeededFuture();
    }
    // A stop would rarely meet a write that takes a millisecond, so success is reported late. The next periodic write
    // is due later still, so the delay changes no run of correct code.
    Promise<Void> delay = Promise.promise();
    cluster.world().after(1000 * MARK_DELAY_IN_ELECTIONS * server.options().getMaxElectionTimeout(), delay::complete);
    return log.writeAppliedMark(mark).onFailure(cause -> server.localReads().logFailed())
      .compose(written -> delay.future());
  }

  @Override
  public Future<Optional<AppliedMark>> readAppliedMark() {
    return cluster.hasAppliedMarks() ? log.readAppliedMark() : Future.succeededFuture(Optional.empty());
  }

  @Override
  public Future<Void> eraseOnCompaction() {
    return log.eraseOnCompaction();
  }

  @Override
  public Future<Void> close() {
    return log.close().onSuccess(closed -> server.localReads().logClosed());
  }
}
