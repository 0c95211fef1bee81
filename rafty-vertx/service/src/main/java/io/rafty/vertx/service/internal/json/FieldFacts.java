package io.rafty.vertx.service.internal.json;

import java.util.Optional;

/**
 * What the values of a field mean, beyond their type in the {@link Schema}. These facts are recorded with the schema,
 * so the names of the components are part of the stored format.
 *
 * @param type the index of the field's record in the schema
 * @param member the index of the field in that record
 * @param unit the name of Kotlin's {@code Duration} or unsigned type, whose underlying number is stored. It is empty
 *     for any other type
 * @param nullability one character for the field's type, and one for each type argument in the order of the source:
 *     {@link #NULLABLE}, {@link #NOT_NULL} or {@link #UNKNOWN}. It is empty for a field of a Java class
 * @param ifMissing the JSON of the value that the field gets in data that lacks it; empty if that value is unknown
 */
public record FieldFacts(int type, int member, String unit, String nullability, Optional<String> ifMissing) {

  static final char NULLABLE = '?';
  static final char NOT_NULL = '!';
  static final char UNKNOWN = '*';

  public FieldFacts withoutDefault() {
    return new FieldFacts(type, member, unit, nullability, Optional.empty());
  }

  /** True if null is allowed at some place in the first nullability, and forbidden at that place in the second. */
  static boolean allowsMoreNulls(String nullability, String other) {
    // if a generic class has replaced another class, only the field itself can be compared
    int places = nullability.length() == other.length() ? other.length()
      : Math.min(1, Math.min(nullability.length(), other.length()));
    for (int i = 0; i < places; i++) {
      if (nullability.charAt(i) == NULLABLE && other.charAt(i) == NOT_NULL) {
        return true;
      }
    }
    return false;
  }
}
