package io.rafty.vertx.internal.options;

/** Checks the values of options. The message of a failure has the name, the value, and the allowed values. */
public final class OptionBounds {

  private OptionBounds() {
  }

  /** Throws {@link IllegalArgumentException} unless {@code min <= value <= max}. */
  public static void range(String name, long value, long min, long max) {
    require(value >= min && value <= max, name, value, min + " to " + max);
  }

  /** Throws {@link IllegalArgumentException} if the condition is false. */
  public static void require(boolean holds, String name, Object value, String allowed) {
    if (!holds) {
      throw new IllegalArgumentException("option '" + name + "' is " + value + "; allowed: " + allowed);
    }
  }
}
