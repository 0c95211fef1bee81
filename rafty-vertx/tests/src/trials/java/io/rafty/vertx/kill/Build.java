package io.rafty.vertx.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.RaftyVersion;
import io.rafty.vertx.SourceFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A version of the library with its dependencies, and the programs that the trials run on it.
 *
 * @param library the folder or jar from which the library's classes must come
 */
public record Build(String name, Path library, String classPath) {

  private static final Path TESTS = SourceFile.root().resolve("rafty-vertx/tests");
  private static final String PROGRAMS = "src/trials/java/io/rafty/vertx/kill/";

  /** Builds a release, together with the programs that every release can run. */
  static Build released(String commit) throws IOException {
    return released(commit, List.of(UpgradeServer.class, UpgradeNode.class));
  }

  /** Builds a release, together with programs of this package. */
  static Build released(String commit, List<Class<?>> programs) throws IOException {
    return releasedWithSources(commit,
      programs.stream().map(program -> PROGRAMS + program.getSimpleName() + ".java").toList());
  }

  /**
   * Builds a commit from the history of the repository, once, under {@code target}, and compiles the programs against
   * it. Nothing is installed.
   *
   * @param programs the paths of their source files in this module
   */
  public static Build releasedWithSources(String commit, List<String> programs) throws IOException {
    Path folder = Files.createDirectories(TESTS.resolve("target/released"));
    Path sources = folder.resolve(commit);
    Path jar = folder.resolve(commit + ".jar");
    if (Files.notExists(jar)) {
      if (Files.notExists(sources)) {
        run(folder, "git", "clone", "--quiet", "--no-checkout", SourceFile.root().toString(), commit);
      }
      run(sources, "git", "checkout", "--quiet", "--force", "--detach", commit);
      run(sources, "sh", "./mvnw", "-B", "-q", "-Dmaven.test.skip", "-Dclass-data.skip", "-pl", "rafty-vertx-examples",
        "-am", "package");
      Files.move(sources.resolve("rafty-vertx-examples/target/example.jar"), jar);
    }
    Path server = Files.createDirectories(folder.resolve(commit + "-server"));
    String[] arguments = Stream.concat(
      Stream.of("-proc:none", "-encoding", "UTF-8", "-cp", jar.toString(), "-d", server.toString()),
      programs.stream().map(program -> TESTS.resolve(program).toString()))
      .toArray(String[]::new);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments),
      "the programs compile against " + commit);
    return new Build(commit, jar, server + File.pathSeparator + jar);
  }

  /** The working tree, with its own programs. */
  static Build current() {
    return new Build("the working tree", SourceFile.root().resolve("rafty-vertx/core/target"),
      System.getProperty("java.class.path"));
  }

  /** Returns a build that runs the programs compiled against this release on the library of the working tree. */
  Build workingTree() {
    Build current = current();
    return new Build(current.name, current.library, classPath.replace(library.toString(), current.classPath));
  }

  /** The version that the library reports. */
  String version() {
    if (!Files.isRegularFile(library)) {
      return RaftyVersion.current();
    }
    try (FileSystem jar = FileSystems.newFileSystem(library)) {
      return Files.readString(jar.getPath("io/rafty/vertx/version.txt")).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Checks that a process has loaded the library from this build. The check is needed because Java silently uses the
   * last class path if it gets two.
   */
  void assertIsAt(String location) {
    assertTrue(Path.of(URI.create(location)).startsWith(library), location + " is not of " + name);
  }

  private static void run(Path folder, String... command) throws IOException {
    Path output = TESTS.resolve("target/released/output.txt");
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
      .redirectOutput(output.toFile()).start();
    assertEquals(0, process.onExit().join().exitValue(), List.of(command) + " in " + folder + ":\n"
      + Files.readString(output));
  }
}
