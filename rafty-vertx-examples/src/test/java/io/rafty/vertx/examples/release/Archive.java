package io.rafty.vertx.examples.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The data that a release has written, or the sources of its programs. */
public record Archive(String release, String name) {

  private static final String PACKED = ".tar.gz";

  /** Returns the archives with this name, from all releases that have such an archive. */
  public static List<Archive> named(String name) throws IOException {
    try (Stream<Path> releases = Files.list(Checksums.OF_PROJECT.releases())) {
      return releases.sorted().map(release -> new Archive(release.getFileName().toString(), name))
        .filter(archive -> Files.exists(archive.file(PACKED))).toList();
    }
  }

  /**
   * Returns the archive to record under this name. Empty unless {@code -Drafty.release=NAME} names a release that lacks
   * this archive.
   */
  public static Optional<Archive> toRecord(String name) {
    return Listing.recordedRelease().map(release -> new Archive(release, name))
      .filter(archive -> Files.notExists(archive.file(PACKED)));
  }

  /** Records files as they are now, with their paths below {@code root}. Fails if the archive exists. */
  public void record(Path root, List<Path> files, JsonObject contents) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (var out = new TarArchiveOutputStream(new GZIPOutputStream(packed))) {
      out.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        TarArchiveEntry entry = new TarArchiveEntry(root.relativize(file).toString());
        entry.setSize(bytes.length);
        entry.setModTime(0);
        out.putArchiveEntry(entry);
        out.write(bytes);
        out.closeArchiveEntry();
      }
    }
    Checksums.OF_PROJECT.record(file(".json"), (contents.encodePrettily().replace("\r", "") + "\n").getBytes(UTF_8));
    Checksums.OF_PROJECT.record(file(PACKED), packed.toByteArray());
  }

  /** Extracts the archive into the given folder. */
  public void unpack(Path into) throws IOException {
    try (var in = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(file(PACKED))))) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path path = into.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? path : path.getParent());
        if (entry.isFile()) {
          Files.copy(in, path);
        }
      }
    }
  }

  /** Returns what the release had acknowledged when it wrote the data. */
  public JsonObject contents() throws IOException {
    return new JsonObject(Files.readString(file(".json")));
  }

  private Path file(String ending) {
    return Checksums.OF_PROJECT.releases().resolve(release).resolve(name + ending);
  }
}
