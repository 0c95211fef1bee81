package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.log.FileLog;
import io.rafty.vertx.log.FileSnapshots;
import io.rafty.vertx.log.InMemoryLog;
import io.rafty.vertx.log.InMemorySnapshots;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Vertx;

/** Creates the log and the snapshots of a server, each once. */
interface Store {

  Log log();

  SnapshotStore snapshots();

  /** Lost when the process ends. */
  static Store inMemory() {
    return new Store() {
      @Override
      public Log log() {
        return InMemoryLog.create();
      }

      @Override
      public SnapshotStore snapshots() {
        return InMemorySnapshots.create();
      }
    };
  }

  /** In a folder, with everything synced. */
  static Store in(Vertx vertx, String folder) {
    return new Store() {
      @Override
      public Log log() {
        return FileLog.create(vertx, folder, RaftOptions.DEFAULT_SEGMENT_BYTES);
      }

      @Override
      public SnapshotStore snapshots() {
        return FileSnapshots.create(vertx, folder + "/snapshots");
      }
    };
  }
}
