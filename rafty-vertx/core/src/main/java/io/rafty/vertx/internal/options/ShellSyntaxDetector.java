package io.rafty.vertx.internal.options;

import java.util.regex.Pattern;

/** Detects shell syntax, such as variables and comments, that an env file or a pod spec has left unexpanded. */
public final class ShellSyntaxDetector {

  /**
   * Matches a shell variable, but neither the name of a nested class, such as {@code Shop$Orders}, nor percent escapes.
   */
  private static final Pattern VARIABLE = Pattern.compile(
    "^\\$\\w|\\$[{(]\\w|(?<!\\p{Alnum})\\$[A-Za-z_]|\\$[A-Z_][A-Z_\\d]*\\b|%(?!\\p{XDigit}{2}%\\p{XDigit}{2})\\w+%");

  private ShellSyntaxDetector() {
  }

  /** True if the text has a variable or a comment. A number such as {@code #2} is not a comment. */
  public static boolean isIn(String text) {
    return hasVariable(text) || text.matches("(?s).*\\s#(?!\\d).*");
  }

  /** True if the text has a variable, as a shell, Kubernetes or Windows writes it. */
  public static boolean hasVariable(String text) {
    return VARIABLE.matcher(text).find();
  }
}
