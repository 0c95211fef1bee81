package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Bytes that an earlier version has written, in a file of the tests: each name on a line of its own, then its bytes in
 * hexadecimal, with <code>[n]</code> for n zeros. These files never change. If you change a format, raise its number,
 * add a file, and keep the code that reads the old one. With {@code -Drafty.golden.record=true}, a file that does not
 * exist yet is written; one that exists is checked as always.
 */
public final class Golden implements AutoCloseable {

  private static final String RECORD = "rafty.golden.record";
  private static final int BYTES_PER_LINE = 50;
  private static final int ZEROS = 8;
  private static final int AROUND = 12;

  private final Path file;
  private final boolean recording;
  private final Map<String, Buffer> entries = new LinkedHashMap<>();
  private final Set<String> checked = new HashSet<>();

  private Golden(Path file, boolean recording) {
    this.file = file;
    this.recording = recording;
  }

  /** Opens the file with that name. */
  public static Golden open(String name) throws IOException {
    return open(path("formats/" + name), Boolean.getBoolean(RECORD));
  }

  /** The pinned files of all modules are in one folder, with their checksums. */
  public static Path path(String name) {
    return SourceFile.root().resolve("rafty-vertx/tests/src/test/resources").resolve(name);
  }

  static Golden open(Path file, boolean mayRecord) throws IOException {
    Golden golden = new Golden(file, Files.notExists(file));
    if (!golden.recording) {
      golden.read();
    } else if (!mayRecord) {
      fail(file + " does not exist. If its format is new, write it with -D" + RECORD + "=true");
    }
    return golden;
  }

  private void read() throws IOException {
    Buffer current = Buffer.buffer();
    for (String line : Files.readAllLines(file)) {
      if (!line.startsWith(" ")) {
        current = Buffer.buffer();
        entries.put(line, current);
      } else {
        append(current, line.trim());
      }
    }
  }

  private static void append(Buffer to, String line) {
    for (String token : line.split(" ")) {
      to.appendBytes(token.startsWith("[") ? new byte[Integer.parseInt(token.substring(1, token.length() - 1))]
        : HexFormat.of().parseHex(token));
    }
  }

  /** All entries of the file, by name. */
  public Map<String, Buffer> all() {
    return Map.copyOf(entries);
  }

  /** Returns the bytes under that name, for the current code to read. Fails if the current code writes other bytes. */
  public Buffer check(String name, Buffer current) {
    checked.add(name);
    if (recording) {
      entries.put(name, current);
    }
    Buffer before = entries.get(name);
    if (before == null) {
      return fail(file + " has no entry '" + name + "': was something added to the format without a new number?");
    }
    if (!before.equals(current)) {
      fail("'" + name + "' is no longer written as in " + file + ". " + difference(before, current) + ". If this is"
        + " intended, give the format a new number, keep this file and the code that reads it, and add another");
    }
    return before;
  }

  private static String difference(Buffer before, Buffer current) {
    int at = 0;
    while (at < Math.min(before.length(), current.length()) && before.getByte(at) == current.getByte(at)) {
      at++;
    }
    return "From offset " + at + " on there were " + around(before, at) + " (of " + before.length() + " bytes), now "
      + around(current, at) + " (of " + current.length() + ")";
  }

  private static String around(Buffer bytes, int at) {
    return HexFormat.ofDelimiter(" ").formatHex(bytes.getBytes(at, Math.min(bytes.length(), at + AROUND)));
  }

  /** Fails if an entry of the file was not checked. */
  @Override
  public void close() throws IOException {
    if (recording) {
      StringBuilder text = new StringBuilder();
      entries.forEach((name, bytes) -> text.append(name).append('\n').append(lines(bytes)));
      Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
    }
    assertEquals(entries.keySet(), checked, "entries of " + file + ", and those checked");
  }

  private static String lines(Buffer bytes) {
    StringBuilder text = new StringBuilder();
    int at = 0;
    while (at < bytes.length()) {
      int zeros = zeros(bytes, at, bytes.length());
      if (zeros >= ZEROS) {
        text.append("  [").append(zeros).append("]\n");
        at += zeros;
        continue;
      }
      int end = at;
      while (end < Math.min(bytes.length(), at + BYTES_PER_LINE) && zeros(bytes, end, end + ZEROS) < ZEROS) {
        end++;
      }
      text.append("  ").append(HexFormat.of().formatHex(bytes.getBytes(at, end))).append('\n');
      at = end;
    }
    return text.toString();
  }

  private static int zeros(Buffer bytes, int from, int to) {
    int at = from;
    while (at < Math.min(to, bytes.length()) && bytes.getByte(at) == 0) {
      at++;
    }
    return at - from;
  }
}
