package io.rafty.vertx.internal.storage.folders;

import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * An internal failure that is converted to a {@code FolderSnapshotException} before a caller sees it. Only the API's
 * package can create that exception.
 */
public final class FolderSnapshotFailure extends RuntimeException {

  FolderSnapshotFailure(String message) {
    super(message);
  }

  FolderSnapshotFailure(String what, IOException cause, String advice) {
    // include the class of a FileSystemException, because its message is often only a path
    super(what + " (" + (cause instanceof FileSystemException ? cause : cause.getMessage()) + "): " + advice, cause);
  }
}
