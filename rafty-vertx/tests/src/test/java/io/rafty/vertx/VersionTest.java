package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** All files have the same version and build date. The tests run {@code .ci/set-version} on a copy of those files. */
@DisabledOnOs(OS.WINDOWS)
class VersionTest {

  private static final String SCRIPT = ".ci/set-version";
  private static final Pattern SNAPSHOT = Pattern.compile("\\d+\\.\\d+\\.\\d+-SNAPSHOT");
  private static final Pattern BUILD_DATE = Pattern.compile("outputTimestamp>([\\d-]+)T");
  private static final String WITH_DATE = "pom.xml|.*/(NumberFloorOptions|Program).java";
  /** These files may name the version of another release, or of another product. */
  private static final Pattern HISTORY = Pattern.compile("CHANGELOG.md|.*/(upgrades|contributing|performance).adoc");

  private final List<SourceFile> files = new ArrayList<>();

  @TempDir
  private Path copy;
  private String date;

  @BeforeEach
  void copyTheFilesWithAVersionOrADate() throws IOException {
    date = BUILD_DATE.matcher(Files.readString(SourceFile.root().resolve("pom.xml"))).results().toList().getFirst()
      .group(1);
    files.addAll(SourceFile.ofProject());
    for (String other : List.of("Containerfile", "starter/Containerfile", "stacks/gradle/build.gradle")) {
      String path = "rafty-vertx-examples/" + other;
      files.add(new SourceFile(path, Files.readString(SourceFile.root().resolve(path))));
    }
    files.removeIf(file -> file.path().contains("/resources/")
      || (file.path().endsWith(".java") && !file.path().matches(WITH_DATE) && !hasSnapshot(file.text())));
    for (SourceFile file : files) {
      Files.createDirectories(copy.resolve(file.path()).getParent());
      Files.writeString(copy.resolve(file.path()), file.text());
    }
  }

  private static boolean hasSnapshot(String text) {
    return SNAPSHOT.matcher(text).find();
  }

  private int setVersion(String version, String day) throws IOException, InterruptedException {
    return new ProcessBuilder("bash", copy.resolve(SCRIPT).toString(), version, day)
      .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor();
  }

  private List<String> changedFiles() throws IOException {
    List<String> changed = new ArrayList<>();
    for (SourceFile file : files) {
      if (!Files.readString(copy.resolve(file.path())).equals(file.text())) {
        changed.add(file.path());
      }
    }
    return changed;
  }

  @Test
  void allFilesHaveTheVersionAndTheDateOfTheBuild() throws IOException, InterruptedException {
    assertEquals(0, setVersion(RaftyVersion.current(), date));
    assertEquals(List.of(), changedFiles(), "run " + SCRIPT + " " + RaftyVersion.current() + " " + date);
  }

  @Test
  void theScriptMissesNoFileAndChangesNothingElse() throws IOException, InterruptedException {
    assertEquals(0, setVersion("9.8.7", "2001-02-03"));
    for (SourceFile file : files) {
      String text = Files.readString(copy.resolve(file.path()));
      assertTrue(!hasSnapshot(text) || HISTORY.matcher(file.path()).matches(), file.path() + " keeps a version");
      assertEquals(file.text(), text.replace("9.8.7", RaftyVersion.current()).replace("2001-02-03", date), file.path());
    }
    assertEquals(3, changedFiles().stream().filter(path -> path.matches(WITH_DATE)).count(), "files with the date");
  }

  @Test
  void aWrongVersionOrDateChangesNothing() throws IOException, InterruptedException {
    assertEquals(List.of(2, 2, 2),
      List.of(setVersion("v1.2", date), setVersion("1.2.0", "2001-02-31"), setVersion("1.2.0", "2999-01-01")));
    assertEquals(List.of(), changedFiles());
  }
}
