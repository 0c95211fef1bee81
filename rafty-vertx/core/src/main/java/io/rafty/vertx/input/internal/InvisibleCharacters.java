package io.rafty.vertx.input.internal;

import io.rafty.vertx.Printable;
import io.rafty.vertx.input.WrittenText;

/** Names that look like the intended one, but are another. */
public final class InvisibleCharacters {

  private InvisibleCharacters() {
  }

  /** True if the text begins or ends with a space, or has a character that cannot be seen, such as a line's end. */
  public static boolean isIn(String text) {
    return !WrittenText.visible(text).equals(text) || !Printable.of(text).equals(text);
  }

  /** The cause for a refusal of text for which {@link #isIn} is true. */
  public static String refusal(String what, String text) {
    return what + " '" + Printable.of(text) + "' has a space at its beginning or end, or a character that cannot be"
      + " seen, such as the line end of Windows: remove it";
  }
}
