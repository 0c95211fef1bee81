package io.rafty.vertx.internal.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.Optional;

/** The operations that a repair needs on a node's log and snapshot folder. Futures may complete on any thread. */
public interface DataFolderRepairOperations {

  /** The progress of the last repair, which is stored in the folder. */
  enum Stage {
    /** There was no repair, or the data has been verified as intact since. */
    NONE,
    /** The files are being moved. */
    MOVING,
    /** The files are quarantined, but the state machine may still have its old state, and needs the leader's state. */
    COPYING,
    /** The files are quarantined, and none of the old state is in use. */
    DONE
  }

  /**
   * The information that can still be read from damaged files.
   *
   * @param owner   {@link HardState#EMPTY} if the hard state is lost
   * @param members the members in the log or the snapshot; {@link Configuration#NONE} if neither is readable
   */
  record SalvagedState(HardState owner, Configuration members) {

    static final SalvagedState NONE = new SalvagedState(HardState.EMPTY, Configuration.NONE);
  }

  /** The subfolder that receives the old data. Use it only while the log and the snapshot store are closed. */
  interface QuarantineFolder {

    /** The location of this folder, for messages. */
    String describe();

    /** A snapshot store inside this folder, for a copy of the application's database. */
    SnapshotStore database();

    /** True if an interrupted repair has begun to move files here, and so has already copied the database. */
    boolean isResumed();

    /**
     * Moves all files into this folder. After a crash, the data folder is unchanged, empty, or in a state that startup
     * rejects.
     */
    Future<Void> move();

    /** Unlocks the data folder. */
    Future<Void> close();
  }

  Future<Stage> stage();

  Future<Void> stage(Stage next);

  /** The entry that {@link #markOutvoted} has stored for this owner of the data; 0 if there is none. */
  Future<Long> outvotedAt(String clusterId, ServerId server);

  /** Durably marks the data as outvoted. A repair or a recovery gives it another owner, for which the mark is void. */
  Future<Void> markOutvoted(String clusterId, ServerId server, long index);

  Future<SalvagedState> salvage();

  /**
   * Quarantines the newest snapshot, if the node can start without it. The snapshot store must be closed.
   *
   * @param baseIndex the log begins after this entry, so an older snapshot must cover it
   * @return the new location of the snapshot; empty if the node needs it
   */
  Future<Optional<String>> withoutNewestSnapshot(long baseIndex);

  /** Fails unless the disk has space for a second copy of the log and the snapshots, plus {@code more} bytes. */
  Future<Void> requireRoom(long more);

  /**
   * Checks and reserves the space for that second copy, so that other groups do not use it. Called before a node stops,
   * or before its files are moved.
   */
  Future<Void> reserveRoom();

  /** Releases the reservation once the new copy is complete. */
  void releaseRoom();

  /** Locks the data folder, and chooses a new quarantine folder. */
  Future<QuarantineFolder> aside();

  /** Returns a new log for this folder. The log is not open yet. */
  Log log();

  /** Returns a new snapshot store for this folder. The store is not open yet. */
  SnapshotStore snapshots();
}
