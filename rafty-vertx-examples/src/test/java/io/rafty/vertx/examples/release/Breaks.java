package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The allowed breaks of what a release has promised. {@code breaks.txt} lists them, and describes its format. */
record Breaks(List<Break> all) {

  private static final Path FILE = Path.of("src/test/resources/breaks.txt");

  /** Allows the lines of a check that begin with {@code start}. The changelog must contain {@code phrase}. */
  record Break(String check, String start, String phrase) {

    @Override
    public String toString() {
      return check + " | " + start + " | " + phrase;
    }
  }

  static Breaks ofProject() throws IOException {
    return parse(Files.readString(FILE));
  }

  static Breaks parse(String text) {
    return new Breaks(text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).map(line -> {
      List<String> parts = Stream.of(line.split(" \\| ")).map(String::strip).toList();
      if (parts.size() != 3 || parts.contains("")) {
        throw new IllegalArgumentException("'" + line + "' is not a break: write CHECK | START | PHRASE in " + FILE);
      }
      return new Break(parts.get(0), parts.get(1), parts.get(2));
    }).toList());
  }

  /** Fails if a check has found a broken promise that is not listed, or has not found one that is listed. */
  void assertExactly(String check, List<String> broken) {
    List<Break> listed = all.stream().filter(each -> each.check().equals(check)).toList();
    List<String> unlisted = broken.stream()
      .filter(line -> listed.stream().noneMatch(each -> line.startsWith(each.start())))
      .map(line -> check + " | " + line).distinct().toList();
    assertTrue(unlisted.isEmpty(), () -> "A release has promised this, and it no longer holds:\n  "
      + String.join("\n  ", unlisted) + "\nRestore it, or put its upgrade step into CHANGELOG.md, and list it in "
      + FILE);
    List<Break> stale = listed.stream()
      .filter(each -> broken.stream().noneMatch(line -> line.startsWith(each.start()))).toList();
    assertTrue(stale.isEmpty(), () -> "These breaks match nothing that is broken. Delete them from " + FILE + ": "
      + stale);
  }

  /** Returns the breaks whose phrase is not in the changelog. The phrase may span a line break there. */
  List<Break> withoutStepIn(String changelog) {
    String text = changelog.replaceAll("\\s+", " ");
    return all.stream().filter(each -> !text.contains(each.phrase())).toList();
  }
}
