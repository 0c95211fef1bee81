package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.FreePorts;
import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dry run of a release: the last commit, signed with a throw-away key, deployed to {@code target/dry-run}. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ReleaseTrial {

  private static final Path REPOSITORY = Path.of("target", "dry-run").toAbsolutePath();
  private static final Path GROUP = REPOSITORY.resolve("io/rafty");

  /** No other repository has this version. */
  private static final String VERSION = "0.0.0-dry-run";

  private static final Map<String, String> MODULE_NAMES = Map.of(
    "rafty-vertx-core", "io.rafty.vertx.core", "rafty-vertx", "io.rafty.vertx",
    "rafty-vertx-client", "io.rafty.vertx.client", "rafty-vertx-shared", "io.rafty.vertx.shared",
    "rafty-vertx-cluster", "io.rafty.vertx.cluster", "rafty-vertx-ops", "io.rafty.vertx.ops",
    "rafty-vertx-testkit", "io.rafty.vertx.testkit", "rafty-vertx-tests", "io.rafty.vertx.tests");
  private static final List<String> POMS = List.of("rafty-vertx-bom", "rafty-vertx-library", "rafty-vertx-parent");

  @TempDir
  private static Path home;

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  static void release() throws IOException {
    type(home, Newcomer.CLONE.commands(), "");
    type(home, """
      .ci/set-version %s
      sed -i.old -e 's|<url>UNSET|<url>https://example.invalid|' -e 's|<email>UNSET|<email>dry-run@example.invalid|' \\
        -e 's|<connection>UNSET|<connection>scm:git:https://example.invalid|' -e 's|<name>UNSET|<name>Dry run|' pom.xml
      rm -rf '%s'
      mkdir -m 700 "$GNUPGHOME"
      gpg -q --batch --passphrase '' --quick-generate-key dry-run@example.invalid ed25519 sign 1d
      ./mvnw -q -B -Prelease -DskipTests -pl rafty-vertx/bom,rafty-vertx/tests -am deploy -Dmaven.install.skip \\
        '-DaltDeploymentRepository=dry-run::%s' && echo deployed
      gpgconf --kill gpg-agent""".formatted(VERSION, REPOSITORY, REPOSITORY.toUri()), "deployed\n");
  }

  @Test
  void onlyTheLibraryIsPublished() throws IOException {
    try (Stream<Path> folders = Files.list(GROUP)) {
      assertEquals(artifacts(), folders.map(folder -> folder.getFileName().toString()).sorted().toList());
    }
  }

  @Test
  void everyFileHasAValidSignatureAndChecksums() throws Exception {
    try (Stream<Path> all = Files.walk(GROUP)) {
      for (Path file : all.filter(each -> each.toString().matches(".*\\.(jar|pom)")).toList()) {
        type(home, "gpg --no-autostart --verify '%1$s.asc' '%1$s' && echo valid".formatted(file), "valid\n");
        for (String digest : List.of("md5", "sha1")) {
          assertEquals(HexFormat.of().formatHex(MessageDigest.getInstance(digest).digest(Files.readAllBytes(file))),
            Files.readString(Path.of(file + "." + digest)), file::toString);
        }
      }
    }
  }

  @Test
  void everyJarHasSourcesJavadocTheLicenceAndAModuleName() throws IOException {
    for (String artifact : MODULE_NAMES.keySet()) {
      assertContains(file(artifact, "-sources.jar"), "io/rafty/.*\\.java");
      assertContains(file(artifact, "-javadoc.jar"), ".*io/rafty/.*/[A-Z]\\w+\\.html");
      assertContains(file(artifact, ".jar"), "META-INF/" + artifact + "/LICENSE");
      assertTrue(ModuleFinder.of(file(artifact, ".jar")).find(MODULE_NAMES.get(artifact)).isPresent(), artifact);
    }
  }

  @Test
  void everyPomSaysOrInheritsWhatMavenCentralRequires() throws IOException {
    for (String artifact : artifacts()) {
      Pom pom = new Pom(Files.readString(file(artifact, ".pom")));
      String required = "name description" + (pom.all("parent").isEmpty() ? " url license scm developer" : "");
      for (String element : required.split(" ")) {
        assertFalse(pom.all(element).isEmpty(), () -> artifact + " has no " + element);
      }
      assertFalse(pom.text().contains("-SNAPSHOT<") || pom.text().contains(">UNSET<"), pom.text());
    }
  }

  @Test
  void theBomManagesAllModulesAndNothingElse() throws IOException {
    Pom bom = new Pom(Files.readString(file("rafty-vertx-bom", ".pom")));
    assertEquals(List.of(), bom.all("parent"));
    assertEquals(MODULE_NAMES.keySet().stream().sorted().toList(),
      bom.all("dependency").stream().map(each -> new Pom(each).first("artifactId")).sorted().toList());
  }

  @Test
  void aReleaseWithoutAMaintainerIsRefused() throws IOException {
    type(home, """
      sed 's|<email>[^<]*|<email>UNSET|' pom.xml > unset.xml
      ./mvnw -q -B -N -f unset.xml -Prelease validate | grep -o 'Set [a-z/]* in pom.xml'""",
      "Set developer/email in pom.xml\n");
  }

  @Test
  void theStarterProjectIsBuiltElsewhereFromTheseFilesAndRuns(@TempDir Path elsewhere) throws IOException {
    Files.writeString(elsewhere.resolve("settings.xml"), """
      <settings><profiles><profile><id>dry-run</id>
        <repositories><repository><id>dry-run</id><url>%s</url></repository></repositories>
      </profile></profiles></settings>""".formatted(REPOSITORY.toUri()));
    type(elsewhere, """
      cp -r '%1$s'/rafty-vertx-examples/starter/* .
      '%1$s'/mvnw -q -B -gs ../settings.xml -Pdry-run package || exit
      for id in 1 2 3; do
        java -jar target/inventory.jar $id %2$s$id %2$s$((id + 3)) localhost:%2$s{4,5,6} > $id.log 2>&1 &
      done
      curl -sf --retry 60 --retry-delay 1 --retry-connrefused localhost:%2$s1/stock/screws && echo
      curl -s -X POST localhost:%2$s1/stock/screws/7; echo
      curl -sf --retry 60 --retry-delay 1 --retry-connrefused localhost:%2$s3/stock/screws && echo"""
      .formatted(home.resolve("shell"), FreePorts.prefix(6)), """
      {"article":"screws","pieces":0}
      {"article":"screws","pieces":7}
      {"article":"screws","pieces":7}
      """);
    Path released = file("rafty-vertx", ".jar");
    Path used = new Newcomer(elsewhere).repository().resolve(REPOSITORY.relativize(released));
    assertEquals(-1, Files.mismatch(released, used));
  }

  private static void type(Path machine, String commands, String shown) throws IOException {
    new Newcomer(machine).typist().run(List.of(new Step("", true, commands, shown)), Duration.ofMinutes(15));
  }

  private static List<String> artifacts() {
    return Stream.concat(MODULE_NAMES.keySet().stream(), POMS.stream()).sorted().toList();
  }

  private static Path file(String artifact, String ending) {
    return GROUP.resolve(artifact).resolve(VERSION).resolve(artifact + "-" + VERSION + ending);
  }

  private static void assertContains(Path file, String entry) throws IOException {
    try (JarFile jar = new JarFile(file.toFile())) {
      assertTrue(jar.stream().anyMatch(each -> each.getName().matches(entry)), () -> file + " has no " + entry);
    }
  }
}
