package io.rafty.vertx;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks references to sections of the manual: links with an anchor, and titles that a message or a comment quotes. */
final class ManualSections {

  private static final Pattern HEADING = Pattern.compile("(?m)^=+ (.+)$");
  private static final Pattern ANCHOR = Pattern.compile("\\[\\[([\\w-]+)]]");
  /** An xref, a link in Markdown, or a link from the Javadoc. */
  private static final Pattern LINK =
    Pattern.compile("(?:xref:|src-docs/|\\.\\./)([\\w-]+)\\.(?:adoc|html)(?:#([\\w-]+))?");
  private static final Pattern LINK_WITHIN_PAGE = Pattern.compile("<<(_\\w+)");
  private static final Pattern QUOTED_TITLE =
    Pattern.compile("['\"]([A-Z][^'\"\\\\]+)\\\\?['\"] in the manual|manual's page \"([^\"]+)\"");
  /** A line break within a comment, or between two parts of a Java string. */
  private static final Pattern LINE_BREAK = Pattern.compile("\"\\s*\n\\s*\\+ \"|(\\s*\n\\s*[*#]?\\s*)");

  /** By the name of the page, without its extension. */
  private final Map<String, Set<String>> anchors = new HashMap<>();
  private final Set<String> titles = new HashSet<>();

  ManualSections(List<SourceFile> project) {
    for (SourceFile file : project) {
      if (file.path().endsWith(".adoc")) {
        Set<String> ofPage = anchors.computeIfAbsent(pageOf(file), page -> new HashSet<>());
        ANCHOR.matcher(file.text()).results().forEach(anchor -> ofPage.add(anchor.group(1)));
        HEADING.matcher(file.text()).results().map(heading -> heading.group(1)).forEach(title -> {
          titles.add(title);
          String words = title.toLowerCase(Locale.ROOT).replaceAll("[^\\w .-]", "").replaceAll("[ ._-]+", "_");
          // the anchors of Asciidoctor and of GitHub
          ofPage.addAll(List.of("_" + words, words.replace('_', '-')));
        });
      }
    }
  }

  List<String> brokenReferences(SourceFile file) {
    List<String> broken = new ArrayList<>();
    for (Matcher link = LINK.matcher(file.text()); link.find();) {
      if (!has(link.group(1), link.group(2))) {
        broken.add(file.at(link.start()) + ": the manual has no " + link.group());
      }
    }
    for (Matcher link = LINK_WITHIN_PAGE.matcher(file.text()); link.find();) {
      if (file.path().endsWith(".adoc") && !has(pageOf(file), link.group(1))) {
        broken.add(file.at(link.start()) + ": the page has no " + link.group(1));
      }
    }
    if (file.text().contains("manual")) {
      String text = LINE_BREAK.matcher(file.text()).replaceAll(found -> found.group(1) == null ? "" : " ");
      QUOTED_TITLE.matcher(text).results().map(quote -> quote.group(quote.group(1) == null ? 2 : 1))
        .filter(title -> !titles.contains(title))
        .forEach(title -> broken.add(file.path() + ": the manual has no section '" + title + "'"));
    }
    return broken;
  }

  private boolean has(String page, String anchor) {
    return anchors.containsKey(page) && (anchor == null || anchors.get(page).contains(anchor));
  }

  private static String pageOf(SourceFile file) {
    return file.path().replaceAll(".*/|\\.adoc$", "");
  }
}
