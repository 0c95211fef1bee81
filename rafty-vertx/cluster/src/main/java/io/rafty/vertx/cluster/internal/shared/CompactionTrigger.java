package io.rafty.vertx.cluster.internal.shared;

import io.rafty.vertx.cluster.internal.group.Replica;
import io.rafty.vertx.internal.memory.HeapShare;
import io.rafty.vertx.shared.SharedDataOptions;
import io.rafty.vertx.shared.SharedStateMachine;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;

/**
 * Keeps the log and the snapshot of the shared data small relative to the data. An in-memory snapshot retains data that
 * has since been removed, and the log is compacted only at a snapshot, which an idle node would never take.
 */
final class CompactionTrigger {

  private Future<?> taking = Future.succeededFuture();

  /**
   * Returns the bytes of commands between two snapshots. This distance grows with the capacity, since a snapshot visits
   * all entries.
   */
  static long logBytes(SharedDataOptions options) {
    return Math.min(options.getMaxBytes(), (long) (HeapShare.heap() * options.getMaxHeapShare())) / 8;
  }

  /**
   * Takes a snapshot if that would free memory. Called at each tick for an in-memory replica, so a failed snapshot is
   * retried at the next tick.
   */
  void tick(Replica<SharedStateMachine> own) {
    if (taking.isComplete() && own.hasMajority() && own.machine().snapshotWouldFreeMemory()) {
      taking = own.node().snapshot().compose(SnapshotStore.Reader::close);
    }
  }
}
