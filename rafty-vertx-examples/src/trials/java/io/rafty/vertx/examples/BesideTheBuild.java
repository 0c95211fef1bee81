package io.rafty.vertx.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** Temporary folders in {@code target}. Those of the system are often in memory, where a sync costs nothing. */
public final class BesideTheBuild implements TempDirFactory {

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension) throws IOException {
    return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "trial");
  }
}
