package io.rafty.vertx.internal.storage.folders;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a folder with the folder that a stream of chunks contains. The new folder is built beside the old folder,
 * and is renamed in the very last step. So after a crash the node restores again, which removes any leftovers.
 */
public final class FolderSnapshotRestorer {

  private static final String NEW = ".rafty-new";
  private static final String OLD = ".rafty-old";

  private interface Step {
    void run() throws IOException;
  }

  private final Context context;
  private final Supplier<Future<Optional<Buffer>>> chunks;
  private final FolderSnapshotFiles files;
  private final Promise<Void> written = Promise.promise();
  private Path target;
  private @Nullable FolderSnapshotExtractor writer;

  private FolderSnapshotRestorer(Context context, Supplier<Future<Optional<Buffer>>> chunks, Path target,
                                 FolderSnapshotFiles files) {
    this.context = context;
    this.chunks = chunks;
    this.target = target.toAbsolutePath().normalize();
    this.files = files;
  }

  public static Future<Void> run(Vertx vertx, Supplier<Future<Optional<Buffer>>> chunks, Path target,
                                 FolderSnapshotFiles files) {
    FolderSnapshotRestorer restore = new FolderSnapshotRestorer(vertx.getOrCreateContext(), chunks, target, files);
    return restore.context.executeBlocking(restore::prepare, false).compose(restore::fill)
      .recover(failure -> restore.onWorker(restore::abandon).transform(ignored -> Future.failedFuture(failure)));
  }

  private FolderSnapshotExtractor prepare() {
    try {
      target = followLinks(target);
      if (Files.exists(target) && !Files.isDirectory(target)) {
        throw new FolderSnapshotFailure(target + " is a file: pass a folder to toFolder, or move the file aside");
      }
      if (Files.exists(target) && files.isMountPoint(target)) {
        throw new FolderSnapshotFailure(target + " is a mount point, which cannot be replaced in one step: keep the"
          + " state in a folder inside it, such as " + target.resolve("db"));
      }
      createParents(target);
      files.delete(beside(OLD));
      files.delete(beside(NEW));
      FolderSnapshotFiles.createPrivate(beside(NEW));
      writer = new FolderSnapshotExtractor(beside(NEW), files);
      return writer;
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  /**
   * Resolves symbolic links, so that a link stays in place and the folder behind it is replaced. After a crash, that
   * folder may be missing.
   */
  private static Path followLinks(Path path) throws IOException {
    if (Files.isSymbolicLink(path) && Files.notExists(path)) {
      return followLinks(path.resolveSibling(Files.readSymbolicLink(path)));
    }
    return Files.isSymbolicLink(path) || Files.exists(path) ? path.toRealPath() : path;
  }

  private void createParents(Path path) throws IOException {
    Path parent = path.getParent();
    if (parent != null && Files.notExists(parent)) {
      createParents(parent);
      Files.createDirectories(parent);
      syncNameOf(parent);
    }
  }

  private Future<Void> fill(FolderSnapshotExtractor to) {
    copyNext(to);
    return written.future().compose(all -> onWorker(() -> {
      to.finish();
      swap();
    }));
  }

  /** Copies the next chunk. Each chunk starts a new task, because a chain of Futures would grow with the snapshot. */
  private void copyNext(FolderSnapshotExtractor to) {
    context.runOnContext(turn -> ExceptionSafeCalls.call("ChunkSource.next()", chunks)
      .compose(chunk -> chunk.isEmpty() ? Future.succeededFuture(false)
        : onWorker(() -> to.write(chunk.get())).map(true))
      .onFailure(written::fail)
      .onSuccess(more -> {
        if (more) {
          copyNext(to);
        } else {
          written.complete();
        }
      }));
  }

  private void swap() throws IOException {
    if (Files.exists(target)) {
      if (FolderSnapshotFiles.isPosix(target)) {
        Files.setPosixFilePermissions(beside(NEW), Files.getPosixFilePermissions(target));
      }
      files.rename(target, beside(OLD));
      // without this sync, a power failure could bring a half-deleted folder back under the name of the target
      syncNameOf(target);
      files.delete(beside(OLD));
      syncNameOf(target);
    }
    files.rename(beside(NEW), target);
    syncNameOf(target);
  }

  private void abandon() throws IOException {
    if (writer != null) {
      writer.close();
      files.delete(beside(NEW));
    }
  }

  private void syncNameOf(Path path) throws IOException {
    if (path.getParent() != null) {
      files.syncFolder(path.getParent());
    }
  }

  private Path beside(String suffix) {
    return target.resolveSibling(target.getFileName() + suffix);
  }

  private Future<Void> onWorker(Step step) {
    return context.executeBlocking(() -> {
      try {
        step.run();
        return step;
      } catch (IOException e) {
        throw unwritable(e);
      }
    }, false).mapEmpty();
  }

  private FolderSnapshotFailure unwritable(IOException cause) {
    return new FolderSnapshotFailure("the folder " + target + " cannot be replaced", cause,
      "its parent must be writable and have room for the new folder beside the old one, and it must not be a mount"
        + " point");
  }
}
