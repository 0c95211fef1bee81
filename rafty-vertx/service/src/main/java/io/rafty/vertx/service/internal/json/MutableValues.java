package io.rafty.vertx.service.internal.json;

import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the values within a record that can be modified without the library noticing, such as a {@code JsonObject}. */
public final class MutableValues {

  private MutableValues() {
  }

  /**
   * Passes each mutable value within the given value to the action, with its serializer. Values within collections are
   * skipped.
   */
  public static void forEach(TypeSerializer serializer, @Nullable Object value,
    BiConsumer<TypeSerializer, Object> action) {
    if (value == null) {
      return;
    }
    if (serializer.isMutableValue()) {
      action.accept(serializer, value);
    } else if (serializer instanceof OptionalSerializer optional) {
      forEach(optional.element(), ((Optional<?>) value).orElse(null), action);
    } else if (serializer instanceof PolymorphicSerializer sealed) {
      forEach(sealed.ofValue(value), value, action);
    } else if (serializer instanceof ObjectSerializer record) {
      record.parts().forEach(part -> forEach(part.serializer(), part.get(value), action));
    }
  }
}
