package io.rafty.vertx.internal.groups;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.internal.storage.verify.Verifier;
import io.rafty.vertx.internal.transport.wire.GroupName;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folders of the groups in the data folder of a server. All methods block. */
record GroupFolders(Path data) {

  /** The subfolder in which the folders of deleted groups are quarantined. */
  static final String DELETED = "deleted";

  /** Returned instead of a cluster id if the hard state of a folder cannot be read. */
  static final String UNREADABLE = "unreadable";

  private static final String GROUPS = "groups";

  /** The suffix of a folder in {@link #DELETED} that is being erased. */
  private static final String ERASING = ".erasing";

  /** True if that result of {@link #clusterId} is the id of a cluster. */
  static boolean isCluster(String id) {
    return !id.isEmpty() && !id.equals(UNREADABLE);
  }

  List<String> names() throws IOException {
    return list(data.resolve(GROUPS)).stream().filter(Files::isDirectory).map(GroupFolders::nameOf)
      .filter(GroupName::isValid).toList();
  }

  private static String nameOf(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  /** The cluster id in a group's folder: "" if the group has no cluster yet, and no value if there is no folder. */
  Optional<String> clusterId(String group) throws IOException {
    Path folder = data.resolve(GROUPS).resolve(group);
    // where the file system ignores case, the folder may be that of another group
    if (!Files.isDirectory(folder) || !nameOf(folder.toRealPath(LinkOption.NOFOLLOW_LINKS)).equals(group)) {
      return Optional.empty();
    }
    Disk disk = FolderDisk.readOnly(folder, bytes -> { });
    try {
      return Optional.of(Verifier.clusterId(disk));
    } catch (CorruptLogException | UnknownFormatException e) {
      return Optional.of(UNREADABLE);
    } finally {
      disk.close();
    }
  }

  /** The latest configuration in the folder of a stopped group, or an empty configuration. Reads all its files. */
  Configuration members(String group) throws IOException {
    Path folder = data.resolve(GROUPS).resolve(group);
    Disk log = FolderDisk.readOnly(folder, bytes -> { });
    Optional<Disk> snapshots = Optional.of(folder.resolve("snapshots")).filter(Files::isDirectory)
      .map(path -> FolderDisk.readOnly(path, bytes -> { }));
    try {
      return Verifier.verify(log, snapshots, "").configuration();
    } finally {
      log.close();
      snapshots.ifPresent(Disk::close);
    }
  }

  /**
   * Atomically moves the folder of a stopped group away, followed by the group's parked journal files. It takes no
   * lock, so that many groups can be removed concurrently; the lock of the registry keeps other processes out.
   *
   * @return the new location; empty if the folder was erased, or the group had a custom log and no folder
   */
  Optional<Path> remove(String group, boolean erase) throws IOException {
    Path folder = data.resolve(GROUPS).resolve(group);
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    Path target = moveAway(folder, erase ? ERASING : "");
    Pattern parked = Pattern.compile(Pattern.quote(group) + "\\.\\p{XDigit}+\\.\\p{XDigit}{16}\\.parked");
    for (Path file : list(data.resolve(Journal.FOLDER))) {
      if (parked.matcher(nameOf(file)).matches()) {
        if (!erase) {
          copyDurably(file, target);
        }
        Files.delete(file);
      }
    }
    if (erase) {
      erase(target);
    }
    return erase ? Optional.empty() : Optional.of(target);
  }

  /**
   * Renames a folder into the folder for deleted groups, or into its substitute if that is on another volume. A copy to
   * another volume would not be atomic, and might not fit.
   */
  private Path moveAway(Path folder, String ending) throws IOException {
    try {
      return rename(folder, data.resolve(DELETED), ending);
    } catch (AtomicMoveNotSupportedException otherVolume) {
      return rename(folder, deletedAmongGroups(), ending);
    }
  }

  /** Takes the place of {@link #DELETED} if the groups are on another volume. No group can have this name. */
  private Path deletedAmongGroups() {
    return data.resolve(GROUPS).resolve("." + DELETED);
  }

  private Path rename(Path folder, Path aside, String ending) throws IOException {
    Files.createDirectories(aside);
    int number = 1;
    while (Files.exists(aside.resolve(nameOf(folder) + "." + number + ending), LinkOption.NOFOLLOW_LINKS)) {
      number++;
    }
    Path target = aside.resolve(nameOf(folder) + "." + number + ending);
    Files.move(folder, target, StandardCopyOption.ATOMIC_MOVE);
    for (Path changed : List.of(data, aside, data.resolve(GROUPS))) {
      sync(changed);
    }
    return target;
  }

  /**
   * Copies a file into a folder, and syncs the copy. A rename would not do, since the journal may be on another volume.
   * The sync is needed because the file may hold the only copy of its entries.
   */
  private static void copyDurably(Path file, Path folder) throws IOException {
    Path copy = Files.copy(file, folder.resolve(nameOf(file)), StandardCopyOption.COPY_ATTRIBUTES);
    try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    sync(folder);
  }

  private static void sync(Path folder) throws IOException {
    Disk disk = FolderDisk.of(folder);
    try {
      disk.syncFolder();
    } finally {
      disk.close();
    }
  }

  /** The folders whose erasure was interrupted by a crash. */
  List<Path> halfErased() throws IOException {
    return Stream.concat(list(data.resolve(DELETED)).stream(), list(deletedAmongGroups()).stream())
      .filter(folder -> nameOf(folder).endsWith(ERASING)).toList();
  }

  /** Deletes a folder with its content. Links are removed, but not followed. */
  static void erase(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
