package io.rafty.vertx;

import io.vertx.core.Future;
import java.util.Optional;

/**
 * A state machine that keeps its state in a local database, so that the state survives restarts. With each batch, it
 * stores {@link CommandBatch#lastIndex()} atomically with the changes. It need not make a batch durable: after a crash,
 * the node reapplies the commands that the database has lost.
 *
 * <p>Before it compacts its log, the node calls {@link #sync()}. It calls {@link #snapshot()} only for a follower that
 * is far behind, for a witness or for a backup. The database and the node's data folder therefore belong together: move
 * or remove both, or neither.
 *
 * <p>The node calls every method on its context. It starts no call while the Future of {@code open}, {@code apply},
 * {@code sync}, {@code snapshot}, {@code stateDigest} or {@code restore} is pending, except that queries may start
 * during {@code sync}, {@code snapshot} and {@code stateDigest}. Pending queries and the reading of snapshot chunks may
 * overlap with later batches, but never with {@code restore} or {@code close}.
 */
public interface DiskStateMachine extends BatchStateMachine {

  /**
   * Opens the database. Called once, when the node starts and has locked its data folder.
   *
   * @return the stored index; 0 for a new database. After {@link #restore}, either the index in the restored database
   *     or the index that was passed to {@code restore}. If the Future fails, the node does not start
   */
  Future<Long> open();

  /**
   * Makes all applied commands durable, even across a power failure. The node then deletes them from its log.
   *
   * @return the stored index, as {@link #open()} would return it. After a failure the node warns, keeps its log, and
   *     tries again later
   */
  Future<Long> sync();

  /** Must return chunks: after log compaction, a snapshot is the only way to bring another server up to date. */
  @Override
  Future<Optional<ChunkSource>> snapshot();

  @Override
  Future<Void> restore(long index, ChunkSource chunks);

  /**
   * Closes the database. Called once when the node stops, if {@link #open()} had succeeded, and after all other calls
   * have completed. {@link RaftNode#stop()} waits for it.
   */
  Future<Void> close();

  /** Delegates to {@link #open()}. The node opens the database through this method. */
  @Override
  default Future<Long> lastApplied() {
    return open();
  }
}
