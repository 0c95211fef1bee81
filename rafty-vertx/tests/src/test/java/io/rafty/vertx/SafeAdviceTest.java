package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that no message and no page advises destroying data. An operator who followed such advice on every server
 * would lose everything.
 */
@Tag("full")
class SafeAdviceTest {

  private static final Pattern DESTROYS = Pattern.compile("(?i)(?<!\\b(?:an|is|are|was|not|never|be|with|and its) )"
    + "\\b(?:empty|delete|wipe|erase) (?:only )?(?:the|its|their|both|this|that|all|your|each|every)\\b"
    + "(?: [\\w'-]+){0,3}? (?:folders?|director(?:y|ies)|files|volumes?|disks?)\\b");
  /** A command or an option that is followed by a value other than a constant or a {@code ShellWord}. */
  private static final Pattern UNQUOTED = Pattern.compile("(?:\\b(?:rafty|chmod|chown|mv|cp|curl|kubectl) [a-z0-9-]+"
    + "|[ '\"]--[a-z-]+)[ =](?:%s|\"\\s*\\+\\s*+(?!ShellWord|[A-Z_]+\\b|[^;]{0,60}-> ShellWord)\\S+)");
  private static final Pattern TEXT = Pattern.compile("[\\s -~]{12,}");

  private static Stream<String> advice(Object file, String text) {
    return DESTROYS.matcher(text.replaceAll("\\s+", " ")).results().map(advice -> file + ": " + advice.group());
  }

  /** The compiler has joined concatenated literals, so a class file has each message in one piece. */
  @Test
  void noMessageAdvisesToEmptyOrDeleteAFolder() throws IOException {
    List<String> found = new ArrayList<>();
    for (String module : SourceFile.MODULES) {
      try (Stream<Path> files = Files.walk(SourceFile.root().resolve("rafty-vertx/" + module + "/target/classes"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          advice(file, texts(Files.readString(file, StandardCharsets.ISO_8859_1))).forEach(found::add);
        }
      }
    }
    assertEquals(List.of(), found);
  }

  /**
   * Extracts the texts of a class file. The length byte before a text may look like a letter, so each text is returned
   * twice: with and without its first character.
   */
  private static String texts(String bytes) {
    return TEXT.matcher(bytes).results().map(MatchResult::group).filter(text -> text.contains(" "))
      .map(text -> text + " | " + text.substring(1)).collect(Collectors.joining(" | "));
  }

  private static Stream<String> unquoted(Object file, String source) {
    return UNQUOTED.matcher(source.replaceAll("\"\\s*\\+\\s*\"", "")).results()
      .map(found -> file + ": " + found.group());
  }

  @Test
  void valuesInAdvisedCommandsAreQuoted() {
    assertEquals(List.of(), SourceFile.ofProject().stream().filter(file -> file.isLibrary() && file.isJava())
      .flatMap(file -> unquoted(file.path(), file.text())).toList());
    for (String source : List.of("\"run rafty\"\n + \" repair \" + id", "\"--group \" + name", "\"rafty repair %s\"",
      "\"chmod 600 \" + file")) {
      assertEquals(1, unquoted("A.java", source).count(), source);
    }
  }

  @Test
  void noPageAdvisesToEmptyOrDeleteAFolder() {
    assertEquals(List.of(), SourceFile.ofProject().stream().filter(file -> file.path().matches(".*\\.(adoc|md|ya?ml)"))
      .flatMap(file -> advice(file.path(), file.text())).toList());
  }

  @Test
  void adviceToDeleteAFolderIsFound() {
    assertEquals(1, advice("A.class", texts("\1\0AEmpty the data folder\1")).count());
    assertEquals(1, advice("a.adoc", "Delete its\nsnapshot files.").count());
    assertEquals(0, advice("a.adoc", "Never delete the files.").count());
  }
}
