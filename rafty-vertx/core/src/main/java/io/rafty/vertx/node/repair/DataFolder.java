package io.rafty.vertx.node.repair;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.spi.HardState;
import io.rafty.vertx.spi.Log;
import io.rafty.vertx.spi.SnapshotStore;
import io.vertx.core.Future;
import java.util.Optional;

/** The folder with a node's log and snapshots, as far as a repair needs it. Futures may complete on any thread. */
public interface DataFolder {

  /** How far the last repair has got. This is stored in the folder. */
  enum Stage {
    /** There was none, or the folder has proved sound since. */
    NONE,
    /** The files are being moved. */
    MOVING,
    /** The data is set aside, but the state machine may have its old state, and must take the leader's. */
    COPYING,
    /** The data is set aside, and nothing of the old state is in use. */
    DONE
  }

  /**
   * What damaged files still tell.
   *
   * @param owner   {@link HardState#EMPTY} if the hard state is lost
   * @param members those in the log or the snapshot; {@link Configuration#NONE} if neither tells
   */
  record SalvagedState(HardState owner, Configuration members) {

    static final SalvagedState NONE = new SalvagedState(HardState.EMPTY, Configuration.NONE);
  }

  /** A subfolder for the data, while log and snapshot store are closed. */
  interface QuarantineFolder {

    /** Where it is, for messages. */
    String describe();

    /** A store in it, for the state of a database. */
    SnapshotStore database();

    /** Moves all files there. After a crash, the data folder is as it was, empty, or one that no start accepts. */
    Future<Void> move();

    /** Unlocks the data folder. */
    Future<Void> close();
  }

  Future<Stage> stage();

  Future<Void> stage(Stage next);

  Future<SalvagedState> salvage();

  /**
   * Sets the newest snapshot aside, if the start can do without it. The snapshot store must be closed.
   *
   * @param baseIndex the log begins after this entry, so an older snapshot must cover it
   * @return where it is now; empty if it is needed
   */
  Future<Optional<String>> withoutNewestSnapshot(long baseIndex);

  /** Fails if the disk has no room for a second copy of log and snapshots, and for that many bytes more. */
  Future<Void> requireRoom(long more);

  /** The same check before a node stops, or its files move. The other groups then leave that room free. */
  Future<Void> reserveRoom();

  /** The new copy is complete. */
  void releaseRoom();

  /** Locks the folder. */
  Future<QuarantineFolder> aside();

  /** A log in this folder that is not open yet. */
  Log log();

  /** The same for the snapshots. */
  SnapshotStore snapshots();
}
