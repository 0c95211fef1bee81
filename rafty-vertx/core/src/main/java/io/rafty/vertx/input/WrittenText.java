package io.rafty.vertx.input;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Text in files, arguments and variables. Each refusal is an {@link IllegalArgumentException}. */
public final class WrittenText {

  /** What a decoder makes of bytes that its charset does not have. */
  private static final char REPLACEMENT = 0xfffd;
  private static final char BYTE_ORDER_MARK = 0xfeff;

  private WrittenText() {
  }

  /** The content of a file in UTF-8, without a byte order mark. A refusal never quotes the content. */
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

  /** Refuses arguments that are garbled. They are named by their position, since one may be a secret. */
  public static void checkArguments(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      if (isGarbled(arguments.get(i))) {
        throw new IllegalArgumentException(notInLocale("argument " + (i + 1)));
      }
    }
  }

  /** The cause for a refusal of something that has characters which the locale does not have. */
  public static String notInLocale(String what) {
    return what + " has characters that the charset of the locale, "
      + System.getProperty("sun.jnu.encoding", "unknown") + ", does not have: set LC_ALL=C.UTF-8, and write them in"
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
