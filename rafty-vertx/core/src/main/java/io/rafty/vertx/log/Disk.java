package io.rafty.vertx.log;

import io.rafty.vertx.spi.DiskUsage;
import io.vertx.core.Future;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * One folder on a disk, with the file operations that {@link FileLog} and {@link FileSnapshots} need. The interface is
 * small enough for a test to simulate every fault of a disk. All methods except {@link #submit}, {@link #submitAside},
 * {@link #usage} and {@link #close} block, and are only called within submitted work.
 */
public interface Disk {

  /**
   * Runs work off the event loop, one task at a time and in order. May be called from any thread.
   *
   * @return what the work returned, or its exception; completes on any thread
   */
  <T> Future<T> submit(Callable<T> work);

  /**
   * Runs work on which nothing else depends, such as the removal of large files. If there are enough threads, it runs
   * in parallel with submitted work, so that nothing waits for it. May be called from any thread.
   *
   * @return as {@link #submit}
   */
  default <T> Future<T> submitAside(Callable<T> work) {
    return submit(work);
  }

  /**
   * Creates the folder if it does not exist, and locks it against other processes and against other logs of this
   * process.
   *
   * @throws io.rafty.vertx.LogUnavailableException if the folder is locked, or cannot be created or written
   */
  void lock() throws IOException;

  /** The names of all files in the folder, sorted. */
  List<String> list() throws IOException;

  /** Opens a file for reading and writing, and creates it if it does not exist. */
  DiskFile open(String name) throws IOException;

  /** Deletes a file. This is durable only after {@link #syncFolder}. */
  void delete(String name) throws IOException;

  /** Renames a file atomically, replacing any file of that name. This is durable only after {@link #syncFolder}. */
  void rename(String from, String to) throws IOException;

  /** Makes created, deleted and renamed files durable. */
  void syncFolder() throws IOException;

  /** Calls {@link DiskFile#force} on two files, one after the other or both at the same time. */
  default void forceBoth(DiskFile one, DiskFile other) throws IOException {
    one.force();
    other.force();
  }

  /** Closes all files and releases the lock, after all submitted work. May be called from any thread. */
  Future<Void> close();

  /** Measures the space on disk for operators, without blocking. Empty if it is unknown; a failure is harmless. */
  default Future<Optional<DiskUsage>> usage() {
    return Future.succeededFuture(Optional.empty());
  }

  /** The location of the folder, for messages. */
  String describe();

  /** An open file. Closing it does not make its content durable. */
  interface DiskFile extends Closeable {

    /** The size of the file in bytes. */
    long size() throws IOException;

    /** Fills the buffer from the file. It is filled only in part if the file ends before. */
    void read(long position, ByteBuffer into) throws IOException;

    /** Writes the whole buffer. This is durable only after {@link #force}. */
    void write(long position, ByteBuffer from) throws IOException;

    /** Truncates the file. This is durable only after {@link #force}. */
    void truncate(long size) throws IOException;

    /** Makes everything written to the file durable. After a failure this is never called again. */
    void force() throws IOException;
  }
}
