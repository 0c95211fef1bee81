package io.rafty.vertx.tool.internal.migration;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Copies and compares folders. Lock files are left out: they are empty, and opening a lock file would release its lock.
 */
final class FileTree {

  private FileTree() {
  }

  private static List<Path> all(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(path -> !path.endsWith("lock")).toList();
    }
  }

  /** The size and checksum of each file, by its path in the folder. */
  static Map<String, String> contents(Path folder) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    for (Path file : all(folder).stream().filter(Files::isRegularFile).toList()) {
      CRC32C crc = new CRC32C();
      try (InputStream in = new CheckedInputStream(Files.newInputStream(file), crc)) {
        long size = in.transferTo(OutputStream.nullOutputStream());
        contents.put(folder.relativize(file).toString().replace('\\', '/'), size + " bytes, CRC " + crc.getValue());
      }
    }
    return contents;
  }

  static Path copy(Path folder, Path to) throws IOException {
    for (Path path : all(folder)) {
      Files.copy(path, to.resolve(folder.relativize(path)));
    }
    return to;
  }
}
