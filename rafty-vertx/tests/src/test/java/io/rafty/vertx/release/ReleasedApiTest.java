package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.release.PublicApi.Artifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Programs of every release still compile and link: the jars keep all that its {@code api.txt} lists. With
 * {@code -Drafty.release=NAME}, the present API is recorded as that of a new release.
 */
class ReleasedApiTest {

  private static final Path LIBRARY = SourceFile.root().resolve("rafty-vertx");
  private static final Path RELEASES = LIBRARY.resolve("tests/src/test/resources/releases");
  private static final String LISTING = "api.txt";

  @TestFactory
  Stream<DynamicTest> theApiOfEveryReleaseIsKept() throws IOException {
    PublicApi now = PublicApi.of(artifacts());
    // The first two are named, so that a missing listing fails.
    return Stream.concat(Stream.of(RELEASES.resolve("af37554"), RELEASES.resolve("2da5714d")),
        foldersWith(RELEASES, LISTING).stream()).distinct()
      .map(release -> dynamicTest(release.getFileName().toString(), () -> {
        List<String> broken = now.breaksOf(Files.readString(release.resolve(LISTING)));
        assertTrue(broken.isEmpty(), () -> "Programs of release " + release.getFileName() + " would break:\n  "
          + String.join("\n  ", broken) + "\nKeep what was released, if need be as a @Deprecated forward, and give "
          + "a new method of an interface a default.");
      }));
  }

  @Test
  @EnabledIfSystemProperty(named = "rafty.release", matches = ".+")
  void aNewReleaseRecordsItsApi() throws IOException {
    String release = System.getProperty("rafty.release");
    assertTrue(release.matches("\\w[\\w.-]*"), () -> "rafty.release is '" + release + "': give a name such as 0.2.0");
    Path file = RELEASES.resolve(release).resolve(LISTING);
    assertFalse(Files.exists(file), () -> file + " exists, and a release is recorded only once: give another name");

    String listing = PublicApi.of(artifacts()).listing();

    Files.createDirectories(file.getParent());
    Files.writeString(file, "# The public API of release " + release + ", recorded by ReleasedApiTest.\n" + listing);
  }

  /** The jar of each module with main sources, and the test jar with the classes that its pom includes. */
  private static List<Artifact> artifacts() throws IOException {
    List<Artifact> all = new ArrayList<>();
    for (Path module : foldersWith(LIBRARY, "src/main/java")) {
      all.add(new Artifact(artifactId(module), module.resolve("target/classes"), file -> true));
    }
    Path tests = LIBRARY.resolve("tests");
    String included = inPom(tests, "<include>([^<]*\\.class)</include>").stream()
      .map(glob -> glob.replace("$", "\\$").replace("*", ".*")).collect(Collectors.joining("|"));
    all.add(new Artifact(artifactId(tests) + ":test-jar", tests.resolve("target/test-classes"),
      Pattern.compile(included).asMatchPredicate()));
    return all;
  }

  private static String artifactId(Path module) throws IOException {
    return inPom(module, "(?s)</parent>.*?<artifactId>([^<]*)").get(0);
  }

  private static List<String> inPom(Path module, String pattern) throws IOException {
    return Pattern.compile(pattern).matcher(Files.readString(module.resolve("pom.xml"))).results()
      .map(found -> found.group(1)).toList();
  }

  private static List<Path> foldersWith(Path parent, String content) throws IOException {
    try (Stream<Path> folders = Files.list(parent)) {
      return folders.filter(folder -> Files.exists(folder.resolve(content))).sorted().toList();
    }
  }
}
