package io.rafty.vertx;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A text file of the project.
 *
 * @param path relative to the root of the project, with slashes
 * @param text all of it
 */
public record SourceFile(String path, String text) {

  /** The folders of the library's jars. */
  public static final List<String> MODULES =
    List.of("core", "service", "client", "shared", "cluster", "ops", "testkit");

  /** Folders of the project, or of a module, with build output or files of tools. */
  private static final List<String> NOT_OURS = List.of("target", "data", ".git", ".mvn", ".idea", ".vscode");

  private static final int DEEPEST_MODULE = 3;

  /** Every text file of the project, without build output. */
  static List<SourceFile> ofProject() {
    Path root = root();
    return below(root, 0).map(root::relativize)
      .filter(path -> path.toString().matches(".*\\.(java|adoc|md|xml|json|properties|yml|yaml)|\\.ci/.*"))
      .filter(path -> Files.isRegularFile(root.resolve(path)))
      .sorted()
      .map(path -> new SourceFile(path.toString().replace('\\', '/'), read(root.resolve(path))))
      .toList();
  }

  private static Stream<Path> below(Path folder, int depth) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.filter(entry -> depth >= DEEPEST_MODULE || !NOT_OURS.contains(entry.getFileName().toString()))
        .toList().stream().flatMap(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
          ? below(entry, depth + 1) : Stream.of(entry));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The folder of the project, whichever module the tests run in. */
  public static Path root() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("mvnw"))) {
      folder = folder.getParent();
    }
    return folder;
  }

  /**
   * Finds a source file of the library in its module.
   *
   * @param name below the root package, without {@code .java} and {@code internal/}, such as {@code node/Env}
   */
  public static Optional<Path> ofLibrary(String name) {
    return ofLibrary(root(), name);
  }

  /** Finds a source file of the library in another copy of the project. */
  public static Optional<Path> ofLibrary(Path project, String name) {
    List<String> candidates = List.of(name, "internal/" + name, name.replaceFirst("/", "/internal/"));
    return MODULES.stream()
      .flatMap(module -> candidates.stream()
        .map(candidate -> project.resolve(sources(module)).resolve("io/rafty/vertx/" + candidate + ".java")))
      .filter(Files::exists).findFirst();
  }

  private static String sources(String module) {
    return "rafty-vertx/" + module + "/src/main/java/";
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(file + " is not text in UTF-8", e);
    }
  }

  boolean isJava() {
    return path.endsWith(".java");
  }

  /** True for production code of the library itself. */
  boolean isLibrary() {
    return MODULES.stream().anyMatch(module -> path.startsWith(sources(module)));
  }

  /** A position as {@code path:line}. */
  String at(int offset) {
    return path + ":" + (1 + text.substring(0, offset).chars().filter(c -> c == '\n').count());
  }
}
