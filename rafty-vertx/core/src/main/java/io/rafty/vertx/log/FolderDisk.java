package io.rafty.vertx.log;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.internal.health.conditions.DiskFullException;
import io.rafty.vertx.internal.storage.DescriptorReserve;
import io.rafty.vertx.internal.storage.FolderLock;
import io.rafty.vertx.internal.storage.FolderTypoDetector;
import io.rafty.vertx.internal.storage.LocalizedFileRenamer;
import io.rafty.vertx.internal.storage.PrivateFiles;
import io.rafty.vertx.internal.storage.segments.LegacyFormatDetector;
import io.rafty.vertx.spi.DiskUsage;
import io.vertx.core.Future;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A folder of the file system. The thread that submits work runs it at once: this is for programs without an event
 * loop, which may block.
 */
public class FolderDisk implements Disk {

  /**
   * The most bytes to read or write at a time. The JDK copies them through memory outside the heap, and each thread
   * keeps as much of it as it has ever needed.
   */
  private static final int SLICE = 256 << 10;

  /** How messages name the folder. */
  static final String OPTION = "the dataFolder";

  private final Path written;
  private final Path folder;
  private final List<ChannelFile> files = new ArrayList<>();
  private Optional<FolderLock> lock = Optional.empty();

  FolderDisk(Path folder) {
    this.written = folder;
    this.folder = folder.toAbsolutePath().normalize();
  }

  /** Creates a disk for a folder. {@link #lock()} creates the folder if it does not exist. */
  public static Disk of(Path folder) {
    return new FolderDisk(folder);
  }

  /**
   * Creates a disk that only reads a folder. Methods that would change it fail.
   *
   * @param read called with the number of bytes of each read
   */
  public static Disk readOnly(Path folder, LongConsumer read) {
    return new ReadOnlyDisk(folder, read);
  }

  /** True if a log or a snapshot store uses the folder, in this process or another. Changes nothing. */
  public static boolean inUse(Path folder) throws IOException {
    return FolderLock.held(folder);
  }

