package io.rafty.vertx.release;

import io.rafty.vertx.SourceFile;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The data that releases have written, in archives under {@code src/test/resources/releases}. */
public final class Fixtures {

  private static final Path RELEASES = SourceFile.root().resolve("rafty-vertx/tests/src/test/resources/releases");
  private static final String ARCHIVE = ".tar.gz";

  private Fixtures() {
  }

  /**
   * Unpacks {@code <release>/<name>.tar.gz}. The servers' folders are then {@code <into>/<name>/1} and so on. The
   * archive "backup" contains only the file {@code kv.backup}, and "service-backup" only {@code service.backup}.
   */
  public static void unpack(String release, String name, Path into) {
    Path archive = RELEASES.resolve(release).resolve(name + ARCHIVE);
    try (TarArchiveInputStream in = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(archive)))) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path path = into.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? path : path.getParent());
        if (entry.isFile()) {
          Files.copy(in, path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> releases() throws IOException {
    return namesIn(RELEASES);
  }

  /** Returns the releases that have a fixture with this name. */
  static List<String> releasesWith(String name) throws IOException {
    return releases().stream().filter(release -> Files.exists(RELEASES.resolve(release).resolve(name + ARCHIVE)))
      .toList();
  }

  /**
   * Returns the names of a release's archives, without the file extension. The list is empty if the release has no
   * folder.
   */
  static List<String> of(String release) throws IOException {
    Path folder = RELEASES.resolve(release);
    return Files.notExists(folder) ? List.of() : namesIn(folder).stream().filter(file -> file.endsWith(ARCHIVE))
      .map(file -> file.replace(ARCHIVE, "")).toList();
  }

  private static List<String> namesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> !name.startsWith(".")).sorted().toList();
    }
  }

  /** Returns the data that the release had acknowledged when it wrote the archive. */
  static JsonObject contents(String release, String name) throws IOException {
    return new JsonObject(Files.readString(RELEASES.resolve(release).resolve(name + ".json")));
  }

  /** Adds a fixture with the current content of a file or folder. Fails if the fixture exists. */
  static void add(String release, String name, Path data, JsonObject contents) throws IOException {
    byte[] archive = pack(data);
    Path folder = Files.createDirectories(RELEASES.resolve(release));
    Files.writeString(folder.resolve(name + ".json"), contents.encodePrettily().replace("\r", "") + "\n",
      StandardOpenOption.CREATE_NEW);
    Files.write(folder.resolve(name + ARCHIVE), archive, StandardOpenOption.CREATE_NEW);
  }

  private static byte[] pack(Path data) throws IOException {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(new GZIPOutputStream(archive));
         Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        byte[] bytes = Files.readAllBytes(file);
        TarArchiveEntry entry = new TarArchiveEntry(data.getParent().relativize(file).toString());
        entry.setSize(bytes.length);
        entry.setModTime(0);
        out.putArchiveEntry(entry);
        out.write(bytes);
        out.closeArchiveEntry();
      }
    }
    return archive.toByteArray();
  }
}
