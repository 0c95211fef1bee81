package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.peer.PeerConformance;
import io.rafty.vertx.release.PublicApi.Artifact;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that programs written for any release still compile and link. The jars must keep everything that the release's
 * {@code api.txt} lists. With {@code -Drafty.release=NAME}, the current API is recorded as the API of a new release.
 */
class ReleasedApiTest {

  private static final Path LIBRARY = SourceFile.root().resolve("rafty-vertx");
  private static final Path RELEASES = LIBRARY.resolve("tests/src/test/resources/releases");
  private static final String LISTING = "api.txt";

  /**
   * The releases whose enums and sealed types are not checked for new cases. The listing of 590f2758 has all of their
   * types, and is checked, so the only new cases allowed are those that 590f2758 has added.
   */
  private static final List<String> BEFORE_TYPES_WERE_CLOSED = List.of("af37554", "2da5714d");

  private static PublicApi now;

  @BeforeAll
  static void readTheJars() throws IOException {
    now = PublicApi.of(artifacts());
  }

  /** Returns all releases. The known releases are named here, so that the test fails if a listing is missing. */
  static Stream<String> releases() throws IOException {
    return Stream.concat(Stream.of("af37554", "2da5714d", "590f2758", "fdcaaf62", "4a9f3a35", "080440d2", "c534df7c"),
      foldersWith(RELEASES, LISTING).stream().map(folder -> folder.getFileName().toString())).distinct();
  }

  static Stream<String> releasesWithClosedTypes() throws IOException {
    return releases().filter(release -> !BEFORE_TYPES_WERE_CLOSED.contains(release));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theApiOfEveryReleaseIsKept(String release) throws IOException {
    List<String> broken = now.breaksOf(listingOf(release));
    assertTrue(broken.isEmpty(), () -> "Programs of release " + release + " would break:\n  "
      + String.join("\n  ", broken) + "\nKeep what was released, if need be as a @Deprecated forward, and give "
      + "a new method of an interface a default. A released record gets no new component, even if it keeps its old "
      + "constructor, because record patterns would no longer compile: put the new value into a new type.");
  }

  @ParameterizedTest
  @MethodSource("releasesWithClosedTypes")
  void noReleasedEnumOrSealedTypeHasANewCase(String release) throws IOException {
    List<String> added = now.casesBeyond(listingOf(release));
    assertTrue(added.isEmpty(), () -> "A switch in a program of release " + release + " would break:\n  "
      + String.join("\n  ", added) + "\nRemove the case, and use an open form: report the nearest case that exists, "
      + "and tell the new condition by a name in text, through a new method or a type that is not sealed.");
  }

  /**
   * The exported packages must match the checked API. Otherwise the next release would promise an internal package, or
   * export a package that no test checks.
   */
  @Test
  void thePackagesOfTheApiAreThoseThatTheModulesExport() throws IOException {
    Path[] modules = modules().stream().map(module -> module.resolve("target/classes"))
      .toArray(Path[]::new);
    Stream<String> exported = ModuleFinder.of(modules).findAll().stream()
      .flatMap(module -> module.descriptor().exports().stream())
      .filter(export -> !export.isQualified()).map(ModuleDescriptor.Exports::source);

    // the jar of the conformance tests is API too, but it is not a module
    assertEquals(Stream.concat(exported, Stream.of(PeerConformance.class.getPackageName())).sorted().toList(),
      now.types().keySet().stream().map(type -> type.replaceFirst("\\.[A-Z].*", "")).distinct().sorted().toList(),
      "Export a package of the API in module-info.java, and name an internal one in ApiType.INTERNAL");
  }

  @Test
  @EnabledIfSystemProperty(named = "rafty.release", matches = ".+")
  void aNewReleaseRecordsItsApi() throws IOException {
    String release = System.getProperty("rafty.release");
    assertTrue(release.matches("\\w[\\w.-]*"), () -> "rafty.release is '" + release + "': give a name such as 0.2.0");
    Path file = RELEASES.resolve(release).resolve(LISTING);
    assertFalse(Files.exists(file), () -> file + " exists, and a release is recorded only once: give another name");

    Files.createDirectories(file.getParent());
    Files.writeString(file, "# The public API of release " + release + ", recorded by ReleasedApiTest.\n"
      + now.listing());
  }

  private static String listingOf(String release) throws IOException {
    return Files.readString(RELEASES.resolve(release).resolve(LISTING));
  }

  /** Returns the jar of each module with main sources, and the test jar with the classes that its pom includes. */
  private static List<Artifact> artifacts() throws IOException {
    List<Artifact> all = new ArrayList<>();
    for (Path module : modules()) {
      all.add(new Artifact(artifactId(module), module.resolve("target/classes"), file -> true));
    }
    Path tests = LIBRARY.resolve("tests");
    String included = inPom(tests, "<include>([^<]*\\.class)</include>").stream()
      .map(glob -> glob.replace("$", "\\$").replace("*", ".*")).collect(Collectors.joining("|"));
    all.add(new Artifact(artifactId(tests) + ":test-jar", tests.resolve("target/test-classes"),
      Pattern.compile(included).asMatchPredicate()));
    return all;
  }

  private static List<Path> modules() throws IOException {
    return foldersWith(LIBRARY, "src/main/java").stream().filter(module -> !module.endsWith("test-support")).toList();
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
