package io.rafty.vertx.release;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** The data that releases have written, in archives under {@code src/test/resources/releases}. */
public final class Fixtures {

  private Fixtures() {
  }

  /**
   * Unpacks {@code <release>/<name>.tar.gz}. The servers' folders are then {@code <into>/<name>/1} and so on; the
   * archive "backup" has the one file {@code kv.backup}.
   */
  public static void unpack(String release, String name, Path into) {
    Path archive = SourceFile.root().resolve("rafty-vertx/tests/src/test/resources/releases").resolve(release)
      .resolve(name + ".tar.gz");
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
}