  @Override
  public <T> Future<T> submit(Callable<T> work) {
    try {
      return Future.succeededFuture(work.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }

  @Override
  public void lock() throws IOException {
    FolderTypoDetector.likelyMistake(OPTION, written).ifPresent(why -> {
      throw new LogUnavailableException(why);
    });
    if (written.toString().isEmpty() && !Files.exists(folder.resolve(FolderLock.NAME))) {
      throw new LogUnavailableException(OPTION + " is an empty string: name a folder, or '.' for the working folder");
    }
    lock = Optional.of(FolderLock.take(folder));
    LegacyFormatDetector.refuseAbandoned(folder);
    LocalizedFileRenamer.rename(folder);
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> files = DescriptorReserve.open(() -> Files.list(folder))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public Future<Optional<DiskUsage>> usage() {
    return submit(() -> {
      if (lock.isPresent() && Files.notExists(folder)) {
        throw new LogUnavailableException(folder + " was deleted or moved while the server was using it");
      }
      // not with list(): the reserve of descriptors is for the log itself
      try (Stream<Path> all = Files.list(folder)) {
        long bytes = all.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
        return Optional.of(new DiskUsage(bytes, folder.toFile().getUsableSpace(), folder.toFile().getTotalSpace()))
          .filter(usage -> usage.totalBytes() > 0);
      }
    });
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return open(folder.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  final DiskFile open(Path path, OpenOption... options) throws IOException {
    try {
      ChannelFile file = new ChannelFile(path, DescriptorReserve.open(() -> PrivateFiles.open(path, options)));
      files.add(file);
      return file;
    } catch (FileSystemException e) {
      throw asDiskFull(e);
    }
  }

  /** Returns the same exception unless the disk is full. An exception of a more specific class has another cause. */
  private IOException asDiskFull(IOException e) {
    return (e.getClass() == FileSystemException.class || e.getClass() == IOException.class) && isFull()
      ? new DiskFullException(String.valueOf(e.getMessage()), e) : e;
  }

  final Path folder() {
    return folder;
  }

  /** Called with the number of bytes of each read. */
  void haveRead(long count) {
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(folder.resolve(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Path target = folder.resolve(to).normalize();
    Path other = Objects.requireNonNull(target.getParent());
    try {
      if (!other.equals(folder)) {
        FolderLock.makeFolder(other);
      }
      Files.move(folder.resolve(from), target, StandardCopyOption.ATOMIC_MOVE);
      if (!other.equals(folder)) {
        FolderLock.sync(other);
      }
    } catch (IOException e) {
      throw asDiskFull(e);
    }
    files.stream().filter(file -> file.path.equals(folder.resolve(from)))
      .forEach(file -> file.path = folder.resolve(to));
  }

  @Override
  public void syncFolder() throws IOException {
    try {
      FolderLock.sync(folder);
    } catch (IOException e) {
      throw asDiskFull(e);
    }
  }

  /**
   * Forces both files at the same time, which takes no longer than one of them. If all threads of the pool are busy,
   * this thread does both.
   */
  @Override
  public void forceBoth(DiskFile one, DiskFile other) throws IOException {
    FutureTask<Boolean> beside = new FutureTask<>(() -> {
      other.force();
      return true;
    });
    ForkJoinPool.commonPool().execute(beside);
    try {
      one.force();
    } finally {
      beside.run();
      finish(beside);
    }
  }

  private static void finish(FutureTask<Boolean> task) throws IOException {
    try {
      task.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while syncing a file");
    }
  }

  @Override
  public Future<Void> close() {
    return submit(() -> {
      for (ChannelFile file : List.copyOf(files)) {
        file.close();
      }
      if (lock.isPresent()) {
        lock.get().release();
        lock = Optional.empty();
      }
      return true;
    }).mapEmpty();
  }

  @Override
  public String describe() {
    return folder.toString();
  }

  private boolean isFull() {
    File file = folder.toFile();
    return file.getTotalSpace() > 0 && file.getUsableSpace() < SLICE;
  }

  /** Moves bytes between a buffer and a file. */
  private interface Transfer {
    int run(ByteBuffer buffer) throws IOException;
  }

  private final class ChannelFile implements DiskFile {

    private final FileChannel channel;
    private Path path;

    ChannelFile(Path path, FileChannel channel) {
      this.path = path;
      this.channel = channel;
    }

    /** Adds the path to an exception, since the operating system does not name the file. */
    private <T> T named(DescriptorReserve.Work<T> work) throws IOException {
      try {
        return work.run();
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        throw isFull() ? new DiskFullException(path + ": " + e.getMessage(), e)
          : new IOException(path + ": " + e.getMessage(), e);
      }
    }

    /** Reads into or writes from the next bytes of a buffer, and returns how many. */
    private int transfer(ByteBuffer buffer, Transfer work) throws IOException {
      if (buffer.remaining() <= SLICE) {
        return named(() -> DescriptorReserve.awaitMemory(() -> work.run(buffer)));
      }
      ByteBuffer slice = buffer.slice(buffer.position(), SLICE);
      int count = named(() -> DescriptorReserve.awaitMemory(() -> work.run(slice)));
      buffer.position(buffer.position() + slice.position());
      return count;
    }

    @Override
    public long size() throws IOException {
      return named(channel::size);
    }

    @Override
    public void read(long position, ByteBuffer into) throws IOException {
      long at = position;
      while (into.hasRemaining()) {
        long from = at;
        int count = transfer(into, slice -> channel.read(slice, from));
        if (count < 0) {
          return;
        }
        at += count;
        haveRead(count);
      }
    }

    @Override
    public void write(long position, ByteBuffer from) throws IOException {
      long at = position;
      while (from.hasRemaining()) {
        long to = at;
        int count = transfer(from, slice -> channel.write(slice, to));
        if (count <= 0) {
          throw new EOFException("the file takes no more bytes at offset " + at);
        }
        at += count;
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      named(() -> channel.truncate(size));
    }

    @Override
    public void force() throws IOException {
      named(() -> {
        channel.force(false);
        // the system goes on writing to a deleted file, which no restart would find
        if (Files.notExists(path)) {
          throw new IOException("the file was deleted or moved while the server was using it");
        }
        return path;
      });
    }

    @Override
    public void close() throws IOException {
      files.remove(this);
      channel.close();
    }
  }
}
