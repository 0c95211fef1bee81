package io.rafty.vertx.spi;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.internal.util.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.Optional;

/**
 * Stores the snapshots of one server. It needs space for the newest snapshot, for one that is being written, and for
 * older ones that are still being read.
 *
 * <p><b>After a crash</b> the store contains the newest snapshot that was ever reported durable, or a later one whose
 * commit was in progress; never part of a snapshot. Futures may complete on any thread.
 */
public interface SnapshotStore {

  /** No store: the server takes no snapshots and cannot receive any. The log keeps all entries. */
  static SnapshotStore none() {
    return NoSnapshots.INSTANCE;
  }

  /**
   * True if the disk is the reason that a snapshot could not be stored, because it is full, for example: there is an
   * {@link IOException} among the causes.
   */
  static boolean mayWorkLater(Throwable failure) {
    return Failures.causes(failure).anyMatch(IOException.class::isInstance);
  }

  /**
   * Opens the store, and removes unfinished snapshots. Called once, before anything else.
   *
   * @return the newest snapshot, if there is one. Fails with {@link CorruptLogException} if it is damaged, with {@link
   *     LogUnavailableException} if the store cannot be used
   */
  Future<Optional<SnapshotMeta>> open();

  /** Begins a snapshot. Only one is written at a time: the caller must commit or abort the previous one first. */
  Future<Writer> create(SnapshotMeta meta);

  /**
   * Begins a snapshot of the same entry as the newest one, which it replaces when it is committed. Needed only for a
   * {@link io.rafty.vertx.DiskStateMachine}, whose state the newest snapshot may lack. After a crash, the store must
   * contain one of the two. By default this is {@link #create}.
   */
  default Future<Writer> replace(SnapshotMeta meta) {
    return create(meta);
  }

  /**
   * Opens the newest snapshot for reading. Its content does not change until the reader is closed, even if newer
   * snapshots are committed meanwhile. There may be any number of readers.
   *
   * @return empty if there is no snapshot
   */
  Future<Optional<Reader>> newest();

  /** Closes the store after all operations in progress. Completes even if the store had failed. */
  Future<Void> close();

  /**
   * Whether the snapshots are lost when the process ends. Unless {@link Log#inMemory()} is true as well, the node then
   * warns, and does not compact its log after its own snapshots, since only the log survives a restart.
   */
  default boolean inMemory() {
    return false;
  }

  /** Measures the space on disk for operators, without blocking. Empty if it is unknown; a failure is harmless. */
  default Future<Optional<DiskUsage>> usage() {
    return Future.succeededFuture(Optional.empty());
  }

  /**
   * A snapshot that is being written. Each call must complete before the next one.
   *
   * <p>If {@link #create}, {@link #write} or {@link #commit} fails and {@link #mayWorkLater} returns true, the node
   * aborts the snapshot, continues without it, and begins another one later. Any other failure stops the node.
   */
  interface Writer {

    /** Appends bytes. Completes when there is room for more; durable only after {@link #commit}. */
    Future<Void> write(Buffer chunk);

    /**
     * Makes this the newest snapshot, complete and durable; older ones are deleted when they have no more readers.
     * After a failure the previous snapshot remains the newest; the commit is not retried.
     */
    Future<Void> commit();

    /** Deletes what was written. Never fails. */
    Future<Void> abort();
  }

  /** A snapshot that is being read. */
  interface Reader {

    /** The entries that the snapshot replaces. */
    SnapshotMeta meta();

    /** The size in bytes. */
    long size();

    /**
     * Reads a piece.
     *
     * @param offset   the position of the first byte, up to {@link #size()}
     * @param maxBytes 1 or more
     * @return some bytes, or none at the end. Fails with {@link CorruptLogException} if they are damaged
     */
    Future<Buffer> read(long offset, int maxBytes);

    /** Closes the reader. Called once; never fails. */
    Future<Void> close();
  }
}
