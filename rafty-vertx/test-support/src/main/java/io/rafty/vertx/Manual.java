package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tables of the manual that are generated from the sources. Each stands below a line {@code // generated: NAME}. */
public final class Manual {

  private Manual() {
  }

  /** Fails unless the page has this table. With {@code -Drafty.docs.regenerate=true}, writes it instead. */
  public static void says(String page, String name, String table) throws IOException {
    Path file = SourceFile.root().resolve("src-docs").resolve(page);
    if (Boolean.getBoolean("rafty.docs.regenerate")) {
      write(file, name, table);
    } else {
      assertEquals(table, find(name, Files.readString(file).replace("\r", "")).group(1),
        () -> file + " is out of date: run this test with -Drafty.docs.regenerate=true");
    }
  }

  private static void write(Path file, String name, String table) throws IOException {
    String text = Files.readString(file).replace("\r", "");
    Matcher old = find(name, text);
    Files.writeString(file, text.substring(0, old.start(1)) + table + text.substring(old.end(1)));
  }

  private static Matcher find(String name, String page) {
    Matcher table = Pattern.compile("(?s)// generated: " + name + "\n(.*?\\|===\n.*?\\|===\n)").matcher(page);
    assertTrue(table.find(), () -> "the page has no table below '// generated: " + name + "'");
    return table;
  }
}
