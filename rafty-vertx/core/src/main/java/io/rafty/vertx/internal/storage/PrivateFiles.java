package io.rafty.vertx.internal.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates files and folders that only the user of this process can read, because they contain the whole state. Existing
 * ones keep their permissions, since an operator may have set them.
 */
public final class PrivateFiles {

  private PrivateFiles() {
  }

  /** Opens a file, but does not follow a symbolic link, which may lead to a file of another user. */
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.add(LinkOption.NOFOLLOW_LINKS);
    return FileChannel.open(file, all, rights(file, "rw-------"));
  }

  /** Creates a folder if it does not exist. Missing parents get the default permissions. */
  static void makeFolder(Path folder) throws IOException {
    if (folder.getParent() != null) {
      Files.createDirectories(folder.getParent());
    }
    try {
      Files.createDirectory(folder, rights(folder, "rwx------"));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(folder)) {
        throw e;
      }
    }
  }

  /** The first symbolic link in the path of a folder that any user could have created, if there is one. */
  static Optional<Path> linkOfAnybody(Path folder) throws IOException {
    for (Path path = folder; path != null && path.getParent() != null; path = path.getParent()) {
      if (Files.isSymbolicLink(path) && isForAnybody(path.getParent())) {
        return Optional.of(path);
      }
    }
    return Optional.empty();
  }

  private static boolean isForAnybody(Path folder) throws IOException {
    return folder.getFileSystem().supportedFileAttributeViews().contains("posix")
      && Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_WRITE);
  }

  private static FileAttribute<?>[] rights(Path file, String rights) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
      ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(rights))}
      : new FileAttribute<?>[0];
  }
}
