package io.rafty.vertx.service.internal.json;

import java.math.BigDecimal;

/**
 * Converts the map keys and numbers whose JSON in a command differs from their JSON in the state. The dump tool needs
 * this class, because that tool has no serializers.
 */
public final class CommandJson {

  private CommandJson() {
  }

  /** Returns the JSON field name under which a command stores this map key. */
  public static String fieldName(String key) {
    return MapSerializer.escaped(key);
  }

  /**
   * Converts a stored number to its form in a command. All digits are kept, but the lower-case exponent with which
   * {@link JsonFractions} marks a decimal is replaced by the standard notation.
   */
  public static String number(String stored) {
    return stored.indexOf('e') < 0 ? stored : new BigDecimal(stored).toString();
  }
}
