package io.rafty.vertx.examples;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real script of the example, with a jar that refers to the class path: tests run before the real jar is built. */
final class Launcher {

  static final String SCRIPT = "rafty-vertx-examples/bin/example";
  static final String JAR = "rafty-vertx-examples/target/example.jar";

  private Launcher() {
  }

  static void install(Path root) throws IOException {
    Files.createDirectories(root.resolve(SCRIPT).getParent());
    Files.createDirectories(root.resolve(JAR).getParent());
    Files.copy(Path.of("..", SCRIPT), root.resolve(SCRIPT));
    Manifest manifest = new Manifest();
    Map.of("Manifest-Version", "1.0", "Main-Class", KeyValueExample.class.getName(), "Class-Path",
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> Path.of(entry).toUri().toString()).collect(Collectors.joining(" ")))
      .forEach(manifest.getMainAttributes()::putValue);
    new JarOutputStream(Files.newOutputStream(root.resolve(JAR)), manifest).close();
  }
}
