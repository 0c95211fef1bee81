package io.rafty.vertx.log;

import io.rafty.vertx.internal.storage.FolderLock;
import java.nio.file.Path;

/** A process that locks the folder of a log, reports that, and ends when its input ends. */
final class LockHolder {

  private LockHolder() {
  }

  public static void main(String[] arguments) throws Exception {
    FolderLock.take(Path.of(arguments[0]));
    System.out.println("locked");
    System.out.flush();
    while (System.in.read() >= 0) {
      continue;
    }
  }
}
