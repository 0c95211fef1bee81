package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** No message and no page advises to destroy data: whoever obeys it on every server would lose everything. */
class SafeAdviceTest {

  private static final Pattern DESTROYS = Pattern.compile("(?i)(?<!\\b(?:an|is|are|was|not|never|be|with|and its) )"
    + "\\b(?:empty|delete|wipe|erase) (?:only )?(?:the|its|their|both|this|that|all|your|each|every)\\b"
    + "(?: [\\w'-]+){0,3}? (?:folders?|director(?:y|ies)|files|volumes?|disks?)\\b");
  private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\n]|\\\\.)*+\"");

  /** The literals of a source file, joined where they are concatenated; or all of a page. */
  private static String words(SourceFile file) {
    if (!file.isJava()) {
      return file.text().replaceAll("\\s+", " ");
    }
    return String.join("\n", LITERAL.matcher(file.text().replaceAll("\"\\s*\\+\\s*\"", "")).results()
      .map(MatchResult::group).toList());
  }

  @Test
  void nothingAdvisesToEmptyOrDeleteAFolder() {
    assertEquals(List.of(), SourceFile.ofProject().stream()
      .filter(file -> file.isLibrary() || file.path().matches(".*\\.(adoc|md|ya?ml)"))
      .flatMap(file -> DESTROYS.matcher(words(file)).results().map(advice -> file.path() + ": " + advice.group()))
      .toList());
  }

  @Test
  void suchAdviceIsFoundAcrossLines() {
    assertTrue(DESTROYS.matcher(words(SourceFile.of("A.java", "\"so empty the\"\n + \" data folder\""))).find());
    assertTrue(DESTROYS.matcher(words(SourceFile.of("a.adoc", "Delete its\nsnapshot files."))).find());
    assertFalse(DESTROYS.matcher(words(SourceFile.of("a.adoc", "Never delete the files."))).find());
  }
}
