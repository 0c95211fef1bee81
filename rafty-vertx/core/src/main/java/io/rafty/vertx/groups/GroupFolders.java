package io.rafty.vertx.groups;

import io.rafty.vertx.CorruptLogException;
import io.rafty.vertx.UnknownFormatException;
import io.rafty.vertx.http.GroupName;
import io.rafty.vertx.log.Disk;
import io.rafty.vertx.log.FolderDisk;
import io.rafty.vertx.log.Journal;
import io.rafty.vertx.log.Verifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folders of the groups in the data folder of a server. All methods block. */
record GroupFolders(Path data) {

  /** Where the folders of deleted groups are set aside. */
  static final String DELETED = "deleted";

  /** Stands for the cluster of a folder whose hard state cannot be read. */
  static final String UNREADABLE = "unreadable";

  private static final String GROUPS = "groups";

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

  /** The cluster of a group's folder, which is an empty text before the group has one. Empty without a folder. */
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

  /**
   * Moves the folder of a stopped group away in one step, and then what the journal has parked for it.
   *
   * @return where it is now
   */
  Path setAside(String group) throws IOException {
    Disk aside = FolderDisk.of(data.resolve(DELETED));
    Disk groups = FolderDisk.of(data.resolve(GROUPS));
    try {
      aside.lock();
      int number = 1;
      while (Files.exists(data.resolve(DELETED).resolve(group + "." + number))) {
        number++;
      }
      Path target = data.resolve(DELETED).resolve(group + "." + number);
      Files.move(data.resolve(GROUPS).resolve(group), target);
      aside.syncFolder();
      groups.syncFolder();
      Pattern parked = Pattern.compile(Pattern.quote(group) + "\\.\\p{XDigit}+\\.\\p{XDigit}{16}\\.parked");
      for (Path file : list(data.resolve(Journal.FOLDER))) {
        if (parked.matcher(nameOf(file)).matches()) {
          Files.move(file, target.resolve(nameOf(file)));
        }
      }
      return target;
    } finally {
      aside.close();
      groups.close();
    }
  }

  /** Removes a folder that was set aside. Links are removed, but not followed. */
  void erase(Path aside) throws IOException {
    try (Stream<Path> files = Files.walk(aside)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
