package io.rafty.vertx.internal.storage.folders;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Temporary folders for {@code ChunkSource.ofCheckpoint}. Each folder gets a new name, because the previous folder may
 * still be being read or deleted. Folders that this process is not using are leftovers of a crash.
 */
public final class CheckpointTempFolders {

  /** The application's {@code ChunkSource.Checkpointer}. */
  public interface Checkpointer {
    void create(Path folder) throws Exception;
  }

  private static final String PREFIX = "checkpoint-";
  private static final AtomicLong NUMBERS = new AtomicLong();
  private static final Set<String> IN_USE = ConcurrentHashMap.newKeySet();

  private CheckpointTempFolders() {
  }

  public static Future<FolderChunkReader> take(Vertx vertx, Path parent, Checkpointer checkpointer,
                                                       FolderSnapshotFiles files) {
    String name = PREFIX + NUMBERS.incrementAndGet();
    Path folder = parent.toAbsolutePath().resolve(name);
    IN_USE.add(name);
    return vertx.executeBlocking(() -> {
      prepare(parent, name, files);
      checkpointer.create(folder);
      return new FolderChunkReader(vertx, folder, () -> discard(vertx, folder, files));
    }, false).recover(failure -> discard(vertx, folder, files).transform(ignored -> Future.failedFuture(failure)));
  }

  private static void prepare(Path parent, String own, FolderSnapshotFiles files) {
    try {
      FolderSnapshotFiles.createPrivate(parent);
      deleteUnused(parent, own, files);
    } catch (IOException e) {
      throw new FolderSnapshotFailure("no checkpoint can be made in " + parent, e,
        "check the free space and the permissions");
    }
  }

  /**
   * Deletes the folders that a crash has left behind. Never fails, since leftovers must not keep a server from
   * starting. The next checkpoint reports the cause of a failure.
   */
  public static Future<Void> deleteLeftovers(Vertx vertx, Path parent, FolderSnapshotFiles files) {
    return vertx.executeBlocking(() -> {
      deleteUnused(parent, "", files);
      return parent;
    }, false).otherwiseEmpty().mapEmpty();
  }

  private static void deleteUnused(Path parent, String own, FolderSnapshotFiles files) throws IOException {
    for (Path child : FolderSnapshotFiles.children(parent)) {
      String name = child.getFileName().toString();
      // the name may have a suffix, because databases such as RocksDB build a checkpoint under a temporary name
      String checkpoint = name.replaceFirst("\\..*", "");
      if (checkpoint.matches(PREFIX + "\\d+") && (checkpoint.equals(own) || !IN_USE.contains(checkpoint))) {
        files.delete(child);
      }
    }
  }

  /** Deletes a checkpoint folder. If that fails, the next checkpoint tries again, and reports the cause. */
  private static Future<?> discard(Vertx vertx, Path folder, FolderSnapshotFiles files) {
    return vertx.executeBlocking(() -> {
      files.delete(folder);
      return folder;
    }, false).andThen(done -> IN_USE.remove(folder.getFileName().toString()));
  }
}
