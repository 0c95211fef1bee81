package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A git host follows no {@code include::}, so listings stand in the pages, below a line {@code // listing: PATH#TAG}.
 * This keeps them equal to their sources, and rewrites them with {@code -Drafty.docs.regenerate=true}.
 *
 * <p>The block below that line gets the lines between the comments with {@code tag::TAG[]} and {@code end::TAG[]} in
 * that file. The path starts at the project root. Separate several tags with commas, and several files with spaces.
 *
 * <p>For a long listing, put {@code link:../PATH#TAG[Title]} on a line of its own. The site shows the code in place,
 * and a git host shows a link.
 */
class ListingsTest {

  private static final Path ROOT = Path.of("..");
  private static final Pattern MARKER = Pattern.compile("(?m)^// listing:");
  private static final Pattern LISTING =
    Pattern.compile("(?m)^(// listing: (.+)\n(?:[.\\[].*\n)*----\n)(?s:.*?)^----$");
  /** A long listing is a link on a line of its own, which the site replaces by the text. */
  private static final Pattern LINK = Pattern.compile("(?m)^link:\\.\\./(\\S+?)\\[.*]$");
  private static final Pattern TAG = Pattern.compile("\\b(tag|end)::(\\S+)\\[]");

  @TempDir
  private Path folder;

  @Test
  void everyListingIsEqualToItsSource() throws IOException {
    for (Path page : pages()) {
      String expected = renewed(ROOT, read(page));
      if (Boolean.getBoolean("rafty.docs.regenerate") && !expected.equals(read(page))) {
        Files.writeString(page, expected);
      }
      assertEquals(expected, read(page), page + " is out of date: run ListingsTest with -Drafty.docs.regenerate=true");
    }
  }

  @Test
  void everyLinkToALongListingLeadsToIt() throws IOException {
    for (Path page : pages()) {
      LINK.matcher(read(page)).results().forEach(link -> assertFalse(text(ROOT, link.group(1)).isBlank()));
    }
  }

  /** Only the benchmark tables may use {@code include::}, which a git host shows as a link. */
  @Test
  void noPageIncludesCode() throws IOException {
    for (Path page : pages()) {
      assertEquals(List.of(), read(page).lines().filter(line -> line.matches("include::(?!_).*")).toList(),
        page + ": put '// listing: PATH#TAG' above the block, as Contributing describes");
    }
  }

  @Test
  void aListingGetsItsPartsWithoutMarginAndTags() throws IOException {
    Files.writeString(folder.resolve("A.java"), """
      class A {
        // tag::one[]
        void a() {
          // tag::two[]
          b("$1");
          // end::two[]
        }
        // end::one[]
      }
      """);
    String head = "// listing: A.java#one,two\n[source,java]\n----\n";

    assertEquals(head + "void a() {\n  b(\"$1\");\n}\n\nb(\"$1\");\n----\n", renewed(folder, head + "old\n----\n"));
    assertThrows(IllegalArgumentException.class, () -> renewed(folder, "// listing: A.java#three\n----\n----\n"));
    assertThrows(AssertionError.class, () -> renewed(folder, "// listing: A.java#one\n\nNo block follows.\n"));
  }

  private static String renewed(Path root, String page) {
    assertEquals(MARKER.matcher(page).results().count(), LISTING.matcher(page).results().count(),
      () -> page.lines().findFirst().orElseThrow() + ": a block must follow each '// listing:' at once");
    return LISTING.matcher(page).replaceAll(listing -> Matcher.quoteReplacement(listing.group(1)
      + Stream.of(listing.group(2).split(" +")).map(source -> text(root, source)).collect(Collectors.joining("\n"))
      + "----"));
  }

  /** Returns the text of a listing. The source has the form {@code PATH}, {@code PATH#TAG} or {@code PATH#TAG,TAG}. */
  private static String text(Path root, String source) {
    String[] pathAndTags = source.split("#");
    String file = read(root.resolve(pathAndTags[0]));
    return pathAndTags.length == 1 ? file
      : Stream.of(pathAndTags[1].split(",")).map(tag -> tagged(file, tag, source)).collect(Collectors.joining("\n"));
  }

  private static String tagged(String file, String tag, String source) {
    List<String> lines = new ArrayList<>();
    boolean inside = false;
    for (String line : file.lines().toList()) {
      Matcher mark = TAG.matcher(line);
      if (mark.find()) {
        inside = mark.group(2).equals(tag) ? mark.group(1).equals("tag") : inside;
      } else if (inside) {
        lines.add(line);
      }
    }
    if (lines.isEmpty()) {
      throw new IllegalArgumentException(source + ": the file has no line below tag::" + tag + "[]");
    }
    return String.join("\n", lines).stripTrailing().stripIndent() + "\n";
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.list(ROOT.resolve("src-docs"))) {
      return files.filter(file -> file.toString().endsWith(".adoc")).sorted().toList();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file).replace("\r", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
