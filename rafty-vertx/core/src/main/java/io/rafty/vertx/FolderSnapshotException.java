package io.rafty.vertx;

import io.rafty.vertx.internal.storage.folders.FolderSnapshotFailure;
import io.vertx.core.Future;

/**
 * Thrown if a folder cannot be converted to snapshot chunks, or restored from them. The message names the file, and
 * says what to do.
 *
 * @see ChunkSource#ofFolder
 * @see ChunkSource#toFolder
 */
public final class FolderSnapshotException extends RaftException {

  private FolderSnapshotException(FolderSnapshotFailure failure) {
    super(String.valueOf(failure.getMessage()));
    initCause(failure.getCause());
    setStackTrace(failure.getStackTrace());
  }

  /** Maps the internal failure of a folder operation to this public exception. */
  static <T> Future<T> translated(Future<T> work) {
    return work.recover(why ->
      Future.failedFuture(why instanceof FolderSnapshotFailure failure ? new FolderSnapshotException(failure) : why));
  }
}
