package io.rafty.vertx.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewSourcesTest {

  private static final String OLD = "core/src/main/java/node/Timing.java";
  private static final String TEXT = """
    final class Timing {
      long election;
      long heartbeat;
    }
    """;

  @TempDir
  Path project;

  @BeforeEach
  void oneFileIsExempt() throws IOException {
    write(OLD, TEXT);
    write(NewSources.LIST, "# a comment\n" + OLD + " "
      + TEXT.lines().limit(3).map(NewSources::fingerprint).collect(Collectors.joining(" ")));
  }

  @Test
  void anExemptFileStaysExemptWhateverItBecomes() throws IOException {
    write(OLD, "record Timing() { }");

    assertEquals(List.of(), checked());
  }

  @Test
  void anExemptFileStaysExemptWhenItMovesToAnotherModuleAndChanges() throws IOException {
    Files.delete(project.resolve(OLD));
    write("cluster/src/test/java/group/Timing.java", TEXT.replace("final class", "public final class"));

    assertEquals(List.of(), checked());
  }

  @Test
  void aCopyOfAnExemptFileIsChecked() throws IOException {
    write("core/src/main/java/log/Timing.java", TEXT);

    assertEquals(List.of("core/src/main/java/log/Timing.java"), checked());
  }

  @Test
  void aFileThatOnlyHasTheNameOfADeletedOneIsChecked() throws IOException {
    Files.delete(project.resolve(OLD));
    write("core/src/main/java/log/Timing.java", "record Timing(long flush) { }");

    assertEquals(List.of("core/src/main/java/log/Timing.java"), checked());
  }

  @Test
  void testsAndTrialsAreCheckedButNeitherResourcesNorBuildOutput() throws IOException {
    for (String folder : List.of("src/test/java", "src/trials/java", "starter/src/main/java", "src/test/resources",
      "src/test/resources/old/src/main/java", "target/copy/src/main/java")) {
      write("core/" + folder + "/A.java", "class A { }");
    }

    assertEquals(List.of("core/src/test/java/A.java", "core/src/trials/java/A.java",
      "core/starter/src/main/java/A.java"), checked());
  }

  @Test
  void aPackageMayHaveTheNameOfAFolderWithBuildOutput() throws IOException {
    write("core/src/main/java/data/A.java", "class A { }");

    assertEquals(List.of("core/src/main/java/data/A.java"), checked());
  }

  @Test
  void mavenLearnsWhichOfTheSourcesAreMainSources() throws IOException {
    write("core/src/test/java/ATest.java", "class ATest { }");
    assertEquals(Map.of("lint.sources", "core/src/test/java/ATest.java", "lint.mainSources", "none"), toldToMaven());

    write("core/src/main/java/A.java", "class A { }");
    write("core/target/lint/classes/A.class", "of the last run");
    assertEquals(Map.of("lint.sources", "core/src/main/java/A.java,core/src/test/java/ATest.java",
      "lint.mainSources", "core/src/main/java/A.java"), toldToMaven());
    assertFalse(Files.exists(project.resolve("core/target/lint/classes/A.class")));
  }

  @Test
  void theListOfTheProjectDoesNotGrow() throws IOException {
    int files = new NewSources(SourceFile.root()).exemptFiles();

    assertTrue(files <= 1163, NewSources.LIST + " names " + files + " files, more than release 2da5714d has: "
      + "take the new ones out, and correct what the checks find in them");
  }

  private List<String> checked() throws IOException {
    return new NewSources(project).all();
  }

  private Properties toldToMaven() throws IOException {
    Path result = project.resolve("core/target/lint");
    NewSources.main(new String[] {project.toString(), result.toString()});
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(result.resolve("sources.properties"))) {
      properties.load(reader);
    }
    return properties;
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(project.resolve(name).getParent());
    Files.writeString(project.resolve(name), text);
  }
}
