package io.rafty.vertx.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * A version of the library with its dependencies, and an {@link UpgradeServer} and an {@link UpgradeNode} to run on it.
 *
 * @param library the folder or jar from which the library's classes must come
 */
record Build(String name, Path library, String classPath) {

  private static final Path TESTS = SourceFile.root().resolve("rafty-vertx/tests");
  private static final Path PROGRAMS = TESTS.resolve("src/trials/java/io/rafty/vertx/kill");

  /** Builds a commit from the history of the repository, once, under {@code target}. Nothing is installed. */
  static Build released(String commit) throws IOException {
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
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp", jar.toString(),
      "-d", server.toString(), PROGRAMS.resolve("UpgradeServer.java").toString(),
      PROGRAMS.resolve("UpgradeNode.java").toString()), "the programs compile against " + commit);
    return new Build(commit, jar, server + File.pathSeparator + jar);
  }

  /** The working tree, under the server's class files as they were compiled against this release. */
  Build workingTree() {
    return new Build("the working tree", SourceFile.root().resolve("rafty-vertx/core/target"),
      classPath.replace(library.toString(), System.getProperty("java.class.path")));
  }

  /** Checks where a process says that its library comes from: of two class paths, Java takes the last. */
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
