package io.rafty.vertx.benchmarks.machine;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder for this run beside the program, deleted when closed. The temporary folder of a JVM is often in memory,
 * where an fsync does nothing.
 */
public record Scratch(Path path) implements AutoCloseable {

  /** The system property for another parent folder, to measure another disk. */
  private static final String ELSEWHERE = "rafty.benchmarks.folder";
  private static final Path MEMORY = Path.of("/dev/shm");

  public static Scratch create() throws IOException {
    return new Scratch(Files.createTempDirectory(Files.createDirectories(parent()), "run"));
  }

  /** The option that makes a child JVM write to the same disk as this JVM. */
  static String jvmOption() {
    return "-D" + ELSEWHERE + "=" + parent();
  }

  private static Path parent() {
    return Optional.ofNullable(System.getProperty(ELSEWHERE)).map(Path::of).orElseGet(() -> {
      try {
        Path program = Path.of(Scratch.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        return program.resolveSibling("scratch");
      } catch (URISyntaxException e) {
        throw new IllegalStateException("the program does not know where it is; -D" + ELSEWHERE + " names a folder", e);
      }
    });
  }

  /**
   * A folder for files that only share memory, deleted with this one at the latest. It is in memory where the system
   * has such folders, and may not exist yet.
   */
  public Scratch inMemory() {
    return new Scratch(Files.isDirectory(MEMORY) ? MEMORY.resolve("rafty-benchmarks-" + path.getFileName())
      : path.resolve("memory"));
  }

  /** The type of the file system: ext4, say. */
  public String fileSystem() throws IOException {
    return Files.getFileStore(path).type();
  }

  /** A warning if durable figures would mean nothing; otherwise empty. */
  public static String warning(String fileSystem) {
    return fileSystem.contains("tmpfs") || fileSystem.contains("ramfs")
      ? "the files are on " + fileSystem + ", which is memory: durable figures mean nothing here; -D" + ELSEWHERE
      + " names a folder on a disk" : "";
  }

  @Override
  public void close() throws IOException {
    delete(inMemory().path);
    delete(path);
  }

  private static void delete(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    List<Path> all;
    try (Stream<Path> files = Files.walk(folder)) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path each : all) {
      Files.deleteIfExists(each);
    }
  }
}
