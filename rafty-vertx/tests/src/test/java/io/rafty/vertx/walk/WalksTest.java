package io.rafty.vertx.walk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.SourceFile;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual's walks name exactly the files of the node and the protocol in which code runs. */
class WalksTest {

  private static final Pattern FILE = Pattern.compile("(?<=`)[A-Z]\\w+(?=`)");

  private static String section(String page, String title) {
    return page.split("\n=== " + title + "\n")[1].split("\n==")[0];
  }

  private static Set<String> named(String text) {
    return FILE.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void eachWalkAddsItsOwnFilesToThoseOfEveryTurn() throws Exception {
    String page = Files.readString(SourceFile.root().resolve("src-docs/internals.adoc")).replace("\r", "");
    Coverage.ofWalks().forEach((walk, files) -> {
      Set<String> run = files.stream().filter(file -> file.matches("(node|protocol|quorum)/.*"))
        .map(file -> file.substring(file.lastIndexOf('/') + 1)).collect(Collectors.toCollection(TreeSet::new));
      String own = section(page, "A " + walk);
      String before = walk.equals("join") ? section(page, "A command") : "";
      assertEquals(run, named(section(page, "Every turn") + before + own), walk);
      assertEquals(run.size() + " files", own.strip().split("\\.")[0], walk);
    });
  }
}
