package io.rafty.vertx.internal.util;

import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads exceptions of any origin within bounds. Their causes may form a cycle, their texts may quote a whole request,
 * and their methods may throw.
 */
public final class Failures {

  /** The most exceptions that are examined or logged for one failure, including the failure itself. */
  public static final int MAX_EXCEPTIONS = 16;

  /** The length of the longest text that is logged or sent unchanged. Escaping can make it six times as long. */
  public static final int MAX_TEXT_CHARS = 4_000;

  private static final int KEPT_AT_START = 2_900;
  /** The end of a long text is kept too, because a message ends with its advice. */
  private static final int KEPT_AT_END = 1_000;

  private Failures() {
  }

  /** The failure and its causes, the outermost first. Empty for null. */
  public static Stream<Throwable> causes(@Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Failures::cause).limit(MAX_EXCEPTIONS);
  }

  /** The direct cause of a failure; null if it has none, or fails to return it. */
  public static @Nullable Throwable cause(Throwable failure) {
    try {
      return failure.getCause();
    } catch (Throwable thrown) {
      return null;
    }
  }

  /** The class and the shortened message of a failure, or only its class if it fails to describe itself. */
  public static String describe(Throwable failure) {
    return shorten(ExceptionSafeCalls.value(failure::toString, failure.getClass().getName()));
  }

  /** The shortened message of a failure, or its class if it has no message or fails to return one. */
  public static String message(Throwable failure) {
    return shorten(ExceptionSafeCalls.value(failure::getMessage, failure.getClass().getName()));
  }

  /** The text, without its middle if it is longer than {@link #MAX_TEXT_CHARS}. Call this before escaping a text. */
  public static String shorten(String text) {
    if (text.length() <= MAX_TEXT_CHARS) {
      return text;
    }
    int from = characterStart(text, KEPT_AT_START);
    int to = characterStart(text, text.length() - KEPT_AT_END);
    return text.substring(0, from) + " [" + (to - from) + " characters omitted] " + text.substring(to);
  }

  private static int characterStart(String text, int index) {
    return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
  }
}
