package io.rafty.vertx.service.internal.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields of type {@code Optional<Optional<T>>} in the requests, results and events of
 * {@code Service.create}. Such a field is absent, is cleared, or has a value. A request body clears the field with
 * null.
 *
 * <p>In stored JSON, null means absent, because earlier releases wrote it that way. A cleared field is
 * therefore followed by a marker, as in <code>{"bio":null,"bio.cleared":null}</code>.
 */
final class NestedOptionals {

  static final Object CLEARED = Optional.of(Optional.empty());

  private static final String MARKER_SUFFIX = ".cleared";

  private NestedOptionals() {
  }

  static boolean canBeCleared(TypeSerializer serializer) {
    return serializer instanceof OptionalSerializer outer && outer.element() instanceof OptionalSerializer;
  }

  static boolean isCleared(TypeSerializer serializer, @Nullable Object value) {
    return canBeCleared(serializer) && CLEARED.equals(value);
  }

  /** Writes the value of a cleared field, whose name has just been written. */
  static void writeCleared(JsonGenerator out, String field, TypeSerializer.Rules rules) throws IOException {
    out.writeNull();
    if (rules.view() == TypeSerializer.View.STORED) {
      out.writeNullField(field + MARKER_SUFFIX);
    }
  }

  /**
   * True if the current field is the marker that another field was cleared. The parser must be at the field's value.
   */
  static boolean isMarker(String name, JsonParser in, TypeSerializer.Rules rules) {
    return rules.view() != TypeSerializer.View.HTTP && in.hasToken(JsonToken.VALUE_NULL)
      && name.endsWith(MARKER_SUFFIX);
  }

  static String fieldOf(String marker) {
    return marker.substring(0, marker.length() - MARKER_SUFFIX.length());
  }
}
