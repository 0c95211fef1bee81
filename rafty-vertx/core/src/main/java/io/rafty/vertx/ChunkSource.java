package io.rafty.vertx;

import io.rafty.vertx.internal.storage.folders.CheckpointTempFolders;
import io.rafty.vertx.internal.storage.folders.ChunkLoop;
import io.rafty.vertx.internal.storage.folders.FolderChunkReader;
import io.rafty.vertx.internal.storage.folders.FolderSnapshotFiles;
import io.rafty.vertx.internal.storage.folders.FolderSnapshotRestorer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A long sequence of bytes that is read chunk by chunk, so that it never has to be in memory as a whole. */
public interface ChunkSource {

  /** Writes a checkpoint, for {@link #ofCheckpoint}. */
  @FunctionalInterface
  interface Checkpointer {

    /** Creates this folder, which does not exist yet, with the current state in it. May block. */
    void create(Path folder) throws Exception;
  }

  /** A source with a single chunk, whose bytes must not change any more. */
  static ChunkSource of(Buffer bytes) {
    Iterator<Buffer> only = List.of(bytes).iterator();
    return () -> Future.succeededFuture(only.hasNext() ? Optional.of(only.next()) : Optional.empty());
  }

  /**
   * A source with the files and subfolders of a folder, for {@link #toFolder}. Each chunk is read on a worker when it
   * is asked for, so the folder must not change until the source is closed. Permissions and times are left out. A chunk
   * fails with a {@link FolderSnapshotException} at a symbolic link, and at a file that cannot be read.
   */
  static ChunkSource ofFolder(Vertx vertx, Path folder) {
    return reading(new FolderChunkReader(Objects.requireNonNull(vertx, "vertx"), folder, () -> { }));
  }

  /**
   * Makes a checkpoint on a worker, and reads it as {@link #ofFolder} does. Closing the source deletes the checkpoint.
   * One that a crash has left is deleted by the next call, or by {@link #deleteLeftoverCheckpoints}.
   *
   * @param parent a folder for checkpoints, which no other process uses; created if necessary. Put it on the file
   *               system of the database, so that a checkpoint can consist of hard links
   * @return completes when the checkpoint is made; fails with what {@code checkpointer} throws
   */
  static Future<ChunkSource> ofCheckpoint(Vertx vertx, Path parent, Checkpointer checkpointer) {
    Objects.requireNonNull(checkpointer, "checkpointer");
    return FolderSnapshotException.translated(CheckpointTempFolders.take(vertx, parent, checkpointer::create,
      new FolderSnapshotFiles()))
      .map(ChunkSource::reading);
  }

  /**
   * Deletes the checkpoints that a crash has left, on a worker. Call it in {@link DiskStateMachine#open()}: the next
   * checkpoint may be months away, and until then an old one keeps files that the database has deleted.
   *
   * @param parent as for {@link #ofCheckpoint}; need not exist. Checkpoints in use, and other files, stay
   * @return never fails: the next checkpoint reports what cannot be deleted
   */
  static Future<Void> deleteLeftoverCheckpoints(Vertx vertx, Path parent) {
    return CheckpointTempFolders.deleteLeftovers(vertx, Objects.requireNonNull(parent, "parent"),
      new FolderSnapshotFiles());
  }

  private static ChunkSource reading(FolderChunkReader folder) {
    return new ChunkSource() {
      @Override
      public Future<Optional<Buffer>> next() {
        return FolderSnapshotException.translated(folder.next());
      }

      @Override
      public void close() {
        folder.close();
      }
    };
  }

  /**
   * Reads the next chunk. Called again only after the previous chunk has arrived.
   *
   * @return some bytes, or empty at the end. May complete on any thread
   */
  Future<Optional<Buffer>> next();

  /**
   * Reads all remaining chunks, and passes each to {@code taker}: one at a time, in order, on the thread on which it
   * arrives.
   *
   * @param taker must not block
   * @return completes after the last chunk. Fails if {@link #next()} fails or {@code taker} throws, and reads no more
   *     then
   */
  default Future<Void> forEach(Consumer<Buffer> taker) {
    Objects.requireNonNull(taker, "taker");
    return forEachWhile(piece -> {
      taker.accept(piece);
      return true;
    });
  }

  /**
   * As {@link #forEach}, but stops when {@code taker} returns false.
   *
   * @param taker returns whether it wants another chunk; must not block
   */
  default Future<Void> forEachWhile(Predicate<Buffer> taker) {
    return ChunkLoop.run(this::next, Objects.requireNonNull(taker, "taker"));
  }

  /**
   * Replaces a folder with the one in these chunks, which come from {@link #ofFolder} or {@link #ofCheckpoint}. Each
   * chunk is written on a worker before the next one is read. Does not close this source.
   *
   * <p>The new folder is built beside the old one, so the disk needs room for both. A crash leaves the old folder, the
   * new one, or none, and never a mix; the next call deletes what else it has left. The folder keeps its permissions;
   * one that did not exist is private to the user of this process.
   *
   * @param folder must not be in use, and must not be a mount point: use a folder inside it
   * @return completes when all files and their names are durable. Fails as {@link #next()} does, or with a {@link
   *     FolderSnapshotException}. The old folder is not touched before the new one is complete
   */
  default Future<Void> toFolder(Vertx vertx, Path folder) {
    return FolderSnapshotException.translated(FolderSnapshotRestorer.run(vertx, this::next, folder,
      new FolderSnapshotFiles()));
  }

  /** Releases the resources of this source, at the end or before it. Called once. */
  default void close() {
  }
}
