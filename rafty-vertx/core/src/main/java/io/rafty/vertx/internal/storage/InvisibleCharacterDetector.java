package io.rafty.vertx.internal.storage;

import io.rafty.vertx.Printable;
import io.rafty.vertx.input.WrittenText;

/** Detects invisible characters, which make a name look like the intended name although it differs. */
public final class InvisibleCharacterDetector {

  private InvisibleCharacterDetector() {
  }

  /** True if the text starts or ends with a space, or has an invisible character, such as a line break. */
  public static boolean isIn(String text) {
    return !WrittenText.visible(text).equals(text) || !Printable.of(text).equals(text);
  }

  /** The error message for a text for which {@link #isIn} is true. */
  public static String refusal(String what, String text) {
    return what + " '" + Printable.of(text) + "' has a space at its beginning or end, or a character that cannot be"
      + " seen, such as the line end of Windows: remove it";
  }
}
