package io.rafty.vertx.input;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Checks the text of files, arguments and variables. Invalid input causes an {@link IllegalArgumentException}. */
public final class WrittenText {

  /** The character that a decoder substitutes for invalid bytes. */
  private static final char REPLACEMENT = 0xfffd;
  private static final char BYTE_ORDER_MARK = 0xfeff;

  private WrittenText() {
  }

  /** Decodes a UTF-8 file, and removes its byte order mark. The exception never quotes the content. */
  public static String ofFile(String name, byte[] content) {
    if (content.length >= 2 && (content[0] == 0 || content[1] == 0 || (content[0] & content[1] & 0xfe) == 0xfe)) {
      throw new IllegalArgumentException("file '" + name + "' is in UTF-16, or not text: save it as UTF-8");
    }
    String text = new String(content, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), content)) {
      throw new IllegalArgumentException("file '" + name + "' is not in UTF-8: save it as UTF-8");
    }
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  /** True if Java has lost characters of an argument, a variable or a path, because the locale does not have them. */
  public static boolean isGarbled(String text) {
    return text.indexOf(REPLACEMENT) >= 0;
  }

  /** Rejects garbled arguments. The message gives only the position, because an argument may be a secret. */
  public static void checkArguments(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      if (isGarbled(arguments.get(i))) {
        throw new IllegalArgumentException(notInLocale("argument " + (i + 1)));
      }
    }
  }

  /** The error message for a value with characters that the charset of the locale cannot represent. */
  public static String notInLocale(String what) {
    return what + " has characters that the charset of the locale, "
      + System.getProperty("sun.jnu.encoding", "unknown") + ", cannot represent: set LC_ALL=C.UTF-8, and write them in"
      + " UTF-8";
  }

  /** The text without the spaces, line ends and byte order marks around it. */
  public static String visible(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && (isSpace(text.charAt(from)) || text.charAt(from) == BYTE_ORDER_MARK)) {
      from++;
    }
    while (from < to && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isSpace(char letter) {
    return Character.isWhitespace(letter) || Character.isSpaceChar(letter);
  }
}
