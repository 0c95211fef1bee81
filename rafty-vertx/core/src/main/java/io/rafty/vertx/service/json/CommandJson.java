package io.rafty.vertx.service.json;

import java.math.BigDecimal;

/** Converts the scalars that a command writes differently from the state, for a tool that has no serializers. */
public final class CommandJson {

  private CommandJson() {
  }

  /** The field name for the key of a map. */
  public static String fieldName(String key) {
    return MapSerializer.escaped(key);
  }

  /** A stored number with all its digits, but without the marker of {@link JsonFractions}. */
  public static String number(String stored) {
    return stored.indexOf('e') < 0 ? stored : new BigDecimal(stored).toString();
  }
}
