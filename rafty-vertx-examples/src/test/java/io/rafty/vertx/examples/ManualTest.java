package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Errors in the manual that Asciidoctor does not find. */
class ManualTest {

  private static final Path MANUAL = Path.of("..", "src-docs");
  private static final String INDEX = "index.adoc";
  private static final String RELEASES = "af37554|2da5714|590f275|fdcaaf6|4a9f3a3|080440d|c534df7|f0f0053|21e0757";

  private static TreeMap<String, String> pages() throws IOException {
    TreeMap<String, String> pages = new TreeMap<>();
    try (Stream<Path> files = Files.list(MANUAL)) {
      for (Path file : files.filter(name -> name.toString().endsWith(".adoc")).toList()) {
        pages.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return pages;
  }

  private static List<MatchResult> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  /** The anchor that Asciidoctor gives to a heading. */
  private static String anchor(String heading) {
    return "_" + heading.toLowerCase().replaceAll("[^a-z0-9_ .-]", "").replaceAll("[ .-]+", "_");
  }

  /** The anchors of a page's headings, as one kind of host derives them, and its explicit anchors. */
  private static List<String> anchors(String page, UnaryOperator<String> anchorOfHeading) {
    return Stream.concat(all("(?m)^=+ (.+)$", page).stream().map(heading -> anchorOfHeading.apply(heading.group(1))),
      all("\\[\\[([\\w-]+)]]", page).stream().map(explicit -> explicit.group(1))).toList();
  }

  private static String anchorOnGitHost(String heading) {
    return anchor(heading).substring(1).replace('_', '-');
  }

  @Test
  void everyPageIsInTheIndexOnce() throws IOException {
    TreeSet<String> expected = new TreeSet<>(pages().keySet());
    expected.remove(INDEX);
    List<String> named = all("xref:([^\\[]+)\\[", pages().get(INDEX)).stream().map(link -> link.group(1)).toList();
    assertEquals(expected, new TreeSet<>(named));
    assertEquals(expected.size(), named.size());
  }

  @Test
  void everyLinkToAnotherPageIsValid() throws IOException {
    TreeMap<String, String> pages = pages();
    pages.forEach((page, text) -> all("xref:([^\\[#]+)(?:#([^\\[]+))?\\[", text).forEach(link -> {
      String target = link.group(1);
      assertTrue(pages.containsKey(target), () -> page + ": there is no page " + target);
      if (link.group(2) != null) {
        List<String> anchors = anchors(pages.get(target), ManualTest::anchor);
        assertTrue(anchors.contains(link.group(2)), () -> page + ": " + link.group(2) + " is none of " + anchors);
      }
    }));
  }

  /** A git host derives other anchors from the headings than the site does. */
  @Test
  void everyLinkFromMarkdownToASectionIsValid() throws IOException {
    TreeMap<String, String> pages = pages();
    for (String file : List.of("README.md", "CHANGELOG.md", ".github/SECURITY.md",
      "rafty-vertx-examples/README.md")) {
      all("src-docs/([\\w-]+\\.adoc)#([^)]+)\\)", Files.readString(Path.of("..", file))).forEach(link -> {
        List<String> anchors = anchors(pages.getOrDefault(link.group(1), ""), ManualTest::anchorOnGitHost);
        assertTrue(anchors.contains(link.group(2)), () -> file + ": " + link.group() + " is none of " + anchors);
      });
    }
  }

  @Test
  void everyImageExistsAndHasADescription() throws IOException {
    pages().forEach((page, text) -> all("image::(\\S+?)\\[(.*)]", text).forEach(image -> {
      assertTrue(Files.exists(MANUAL.resolve(image.group(1))), () -> page + ": there is no " + image.group(1));
      String shows = image.group(2);
      assertTrue(shows.matches("\"[^\"]+\".*|[^,\"]+(,\\d+)?"),
        () -> page + ": put quotation marks around a text with commas: " + shows);
    }));
  }

  @Test
  void noPageNamesAnOldRelease() throws IOException {
    TreeMap<String, String> pages = pages();
    pages.put("README.md", Files.readString(Path.of("..", "README.md")));
    pages.remove("upgrades.adoc");
    pages.computeIfPresent("internals.adoc", (_, text) -> text.replaceFirst("(?s)== Format versions.*?\n== ", ""));
    pages.forEach((page, text) -> assertEquals(List.of(), all(RELEASES, text).stream()
      .map(MatchResult::group).toList(), page + " describes today's product: move this to CHANGELOG.md"));
  }

  @Test
  void everyNamedTestExists() throws IOException {
    TreeSet<String> tests = new TreeSet<>();
    for (String module : List.of("rafty-vertx/core", "rafty-vertx/service", "rafty-vertx/client", "rafty-vertx/shared",
      "rafty-vertx/cluster", "rafty-vertx/ops", "rafty-vertx/testkit", "rafty-vertx/tests", "rafty-vertx/tck",
      "rafty-vertx-examples", "benchmarks")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src"))) {
        files.map(file -> file.getFileName().toString()).filter(name -> name.matches("\\w+(Test|Trial)\\.(java|kt)"))
          .forEach(name -> tests.add(name.substring(0, name.indexOf('.'))));
      }
    }
    TreeMap<String, String> pages = pages();
    for (String readme : List.of("rafty-vertx/tests/README.md", "benchmarks/README.md")) {
      pages.put(readme, Files.readString(Path.of("..", readme)));
    }
    pages.forEach((page, text) -> all("`(\\w+(?:Test|Trial))`", text).forEach(named ->
      assertTrue(tests.contains(named.group(1)), () -> page + ": there is no test " + named.group(1))));
  }
}
