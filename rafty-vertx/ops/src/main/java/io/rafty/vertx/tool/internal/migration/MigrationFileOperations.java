package io.rafty.vertx.tool.internal.migration;

import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;

/** The steps in which a migration changes folders. Each is durable before the next one begins. */
public class MigrationFileOperations {

  /** Called after a step has changed a file or folder. Syncs its parent folder, so that the change is durable. */
  void changed(Path path) throws IOException {
    Disk folder = FolderDisk.of(path.toAbsolutePath().resolve(".."));
    folder.syncFolder();
  }

  /** Creates a folder unless it exists, and gives it the owner and permissions of {@code like}. */
  final void makeFolder(Path folder, Path like) throws IOException {
    Files.createDirectories(folder);
    adopt(folder, like);
    changed(folder);
  }

  final void write(Path file, byte[] content) throws IOException {
    Files.write(file, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    changed(file);
  }

  /** Renames atomically, and replaces any file that already has the new name. */
  public final void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    changed(to);
    changed(from);
  }

  /** Refuses to go on if {@link #keep} would replace another file. */
  final void checkKeep(Path file, Path kept) throws IOException {
    if (Files.exists(kept, LinkOption.NOFOLLOW_LINKS) && (!Files.isRegularFile(kept, LinkOption.NOFOLLOW_LINKS)
      || Files.mismatch(file, kept) >= 0)) {
      throw occupied(kept);
    }
  }

  static MigrationException occupied(Path kept) {
    return new MigrationException(MigrationException.Reason.OCCUPIED, "the original is to be kept as " + kept
      + ", which exists already: move that aside, and run the command again");
  }

  /**
   * Keeps a file under a second name, as a hard link. The file is copied instead if that name is on another disk, or if
   * the file system has no links.
   */
  final void keep(Path file, Path kept) throws IOException {
    checkKeep(file, kept);
    if (!Files.exists(kept)) {
      try {
        Files.createLink(kept, file);
      } catch (FileSystemException | UnsupportedOperationException noLink) {
        copy(file, kept);
      }
    }
    changed(kept);
  }

  private void copy(Path file, Path kept) throws IOException {
    Path part = kept.resolveSibling(kept.getFileName() + ".part");
    Files.copy(file, part, StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel channel = FileChannel.open(part, StandardOpenOption.READ)) {
      channel.force(true);
    }
    adopt(part, file);
    changed(part);
    Files.move(part, kept, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Deletes a file, or a folder with all that it contains, if it exists. */
  public final void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path each : list(path)) {
        delete(each);
      }
    }
    if (Files.deleteIfExists(path)) {
      changed(path);
    }
  }

  /** The sorted content of a folder; empty if there is no such folder. */
  public static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  /**
   * Gives a new file the owner and permissions of an old file, because a server must be able to read what root has
   * migrated for it.
   */
  static void adopt(Path path, Path like) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    PosixFileAttributes wanted = Files.readAttributes(like, PosixFileAttributes.class);
    PosixFileAttributes has = view.readAttributes();
    if (!has.permissions().equals(wanted.permissions())) {
      view.setPermissions(wanted.permissions());
    }
    boolean group = has.group().equals(wanted.group()) || allowed(() -> view.setGroup(wanted.group()));
    boolean owner = has.owner().equals(wanted.owner()) || allowed(() -> view.setOwner(wanted.owner()));
    // A folder's owner does not matter, because a volume may belong to root and still be writable. A file must belong
    // to the server's user, or be writable for its group.
    if (!owner && !Files.isDirectory(path)
      && !(group && wanted.permissions().contains(PosixFilePermission.GROUP_WRITE))) {
      throw new MigrationException(MigrationException.Reason.NOT_OWNER, like + " belongs to user "
        + wanted.owner().getName() + ", who could not use the new files: run the command as that user, or as root");
    }
  }

  /** A change of a file's owner, group or permissions. */
  public interface Change {
    void make() throws IOException;
  }

  /** Makes the change, or returns false if this user may not. */
  public static boolean allowed(Change change) throws IOException {
    try {
      change.make();
      return true;
    } catch (FileSystemException refused) {
      return false;
    }
  }
}
