package io.rafty.vertx.examples.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.util.JavacTask;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples and listings of each release still compile against the library. */
@Tag("full")
class ReleasedProgramsTest {

  static final String CHECK = "programs";

  /** The archive is in a subfolder, because all archives in the folder of a release are opened as stored data. */
  private static final String ARCHIVE = "programs/sources";

  /** The conformance tests are API, but this module has them only as sources, beside fixtures that are not API. */
  private static final Path FIXTURES = UserDocs.ROOT.resolve("rafty-vertx/core/src/fixtures/java");

  @TempDir
  private Path folder;

  @Test
  void everyReleasedProgramCompiles() throws IOException {
    Optional<Archive> recorded = Archive.toRecord(ARCHIVE);
    if (recorded.isPresent()) {
      List<Path> programs = UserDocs.programs();
      recorded.get().record(UserDocs.ROOT, programs, JsonObject.of("files", programs.size()));
    }
    List<Archive> archives = Archive.named(ARCHIVE);
    assertFalse(archives.isEmpty(), "no release has " + ARCHIVE);
    List<String> broken = new ArrayList<>();
    for (Archive archive : archives) {
      Path sources = folder.resolve(archive.release());
      archive.unpack(sources);
      assertEquals(archive.contents().getInteger("files"), files(sources, ".*").size());
      broken.addAll(linesWithErrors(sources));
    }
    Breaks.ofProject().assertExactly(CHECK, broken);
  }

  @Test
  void everyLineThatNeedsMoreThanTheLibraryIsFound() throws IOException {
    Files.writeString(folder.resolve("Old.java"), """
      import io.rafty.vertx.log.ForwardingLog;
      class Old {
        io.rafty.vertx.examples.KeyValueClient example;
        Object kept = new io.rafty.vertx.RaftOptions().setPort(1);
        Object gone = new io.rafty.vertx.RaftOptions().setGone(1);
      }
      """);

    assertEquals(List.of("Old.java: import io.rafty.vertx.log.ForwardingLog;",
      "Old.java: io.rafty.vertx.examples.KeyValueClient example;",
      "Old.java: Object gone = new io.rafty.vertx.RaftOptions().setGone(1);"), linesWithErrors(folder));
  }

  /**
   * Compiles a folder, and returns the file name and the text of each line with an error. The compiler's messages
   * differ between Java versions, so they are only printed.
   */
  private static List<String> linesWithErrors(Path sources) throws IOException {
    List<Path> all = new ArrayList<>(files(sources, ".*\\.java"));
    all.addAll(files(FIXTURES, ".*Conformance.*\\.java"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, libraries());
      // an allowed error in an import must not hide the errors that later phases find
      List<String> options = List.of("-proc:none", "--should-stop=ifError=FLOW", "-Xmaxerrs", "10000");
      ((JavacTask) compiler.getTask(null, files, diagnostics, options, null, files.getJavaFileObjectsFromPaths(all)))
        .analyze();
    }
    List<String> lines = new ArrayList<>();
    for (Diagnostic<? extends JavaFileObject> each : diagnostics.getDiagnostics()) {
      if (each.getKind() == Diagnostic.Kind.ERROR) {
        System.out.println(each);
        Path file = Path.of(each.getSource().toUri());
        lines.add(file.getFileName() + ": " + Files.readAllLines(file).get((int) each.getLineNumber() - 1).strip());
      }
    }
    return lines;
  }

  /** Returns the class path without today's examples and test helpers. */
  private static List<Path> libraries() {
    Path own = Path.of("target").toAbsolutePath();
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
      .filter(entry -> !entry.contains("test-support")).map(entry -> Path.of(entry).toAbsolutePath())
      .filter(entry -> !entry.startsWith(own)).toList();
  }

  private static List<Path> files(Path folder, String name) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> Files.isRegularFile(file) && file.getFileName().toString().matches(name)).toList();
    }
  }
}
