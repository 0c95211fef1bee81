package io.rafty.vertx.service.json;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the constructor of one class keeps the values that were read for it. Every server runs that constructor
 * at each restart, so any change would be repeated, and the stored value would not be the acknowledged value.
 */
final class RereadCheck {

  /** A change within an argument is found by encoding the argument twice. That is too slow for every value. */
  private static final int MAX_ENCODING_CHECKS = 1000;
  private static final TypeSerializer.Rules SORTED = new TypeSerializer.Rules(Integer.MAX_VALUE,
    TypeSerializer.Use.STATE);

  private final List<ObjectSerializer.Part> parts;
  /** Several nodes may share a serializer. A lost update only causes another check. */
  private int encodingChecks;

  RereadCheck(List<ObjectSerializer.Part> parts) {
    this.parts = parts;
  }

  /** Called before the constructor. Returns the JSON of each argument that it could modify, or null for none. */
  @Nullable String @Nullable [] before(@Nullable Object[] values, TypeSerializer.Rules rules) {
    if (encodingChecks >= MAX_ENCODING_CHECKS) {
      return null;
    }
    @Nullable String[] texts = new String[values.length];
    for (int i = 0; i < values.length; i++) {
      texts[i] = parts.get(i).serializer().isMutable() ? modifiableContent(i, values[i], rules) : null;
    }
    return texts;
  }

  private String modifiableContent(int index, @Nullable Object value, TypeSerializer.Rules rules) {
    TypeSerializer serializer = parts.get(index).serializer();
    if (isModifiable(serializer)) {
      return json(index, value, plain(rules));
    }
    StringBuilder within = new StringBuilder();
    MutableValues.forEach(serializer, value, (type, each) -> within.append(Json.encodeText(type, each, plain(rules))));
    return within.toString();
  }

  /** The collections of a state are read-only in a constructor. */
  private static boolean isModifiable(TypeSerializer serializer) {
    return serializer instanceof OptionalSerializer optional ? isModifiable(optional.element())
      : serializer.isMutableValue()
      || serializer instanceof ListSerializer || serializer instanceof SetSerializer
        || serializer instanceof MapSerializer;
  }

  private static TypeSerializer.Rules plain(TypeSerializer.Rules rules) {
    return rules.use() == TypeSerializer.Use.STATE ? SORTED : TypeSerializer.Rules.LENIENT;
  }

  /** Throws a {@link RereadException} if the record does not have the values. It may fill in a new field. */
  void after(@Nullable Object[] values, @Nullable String @Nullable [] before, Object record,
             TypeSerializer.Rules rules) {
    for (int i = 0; i < values.length; i++) {
      ObjectSerializer.Part part = parts.get(i);
      if (part.since() > rules.version()) {
        continue;
      }
      Object kept = part.get(record);
      boolean same = kept == values[i] || Objects.equals(values[i], kept) || hasSameContent(i, values[i], kept);
      if (!same || (before != null && before[i] != null && kept == values[i]
        && !modifiableContent(i, kept, rules).equals(before[i]))) {
        throw new RereadException("the constructor changes " + part.label() + " each time the value is read: compute"
          + " that field in the handler or in a static method, and let the constructor keep it");
      }
    }
    encodingChecks += before == null ? 0 : 1;
  }

  /** True if the record has exactly these values. An {@code equals} of the application may overlook a difference. */
  boolean keeps(@Nullable Object[] values, Object record) {
    for (int i = 0; i < values.length; i++) {
      Object kept = parts.get(i).get(record);
      if (kept != values[i]
        && !(parts.get(i).serializer() instanceof ScalarSerializer && Objects.equals(values[i], kept))) {
        return false;
      }
    }
    return true;
  }

  /** For a copy of an array or a queue, which has no {@code equals}. */
  private boolean hasSameContent(int index, @Nullable Object given, @Nullable Object kept) {
    return json(index, given, TypeSerializer.Rules.LENIENT).equals(json(index, kept, TypeSerializer.Rules.LENIENT))
      || json(index, given, SORTED).equals(json(index, kept, SORTED));
  }

  private String json(int index, @Nullable Object value, TypeSerializer.Rules rules) {
    return Json.encodeText(parts.get(index).serializer(), value, rules);
  }
}
