package io.rafty.vertx.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** File operations on the real folders of the state machines under test. */
final class StateMachineFolderOperations {

  private static final int MAX_ATTEMPTS = 1000;

  private record Listed(Path path, boolean folder, boolean plain, long size, FileTime changed) {
  }

  private StateMachineFolderOperations() {
  }

  /** Makes a consistent copy of a folder, retrying if a database changes it in the background. */
  static void copy(Path from, Path to) throws IOException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      try {
        List<Listed> before = list(from);
        for (Listed each : before) {
          copy(each, to.resolve(from.relativize(each.path)));
        }
        if (before.equals(list(from))) {
          return;
        }
      } catch (NoSuchFileException deletedMeanwhile) {
        // the next attempt sees the folder without that file
      }
      delete(to);
    }
    throw new IOException(from + " has changed during each of " + MAX_ATTEMPTS + " attempts to copy it");
  }

  private static void copy(Listed file, Path to) throws IOException {
    if (file.folder) {
      Files.createDirectory(to);
    } else if (file.plain && file.size == 0) {
      // do not read an empty file: it may be the lock file of a database, which Windows does not let others read
      Files.createFile(to);
    } else {
      Files.copy(file.path, to, LinkOption.NOFOLLOW_LINKS);
    }
  }

  static boolean isEmpty(Path folder) throws IOException {
    return !Files.exists(folder) || list(folder).size() == 1;
  }

  static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      for (Listed each : list(folder).reversed()) {
        Files.deleteIfExists(each.path);
      }
    }
  }

  private static List<Listed> list(Path folder) throws IOException {
    List<Listed> all = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted().toList()) {
        BasicFileAttributes is = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        all.add(new Listed(path, is.isDirectory(), is.isRegularFile(), is.size(), is.lastModifiedTime()));
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return all;
  }
}
