package io.rafty.vertx.examples.release;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Data that a release has written. */
public record Archive(String release, String name) {

  private static final String PACKED = ".tar.gz";

  /** The archive of that name of each release that has one. */
  public static List<Archive> named(String name) throws IOException {
    try (Stream<Path> releases = Files.list(Checksums.OF_PROJECT.releases())) {
      return releases.sorted().map(release -> new Archive(release.getFileName().toString(), name))
        .filter(archive -> Files.exists(archive.file(PACKED))).toList();
    }
  }

  /** Writes its files and folders into that folder. */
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

  /** What the release had acknowledged when it wrote the data. */
  public JsonObject contents() throws IOException {
    return new JsonObject(Files.readString(file(".json")));
  }

  private Path file(String ending) {
    return Checksums.OF_PROJECT.releases().resolve(release).resolve(name + ending);
  }
}
