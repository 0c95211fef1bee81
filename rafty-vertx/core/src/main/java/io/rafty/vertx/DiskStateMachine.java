package io.rafty.vertx;

import io.vertx.core.Future;
import java.util.Optional;

/**
 * A state machine whose state is in a database of this server, and survives restarts. With each batch it stores {@link
 * CommandBatch#lastIndex()}, atomically with the changes. It need not make a batch durable: after a crash, the node
 * applies again what the database has lost.
 *
 * <p>To shorten its log, the node calls {@link #sync()}. It calls {@link #snapshot()} only for a follower that is far
 * behind, for a witness or for a backup. So the database and the node's data folder belong together: move them aside
 * together, or not at all.
 *
 * <p>The node calls every method on its context, and starts none of them while the Future of {@code open}, {@code
 * apply}, {@code sync}, {@code snapshot}, {@code stateDigest} or {@code restore} is open, except that queries may start
 * during {@code sync}, {@code snapshot} and {@code stateDigest}. Open queries and the chunks of a snapshot overlap with
 * later batches, but never with {@code restore} or {@code close}.
 */
public interface DiskStateMachine extends BatchStateMachine {

  /**
   * Opens the database. Called once, when the node starts and has locked its data folder.
   *
   * @return the stored index; 0 for a new database. After {@link #restore}, either the index in the restored database
   *     or the one that was passed to {@code restore}. A failure ends the start of the node
   */
  Future<Long> open();

  /**
   * Makes all applied commands durable, even against a loss of power. The node then deletes them from its log.
   *
   * @return the stored index, as {@link #open()} would return it. After a failure the node warns, keeps its log, and
   *     tries again later
   */
  Future<Long> sync();

  /** Must give chunks: once the log is shortened, they are the only way to bring another server up to date. */
  @Override
  Future<Optional<ChunkSource>> snapshot();

  @Override
  Future<Void> restore(long index, ChunkSource chunks);

  /**
   * Closes the database. Called once when the node ends, if {@link #open()} had succeeded, and after all other calls
   * have completed. {@link RaftNode#stop()} waits for it.
   */
  Future<Void> close();

  /** Opens the database: this is how the node calls {@link #open()}. */
  @Override
  default Future<Long> lastApplied() {
    return open();
  }
}
