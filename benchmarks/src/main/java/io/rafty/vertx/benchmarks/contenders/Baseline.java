package io.rafty.vertx.benchmarks.contenders;

import io.rafty.vertx.RaftNode;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;

/**
 * Another commit of rafty-vertx, whose library runs under this harness.
 *
 * @param folder a checkout that has been built, as a real path
 */
public record Baseline(Path folder) {

  public static final String NAME = "baseline";

  /** Appended to the name of a subject, this names the same subject running on the baseline's library. */
  public static final String SUFFIX = " of the " + NAME;

  /** The system property that tells a child process from which folder its library must be loaded. */
  private static final String EXPECTED = "rafty.benchmarks.library";

  /** The jars of the library, and of Vert.x in the version that it was built with. */
  public Path jars() {
    return folder.resolve(Path.of("benchmarks", "target", "lib"));
  }

  /** Returns a subject whose JVM has the baseline's {@link #jars()} first on its class path. */
  public Subject subject(String name) {
    return Subject.of(name).with(List.of("-D" + EXPECTED + "=" + jars(), "-cp",
      jars() + File.separator + "*" + File.pathSeparator + System.getProperty("java.class.path")));
  }

  /** Returns a sentence about the baseline for the report. */
  public String note() {
    ProcessBuilder git = new ProcessBuilder("git", "--git-dir=.git", "describe", "--always", "--dirty", "--abbrev=8",
      "--exclude=*").directory(folder.toFile());
    try (BufferedReader said = git.start().inputReader()) {
      return said.lines().findFirst().map(commit -> "The baseline is commit " + commit + ".")
        .orElse("The baseline is not a checkout of git, so its commit is unknown.");
    } catch (IOException e) {
      return "The baseline's commit is unknown, because git is not on the PATH.";
    }
  }

  /**
   * Called in a child process before it measures anything.
   *
   * @throws IllegalStateException if the subject should run on the baseline's library, but another library was loaded
   */
  public static void checkLoaded(String subject) throws URISyntaxException {
    Path loaded = Path.of(RaftNode.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String expected = System.getProperty(EXPECTED, "the folder that baseline= names");
    if (subject.endsWith(NAME) && !loaded.startsWith(expected)) {
      throw new IllegalStateException("the baseline runs " + loaded + " instead of the library in " + expected
        + "; run ./mvnw -Pbenchmarks -DskipTests package in its checkout");
    }
  }
}
