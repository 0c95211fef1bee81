package io.rafty.vertx.examples.release;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The checksums of all fixtures and golden files that were released, as {@code sha256sum} writes them. Lines are only
 * ever added, so a file that is deleted and recorded again does not match.
 *
 * @param resources the folder that contains the list of checksums, and the folders {@code releases} and {@code formats}
 */
record Checksums(Path resources) {

  /** The project's checksums. They are kept with the tests of the library, which read most of the files. */
  static final Checksums OF_PROJECT = new Checksums(Path.of("../rafty-vertx/tests/src/test/resources"));

  private static final String LIST = "released.sha256";

  Path releases() {
    return resources.resolve("releases");
  }

  /**
   * Adds a new file of a release. The file is moved into place when it is complete, since the other test JVM may be
   * computing checksums.
   */
  void record(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.move(Files.write(resources.resolve("." + file.getFileName()), content), file);
    addNewFiles();
  }

  /** Adds the files that have no checksum yet. The lock is for the other JVM of the tests, which records too. */
  void addNewFiles() throws IOException {
    Path lock = Files.createDirectories(Path.of("target")).resolve(LIST + ".lock");
    try (FileChannel turn = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      turn.lock();
      Map<String, String> listed = listed();
      StringBuilder lines = new StringBuilder();
      for (String file : files("formats", "releases")) {
        if (!listed.containsKey(file)) {
          lines.append(checksum(file)).append("  ").append(file).append('\n');
        }
      }
      Files.writeString(resources.resolve(LIST), lines, StandardOpenOption.APPEND);
    }
  }

  /**
   * Lists the files that are missing, have changed, or lack a checksum. A golden file needs no checksum until its
   * format is released.
   */
  List<String> faults() throws IOException {
    List<String> faults = new ArrayList<>();
    Map<String, String> listed = listed();
    for (Map.Entry<String, String> file : listed.entrySet()) {
      if (Files.notExists(resources.resolve(file.getKey()))) {
        faults.add(file.getKey() + " is gone");
      } else if (!checksum(file.getKey()).equals(file.getValue())) {
        faults.add(file.getKey() + " has changed");
      }
    }
    files("releases").stream().filter(file -> !listed.containsKey(file))
      .forEach(file -> faults.add(file + " has no checksum in " + LIST));
    return faults;
  }

  /** Reads the list of checksums. If a file is listed twice, its first checksum counts. */
  private Map<String, String> listed() throws IOException {
    Map<String, String> listed = new TreeMap<>();
    for (String line : Files.readAllLines(resources.resolve(LIST), StandardCharsets.UTF_8)) {
      String[] parts = line.split(" +", 2);
      listed.putIfAbsent(parts[1], parts[0]);
    }
    return listed;
  }

  private List<String> files(String... folders) throws IOException {
    List<String> all = new ArrayList<>();
    for (String folder : folders) {
      try (Stream<Path> files = Files.walk(resources.resolve(folder))) {
        files.filter(file -> Files.isRegularFile(file) && !file.getFileName().toString().startsWith("."))
          .map(file -> resources.relativize(file).toString().replace('\\', '/')).sorted().forEach(all::add);
      }
    }
    return all;
  }

  private String checksum(String file) throws IOException {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256")
        .digest(Files.readAllBytes(resources.resolve(file))));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
