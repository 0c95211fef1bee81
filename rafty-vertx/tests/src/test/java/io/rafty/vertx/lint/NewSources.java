package io.rafty.vertx.lint;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Tells the module {@code .mvn/lint} which sources of the project are not exempt from Checkstyle and Error Prone. Maven
 * runs this file as a source-code program, so it may use nothing but the JDK.
 */
final class NewSources {

  static final String LIST = ".mvn/lint/exempt.txt";

  /** Leaves out programs that are resources of tests. */
  private static final Pattern SOURCE = Pattern.compile("((?!src/)[^/]+/)*src/[^/]+/java/.*\\.java");
  /** Folders with build output, whose files come and go while other modules are built, and those of tools. */
  private static final Pattern NOT_OURS = Pattern.compile("((?!src/)[^/]+/)*(target|data|\\.[^/]+)");
  private static final Pattern MAIN = Pattern.compile("([^/]+/)*src/main/java/(?!module-info\\.java).*");

  private final Path project;
  private final List<Exempt> exempt;

  NewSources(Path project) throws IOException {
    this.project = project;
    exempt = Files.readAllLines(project.resolve(LIST)).stream()
      .filter(line -> !line.isBlank() && !line.startsWith("#"))
      .map(line -> List.of(line.split(" +")))
      .map(words -> new Exempt(project.resolve(words.get(0)), words.subList(1, words.size())))
      .toList();
  }

  /** Takes the folders of the project, and for the result. */
  public static void main(String[] args) throws IOException {
    List<String> sources = new NewSources(Path.of(args[0]).toRealPath()).all();
    Properties patterns = new Properties();
    patterns.setProperty("lint.sources", patterns(sources));
    patterns.setProperty("lint.mainSources", patterns(sources.stream().filter(MAIN.asMatchPredicate()).toList()));
    Path result = Path.of(args[1]);
    // The compiler would skip every source whose class file is left from the last run.
    empty(result);
    try (Writer writer = Files.newBufferedWriter(result.resolve("sources.properties"))) {
      patterns.store(writer, "The sources to check");
    }
  }

  /** The sources that are not exempt, relative to the project and with slashes. */
  List<String> all() throws IOException {
    return below(project);
  }

  private List<String> below(Path folder) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String name = project.relativize(file).toString().replace('\\', '/');
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && !NOT_OURS.matcher(name).matches()) {
          found.addAll(below(file));
        } else if (SOURCE.matcher(name).matches() && !isExempt(file)) {
          found.add(name);
        }
      }
    }
    return found;
  }

  int exemptFiles() {
    return exempt.size();
  }

  static String fingerprint(String line) {
    CRC32 crc = new CRC32();
    crc.update(line.strip().getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits(crc.getValue(), 6);
  }

  private boolean isExempt(Path file) throws IOException {
    for (Exempt old : exempt) {
      if (old.path().equals(file) || old.hasMovedTo(file)) {
        return true;
      }
    }
    return false;
  }

  /** To Maven, no pattern at all means every file. */
  private static String patterns(List<String> sources) {
    return sources.isEmpty() ? "none" : String.join(",", sources);
  }

  private static void empty(Path folder) throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private record Exempt(Path path, List<String> fingerprints) {

    /** True if this file has left its place, and the other has its name and a third of its recorded lines. */
    boolean hasMovedTo(Path other) throws IOException {
      if (!path.endsWith(other.getFileName()) || Files.exists(path)) {
        return false;
      }
      Set<String> lines = Files.readAllLines(other).stream().map(NewSources::fingerprint).collect(Collectors.toSet());
      long kept = fingerprints.stream().filter(lines::contains).count();
      return kept > 0 && 3 * kept >= fingerprints.size();
    }
  }
}
