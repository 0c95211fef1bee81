package io.rafty.vertx;

import java.util.Locale;

/**
 * Makes text from elsewhere, such as names, addresses and error messages, safe for logs, messages and terminals.
 * Characters that would move the cursor, end the line, change the writing direction or be invisible are written as
 * {@code \}{@code u001b}.
 */
public final class Printable {

  private static final int NON_JOINER = 0x200c;
  private static final int JOINER = 0x200d;

  private Printable() {
  }

  /** The text, with invisible characters escaped. */
  public static String of(String text) {
    return escape(text, false);
  }

  /**
   * As {@link #of(String)}, for a message to an application's users. It keeps the joiners U+200C and U+200D, which
   * Persian, Indic scripts and emoji need.
   */
  public static String withJoiners(String text) {
    return escape(text, true);
  }

  private static String escape(String text, boolean keepJoiners) {
    if (text.chars().allMatch(letter -> letter >= ' ' && letter < 0x7f)) {
      return text;
    }
    StringBuilder shown = new StringBuilder();
    text.codePoints().forEach(letter -> {
      if (isSeen(letter) || keepJoiners && (letter == NON_JOINER || letter == JOINER)) {
        shown.appendCodePoint(letter);
      } else {
        for (char unit : Character.toChars(letter)) {
          shown.append(String.format(Locale.ROOT, "\\u%04x", (int) unit));
        }
      }
    });
    return shown.toString();
  }

  /** The beginning of the text, with at most so many characters after the invisible characters are escaped. */
  public static String prefix(String text, int maxChars) {
    int end = Math.min(text.length(), maxChars);
    while (of(text.substring(0, end)).length() > maxChars) {
      end /= 2;
    }
    return of(text.substring(0, end));
  }

  private static boolean isSeen(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR,
        Character.SURROGATE, Character.UNASSIGNED -> false;
      default -> true;
    };
  }

  /** The failure itself, or an equivalent one if its message or that of a cause contains invisible characters. */
  public static Throwable of(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (!of(each.toString()).equals(each.toString())) {
        return new Shown(failure);
      }
    }
    return failure;
  }

  private static final class Shown extends Exception {

    private static final long serialVersionUID = 1L;

    private Shown(Throwable failure) {
      super(of(failure.toString()), failure.getCause() == null ? null : new Shown(failure.getCause()));
      setStackTrace(failure.getStackTrace());
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }
}
