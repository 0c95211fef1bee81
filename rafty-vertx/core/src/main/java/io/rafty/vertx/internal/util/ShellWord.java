package io.rafty.vertx.internal.util;

/** Quotes ids, names and paths in the shell commands that messages advise, because people paste those commands. */
public final class ShellWord {

  private ShellWord() {
  }

  /** The text of the value as one literal word of a POSIX shell. */
  public static String of(Object value) {
    String text = value.toString();
    return text.matches("[\\w/.][\\w/.:@%+=,-]*") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** The same for the last word of a command, which must not be mistaken for an option. */
  public static String operand(Object value) {
    return (value.toString().startsWith("-") ? "-- " : "") + of(value);
  }
}
