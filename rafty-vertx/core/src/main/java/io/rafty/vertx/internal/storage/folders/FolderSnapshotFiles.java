package io.rafty.vertx.internal.storage.folders;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** The file operations of folder snapshots. Tests override them to simulate crashes and full disks. */
public class FolderSnapshotFiles {

  void write(FileChannel file, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  void syncFile(Path path, FileChannel file) throws IOException {
    file.force(false);
  }

  /**
   * Syncs a folder, so that the names of its files are durable. This is skipped on Windows, which cannot open a folder.
   */
  void syncFolder(Path folder) throws IOException {
    if (isPosix(folder)) {
      try (FileChannel channel = FileChannel.open(folder)) {
        channel.force(true);
      }
    }
  }

  void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Deletes a file, or a folder with its content, if it exists. Does not follow links. */
  void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : children(path)) {
        delete(child);
      }
    }
    Files.deleteIfExists(path);
  }

  /**
   * True if the folder is a mount point. Returns false if that cannot be determined; renaming a mount point then fails
   * later.
   */
  boolean isMountPoint(Path folder) {
    try {
      return folder.getParent() == null || !Files.getFileStore(folder).equals(Files.getFileStore(folder.getParent()));
    } catch (IOException e) {
      return false;
    }
  }

  /** Creates a folder that only the user of this process can read, because it will contain the whole state. */
  static void createPrivate(Path folder) throws IOException {
    if (isPosix(folder)) {
      Files.createDirectories(folder,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectories(folder);
    }
  }

  static List<Path> children(Path folder) throws IOException {
    try (Stream<Path> children = Files.list(folder)) {
      return children.toList();
    }
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
