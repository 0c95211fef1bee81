package io.rafty.vertx;

import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * A folder cannot be turned into chunks, or chunks into a folder. The message names the file, and says what to do.
 *
 * @see ChunkSource#ofFolder
 * @see ChunkSource#toFolder
 */
public final class FolderSnapshotException extends RaftException {

  FolderSnapshotException(String message) {
    super(message);
  }

  FolderSnapshotException(String what, IOException cause, String advice) {
    // the messages of these exceptions are often only a path
    super(what + " (" + (cause instanceof FileSystemException ? cause : cause.getMessage()) + "): " + advice, cause);
  }
}
