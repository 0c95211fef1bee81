package io.rafty.vertx.examples.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what README, the manual for users and the examples show today, which is what a new release promises. */
final class UserDocs {

  static final Path ROOT = Path.of("..");

  private static final String EXAMPLES = "rafty-vertx-examples/";
  private static final Pattern CODE = Pattern.compile("(?sm)^----$.*?^----$|^```.*?^```|`[^`]+`");
  private static final Pattern LISTING = Pattern.compile("(?m)^(// listing: |link:\\.\\./).*");
  private static final Pattern JAVA_FILE = Pattern.compile("rafty-vertx[\\w/-]+\\.java");
  private static final Pattern WORD = Pattern.compile("\\w+");

  private UserDocs() {
  }

  /**
   * Returns the sources of the examples, the starter and the listings. Of the stacks, it returns only the programs that
   * need no library beyond those of this module.
   */
  static List<Path> programs() throws IOException {
    Set<Path> sources = new TreeSet<>();
    for (String place : List.of("src/main/java", "starter/src", "stacks/gradle/src",
      "stacks/plain/src/stack/Everything.java")) {
      sources.addAll(files(EXAMPLES + place, ".*\\.java"));
    }
    for (Path page : pages()) {
      found(LISTING, Files.readString(page)).flatMap(marker -> found(JAVA_FILE, marker))
        .filter(file -> !file.startsWith(EXAMPLES + "stacks/")).map(ROOT::resolve).forEach(sources::add);
    }
    // a test with listings uses this helper, which is not API
    sources.add(ROOT.resolve("rafty-vertx/test-support/src/main/java/io/rafty/vertx/FreePorts.java"));
    return List.copyOf(sources);
  }

  /** Returns the words that the pages format as code, and the words in the sources of the stacks. */
  static Set<String> words() throws IOException {
    Set<String> words = new TreeSet<>();
    for (Path page : pages()) {
      found(CODE, Files.readString(page)).flatMap(code -> found(WORD, code)).forEach(words::add);
    }
    for (Path source : files(EXAMPLES + "stacks", ".*\\.(java|kt)")) {
      found(WORD, Files.readString(source)).forEach(words::add);
    }
    return words;
  }

  private static List<Path> pages() throws IOException {
    return Stream.concat(Stream.of(ROOT.resolve("README.md"), ROOT.resolve(EXAMPLES + "README.md")),
      files("src-docs", "(?!architecture|contributing|internals).*\\.adoc").stream()).toList();
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }

  private static List<Path> files(String place, String name) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(place))) {
      return files.filter(file -> file.getFileName().toString().matches(name)).toList();
    }
  }
}
