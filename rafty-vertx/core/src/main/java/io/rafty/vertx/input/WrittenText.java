package io.rafty.vertx.input;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Checks the text of files, arguments and variables. Invalid input causes an {@link IllegalArgumentException}. */
public final class WrittenText {

  /** The character that a decoder substitutes for invalid bytes. */
  private static final char REPLACEMENT = 0xfffd;
  private static final char BYTE_ORDER_MARK = 0xfeff;

  private WrittenText() {
  }

  /**
   * Decodes a file strictly as UTF-8, and removes its byte order mark. It also rejects NUL characters, because ASCII
   * text in UTF-16 is valid UTF-8 with a NUL beside each letter. The exception never quotes the content.
   */
  public static String ofFile(String name, byte[] content) {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("file '" + name + "' is not in UTF-8: save it as UTF-8", e);
    }
    if (text.indexOf(0) >= 0) {
      throw new IllegalArgumentException("file '" + name + "' has the control character NUL: save it as UTF-8 text");
    }
    return text.replaceFirst("^" + BYTE_ORDER_MARK + "+", "");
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
