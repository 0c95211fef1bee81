package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.io.NumberOutput;
import java.math.BigDecimal;

/**
 * Reads and writes the numbers with a fractional part in a {@code JsonObject} or {@code JsonArray} of
 * {@code Service.create}. Such a number is read as a {@code Double}, as in Vert.x, unless that would lose digits or the
 * scale of a {@code BigDecimal} such as 19.90.
 *
 * <p>Earlier releases read 19.90 as the double 19.9, and their log entries and snapshots keep that meaning. The state
 * therefore stores such a decimal with a lower-case exponent, as {@code 19.90e0}. Earlier releases never wrote that
 * form, but they can read it.
 */
final class JsonFractions {

  private JsonFractions() {
  }

  /** True if the decimal keeps its numerical value when it is converted to a double and printed again. */
  static boolean fitsDouble(BigDecimal value) {
    return Double.isFinite(rounded(value)) && new BigDecimal(doubleText(value)).compareTo(value) == 0;
  }

  private static String doubleText(BigDecimal value) {
    return NumberOutput.toString(rounded(value), true);
  }

  private static double rounded(BigDecimal value) {
    return Double.parseDouble(value.toString());
  }

  /**
   * Returns the JSON text of a decimal. In the state, a decimal that a reader would mistake for a double is marked with
   * a lower-case exponent.
   */
  static String text(BigDecimal value, TypeSerializer.Rules rules) {
    String text = value.toString();
    if (rules.use() != TypeSerializer.Use.STATE || value.scale() == 0 || text.equals(doubleText(value))
      || !fitsDouble(value)) {
      return text;
    } else if (rules.view() == TypeSerializer.View.DIGEST) {
      return doubleText(value);
    }
    return text.indexOf('E') < 0 ? text + "e0" : text.replace('E', 'e');
  }

  /**
   * True if the text stands for a {@code BigDecimal} whose scale a double would lose. This is never the case in a
   * request body.
   */
  static boolean isDecimal(String text, BigDecimal value, TypeSerializer.Rules rules) {
    if (rules.use() == TypeSerializer.Use.STATE) {
      return text.indexOf('e') >= 0;
    }
    return rules.view() != TypeSerializer.View.HTTP && text.equals(value.toString()) && !text.equals(doubleText(value));
  }
}
