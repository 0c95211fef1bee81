package io.rafty.vertx;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.rafty.vertx.internal.util.Failures;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
          shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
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

  /**
   * The failure itself, or a copy if it is not safe to log. The copy has short texts without invisible characters, and
   * only the first 16 of the failure, its causes and their suppressed exceptions, each once.
   */
  public static Throwable of(Throwable failure) {
    Copier copier = new Copier();
    Throwable copy = copier.copy(failure);
    return copier.differs ? copy : failure;
  }

  private static final class Copier {

    private final Set<Throwable> copied = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean differs;

    private Throwable copy(Throwable failure) {
      copied.add(failure);
      String text = of(Failures.describe(failure));
      differs |= !text.equals(ExceptionSafeCalls.value(failure::toString, ""))
        || ExceptionSafeCalls.run(failure::getCause).isPresent();
      Throwable cause = Failures.cause(failure);
      Throwable copy = new Shown(text, cause != null && hasRoomFor(cause) ? copy(cause) : null);
      differs |= ExceptionSafeCalls.run(() -> copy.setStackTrace(failure.getStackTrace())).isPresent();
      for (Throwable suppressed : failure.getSuppressed()) {
        if (hasRoomFor(suppressed)) {
          copy.addSuppressed(copy(suppressed));
        }
      }
      return copy;
    }

    private boolean hasRoomFor(Throwable next) {
      boolean hasRoom = copied.size() < Failures.MAX_EXCEPTIONS && !copied.contains(next);
      differs |= !hasRoom;
      return hasRoom;
    }
  }

  private static final class Shown extends Exception {

    private static final long serialVersionUID = 1L;

    private Shown(String text, @Nullable Throwable cause) {
      super(text, cause);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }
}
