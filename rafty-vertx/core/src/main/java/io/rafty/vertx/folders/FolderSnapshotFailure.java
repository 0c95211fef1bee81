package io.rafty.vertx.folders;

import java.io.IOException;
import java.nio.file.FileSystemException;

/** Becomes a {@code FolderSnapshotException}, which only the API's package can create, before a caller sees it. */
public final class FolderSnapshotFailure extends RuntimeException {

  FolderSnapshotFailure(String message) {
    super(message);
  }

  FolderSnapshotFailure(String what, IOException cause, String advice) {
    // the messages of these exceptions are often only a path
    super(what + " (" + (cause instanceof FileSystemException ? cause : cause.getMessage()) + "): " + advice, cause);
  }
}
