package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.internal.util.ExceptionSafeCalls;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value that a field gets in data that lacks the field. A Kotlin default is an expression, which can only be
 * observed by calling the constructor, so it is evaluated with {@link SampleValues} for the other arguments.
 *
 * @param json empty if the value is unknown, because it is not constant, depends on other arguments, or cannot be
 *     evaluated
 * @param varies true if two evaluations with the same arguments have given different values
 * @param hasContent true if the value contains a collection or cell that is not empty
 * @param isEvaluated false if a constructor or a codec has rejected the sample values, by throwing anything at all
 */
record DefaultValue(Optional<String> json, boolean varies, boolean hasContent, boolean isEvaluated) {

  private static final DefaultValue NOT_EVALUATED = new DefaultValue(Optional.empty(), false, false, false);
  private static final TypeSerializer.Rules RULES =
    new TypeSerializer.Rules(Integer.MAX_VALUE, TypeSerializer.Use.STATE);

  /** Evaluates the default with the first sample values, and returns its JSON; empty if that fails. */
  static Optional<String> observe(ObjectSerializer owner, ObjectSerializer.Part field) {
    return ExceptionSafeCalls.value(
      () -> Optional.of(Json.encodeText(field.serializer(), evaluate(owner, field, 0), RULES)), Optional.empty());
  }

  /** Evaluates the default again. {@code earlier} is the result of {@link #observe}. */
  static DefaultValue of(ObjectSerializer owner, ObjectSerializer.Part field, Optional<String> earlier) {
    TypeSerializer serializer = field.serializer();
    return ExceptionSafeCalls.value(() -> {
      Object withOtherArguments = evaluate(owner, field, 1);
      Object value = evaluate(owner, field, 0);
      String json = Json.encodeText(serializer, value, RULES);
      boolean varies = earlier.filter(first -> !first.equals(json)).isPresent();
      boolean isConstant = !varies && json.equals(Json.encodeText(serializer, withOtherArguments, RULES));
      return new DefaultValue(isConstant ? Optional.of(json) : Optional.empty(), varies,
        hasContent(serializer, value) && hasContent(serializer, withOtherArguments), true);
    }, NOT_EVALUATED);
  }

  private static @Nullable Object evaluate(ObjectSerializer owner, ObjectSerializer.Part field, int sample) {
    return owner.declaredDefault(field, () -> SampleValues.ofFields(owner, sample));
  }

  /**
   * True if this value is known to differ from a recorded value. That value is first read as the field's current type,
   * so that a wider type, or added, removed or reordered fields, are no difference.
   */
  boolean differsFrom(String recorded, TypeSerializer serializer) {
    return json.isPresent() && !json.get().equals(recorded) && ExceptionSafeCalls.value(() -> !json.get().equals(
      Json.encodeText(serializer, Json.decode(serializer, Buffer.buffer(recorded), TypeSerializer.Rules.LENIENT),
        RULES)), true);
  }

  private static boolean hasContent(TypeSerializer serializer, @Nullable Object value) {
    return value != null && withEmptyCollections(serializer, value).isEmpty();
  }

  /**
   * Returns the value with each collection and cell replaced by the serializer's own empty collection or cell. Returns
   * empty if any of them has content.
   */
  static Optional<Object> withEmptyCollections(TypeSerializer serializer, Object value) {
    if (serializer instanceof PolymorphicSerializer sealed) {
      return withEmptyCollections(sealed.ofValue(value), value);
    } else if (serializer instanceof OptionalSerializer optional && value instanceof Optional<?> content) {
      return content.isEmpty() ? Optional.of(value)
        : withEmptyCollections(optional.element(), content.get()).map(Optional::of);
    } else if (serializer instanceof ObjectSerializer record) {
      return ofRecord(record, value);
    } else if (serializer.children().isEmpty()) {
      return Optional.of(value);
    }
    return Optional.ofNullable(serializer.empty()).filter(empty -> ObjectSerializer.isSame(value, empty));
  }

  private static Optional<Object> ofRecord(ObjectSerializer record, Object value) {
    List<ObjectSerializer.Part> parts = record.parts();
    @Nullable Object[] fields = new Object[parts.size()];
    for (int i = 0; i < fields.length; i++) {
      Object field = parts.get(i).get(value);
      fields[i] = field == null ? null : withEmptyCollections(parts.get(i).serializer(), field).orElse(null);
      if (field != null && fields[i] == null) {
        return Optional.empty();
      }
    }
    return Optional.of(record.create(fields));
  }
}
