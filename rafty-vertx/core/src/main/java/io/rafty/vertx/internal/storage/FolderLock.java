package io.rafty.vertx.internal.storage;

import io.rafty.vertx.LogUnavailableException;
import io.rafty.vertx.internal.util.ShellWord;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Creates a folder, and locks it against all other logs and snapshot stores, in this process and in others. */
public record FolderLock(Path key, FileChannel channel) {

  public static final String NAME = "lock";

  /**
   * The folders locked by this process. A file lock only excludes other processes. On many systems, a process even
   * loses its lock when it closes any channel to the file, so the file must not be opened again while this process has
   * the lock.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  public static FolderLock take(Path folder) throws IOException {
    Optional<Path> link = PrivateFiles.linkOfAnybody(folder);
    if (link.isPresent()) {
      throw new LogUnavailableException("The folder " + folder + " is unsafe to use: " + link.get() + " is a link that"
        + " any user could have created. Name the folder that it leads to, or chmod o-w "
        + ShellWord.operand(link.get().toAbsolutePath().getParent()));
    }
    makeFolder(folder);
    Path key = folder.toRealPath();
    if (!HELD.add(key)) {
      throw locked(folder, "this process");
    }
    try {
      return new FolderLock(key, lockFile(folder));
    } catch (Throwable e) {
      HELD.remove(key);
      throw e;
    }
  }

  /** True if a log or a snapshot store uses the folder, in this process or another. Changes nothing. */
  public static boolean held(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    if (!Files.exists(file)) {
      return false;
    }
    if (HELD.contains(folder.toRealPath())) {
      return true;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
         FileLock lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
      return lock == null;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  private static FileChannel lockFile(Path folder) throws IOException {
    FileChannel channel;
    try {
      channel = PrivateFiles.open(folder.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw unusable(folder, "is not writable", e);
    }
    try {
      if (channel.tryLock() == null) {
        throw locked(folder, "another running process");
      }
      return channel;
    } catch (OverlappingFileLockException e) {
      channel.close();
      throw locked(folder, "this process");
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  private static LogUnavailableException locked(Path folder, String by) {
    return new LogUnavailableException("The folder " + folder + " is locked by " + by
      + ". Every server needs its own folders: stop the other server, or choose another folder");
  }

  /** Creates the folder and its missing parents, and makes each durable in its parent. */
  public static void makeFolder(Path folder) {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new LogUnavailableException("The folder " + folder + " is a file. Choose another folder");
    }
    Deque<Path> above = new ArrayDeque<>();
    for (Path path = folder; path != null && !Files.exists(path); path = path.getParent()) {
      if (path.getParent() != null) {
        above.push(path.getParent());
      }
    }
    try {
      PrivateFiles.makeFolder(folder);
      for (Path path : above) {
        sync(path);
      }
    } catch (IOException e) {
      throw unusable(folder, "cannot be created", e);
    }
  }

  /** The advice depends on whether permissions are missing. */
  private static LogUnavailableException unusable(Path folder, String why, IOException e) {
    String advice = e instanceof AccessDeniedException
      ? "Allow this process to write there" : "Check that disk";
    return new LogUnavailableException("The folder " + folder + " " + why + ": " + e + ". " + advice
      + ", or choose another folder", e);
  }

  /** Makes the entries of a folder durable. Windows cannot open a folder as a file, and does not need this. */
  public static void sync(Path folder) throws IOException {
    if (folder.getFileSystem().getSeparator().equals("\\")) {
      return;
    }
    try (FileChannel channel = DescriptorReserve.open(() -> FileChannel.open(folder, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (FileSystemException e) {
      // names the folder, and its class says what is wrong
      throw e;
    } catch (IOException e) {
      throw new IOException(folder + ": " + e.getMessage(), e);
    }
  }

  public void release() throws IOException {
    try {
      channel.close();
    } finally {
      HELD.remove(key);
    }
  }
}
