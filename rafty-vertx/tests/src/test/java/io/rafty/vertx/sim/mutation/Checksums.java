package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Checksums of the sources that decide whether a planted bug is caught. They cover the lines of each file, but neither
 * line endings nor paths, so all platforms agree on them.
 */
final class Checksums {

  private static final String RESOURCES = "rafty-vertx/tests/src/test/resources/";
  private static final String ROOT_PACKAGE = "io.rafty.vertx.";

  /** The folders that may hold a judge: test code, and the simulator's base. */
  private static final List<String> FOLDERS = Stream.concat(Stream.of("rafty-vertx/testkit/src/main/java"),
    Stream.of("core", "shared", "cluster", "tests").map(module -> "rafty-vertx/" + module + "/src/test/java")).toList();

  private static final Pattern LIST = Pattern.compile(".*\\.sim\\.mutation\\.\\w+Mutations");
  private static final Pattern CLASS_NAME = Pattern.compile("\\b(?:io\\.rafty\\.[a-z.]+)?[A-Z]\\w*");

  private final Path project;
  private final Map<String, Path> classes = new HashMap<>();
  private final Map<String, String> lists = new HashMap<>();

  Checksums(Path project) {
    this.project = project;
    for (String folder : FOLDERS) {
      Path sources = project.resolve(folder);
      files(sources).forEach(file -> classes.put(
        sources.relativize(file).toString().replaceFirst("\\.java$", "").replaceAll("[/\\\\]", "."), file));
    }
    classes.keySet().stream().filter(LIST.asMatchPredicate()).forEach(name -> lists.put(name, read(classes.get(name))));
  }

  /** The checksum of the files that a bug edits, and of the list that declares it. */
  String ofBug(Mutation bug) {
    return of(Stream.concat(Stream.of(lists.get(listOf(bug))),
      bug.files().stream().map(file -> read(SourceFile.ofLibrary(project, file).orElseThrow()))).toList());
  }

  /**
   * The checksum of the scenario files, and of all test code that the lists of these bugs use, directly or not. It
   * leaves out the lists, so that a change of one list does not concern the bugs of the others.
   */
  String ofJudges(List<Mutation> bugs) {
    Stream<String> services = files(project.resolve(RESOURCES + "META-INF/services")).stream()
      .flatMap(file -> read(file).lines());
    Map<String, String> texts = new TreeMap<>();
    usedBy(Stream.concat(bugs.stream().map(this::listOf), services).toList()).stream()
      .filter(name -> !lists.containsKey(name)).forEach(name -> texts.put(name, read(classes.get(name))));
    files(project.resolve(RESOURCES + "scenarios")).stream().filter(file -> !file.endsWith("README.md"))
      .forEach(file -> texts.put(file.getFileName().toString(), read(file)));
    return of(texts.values());
  }

  private String listOf(Mutation bug) {
    return lists.keySet().stream().filter(name -> lists.get(name).contains('"' + bug.name() + '"')).sorted().findFirst()
      .orElseThrow(() -> new IllegalStateException("no class " + ROOT_PACKAGE + "sim.mutation.*Mutations has the name "
        + "of this bug in one string: " + bug.name()));
  }

  private Set<String> usedBy(List<String> users) {
    Set<String> used = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(users);
    while (!open.isEmpty()) {
      String name = open.pop();
      if (classes.containsKey(name) && used.add(name)) {
        String ownPackage = name.substring(0, name.lastIndexOf('.') + 1);
        CLASS_NAME.matcher(SourceFile.of(name + ".java", read(classes.get(name))).code()).results()
          .map(MatchResult::group).distinct()
          .forEach(word -> open.push(word.startsWith(ROOT_PACKAGE) ? word : ownPackage + word));
      }
    }
    return used;
  }

  private static String of(Collection<String> texts) {
    CRC32 crc = new CRC32();
    texts.forEach(text -> crc.update(text.getBytes(StandardCharsets.UTF_8)));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /** Leaves out hidden files, which editors and file managers put beside the sources. */
  private static List<Path> files(Path folder) {
    try (Stream<Path> all = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
      return all.filter(file -> Files.isRegularFile(file) && !file.getFileName().toString().startsWith(".")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return String.join("\n", Files.readAllLines(file)) + "\n";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
