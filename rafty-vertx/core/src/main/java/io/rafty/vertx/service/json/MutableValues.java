package io.rafty.vertx.service.json;

import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the values that can change unnoticed, such as a {@code JsonObject}, within a record. */
public final class MutableValues {

  private MutableValues() {
  }

  /** Passes each such value with its serializer, unless a collection contains it. */
  public static void forEach(TypeSerializer shape, @Nullable Object value, BiConsumer<TypeSerializer, Object> action) {
    if (value == null) {
      return;
    }
    if (shape.isMutableValue()) {
      action.accept(shape, value);
    } else if (shape instanceof OptionalSerializer optional) {
      forEach(optional.element(), ((Optional<?>) value).orElse(null), action);
    } else if (shape instanceof PolymorphicSerializer sealed) {
      forEach(sealed.ofValue(value), value, action);
    } else if (shape instanceof ObjectSerializer record) {
      record.parts().forEach(part -> forEach(part.shape(), part.get(value), action));
    }
  }
}
